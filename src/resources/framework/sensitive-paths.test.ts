import { expect, test } from "vitest";
import { findGrantFormat, isAccessPath, isGuardCandidate, isUnrestorablePath } from "./sensitive-paths.ts";

test.each([
  ["/home/ann/.ssh/authorized_keys", "authorized_keys", "access unrestorable guarded"],
  ["/etc/ssh/authorized_keys.d/ann", "authorized_keys", "access unrestorable guarded"],
  ["/etc/sudoers", "sudoers", "access unrestorable guarded"],
  ["/etc/sudoers.d/a", "sudoers", "access unrestorable guarded"],
  ["/etc/doas.conf", "doas", "access unrestorable guarded"],
  ["/etc/sudoers.d/ann.bak", undefined, "access unrestorable guarded"],
  ["/srv/backup/authorized_keys", undefined, "access unrestorable guarded"],
  ["/home/ann/.ssh/id_ed25519", undefined, "access unrestorable guarded"],
  ["/etc/ssh/sshd_config.d/10-users.conf", undefined, "access unrestorable guarded"],
  ["/etc/group", undefined, "access unrestorable guarded"],
  ["/etc/ssh/ssh_config", undefined, "unrestorable guarded"],
  ["/etc/postgresql/17/main/pg_hba.conf", undefined, "access"],
  ["/etc/security/limits.conf", undefined, "guarded"],
  ["/etc/netplan/10-lan.yaml", undefined, "guarded"],
  ["/etc", undefined, "guarded"],
  ["/etc/motd", undefined, ""],
])("classifies %s", (path, format, expected) => {
  const traits = [
    isAccessPath(path) && "access",
    isUnrestorablePath(path) && "unrestorable",
    isGuardCandidate(path) && "guarded",
  ];
  expect([findGrantFormat(path), traits.filter(Boolean).join(" ")]).toEqual([format, expected]);
});
