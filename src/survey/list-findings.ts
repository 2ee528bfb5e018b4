/** @module Converts surveyed objects to findings. */
import { createHmac } from "node:crypto";
import { getKeyFingerprint } from "../resources/index.ts";
import { formatMode } from "../values/file-mode.ts";
import { compareText } from "../values/set-order.ts";
import { privilegedGroups } from "./compare/accounts.ts";
import { matchesAny } from "./compare/generated-files.ts";
import type { Finding } from "./finding.ts";
import { formatServer } from "./read/databases.ts";
import type { HostObject, Survey, SurveyedFile } from "./survey.ts";

/** A finding with the values from which its fingerprint is computed. */
type Description = Omit<Finding, "fingerprint" | "isSecret"> & {
  readonly values?: readonly unknown[];
  readonly isSecret?: boolean;
};

/** The categories of files, in the order in which they are tried. */
const fileCategories = Object.entries({
  "sudo rule": "/etc/sudoers* /etc/sudo.conf /etc/doas.* /etc/polkit-1/*",
  "login setting":
    "/etc/ssh/* /etc/pam.* /etc/security/* /etc/nsswitch.conf /etc/login.defs /etc/hosts.equiv */.ssh/* */.?hosts */.k5login",
  "cron job": "/etc/cron* /etc/anacrontab /etc/periodic/* /var/spool/*",
  "unit file":
    "*/systemd/system* */systemd/user* /var/lib/systemd/linger/* /etc/init.d/* /etc/inittab /etc/rc.local /etc/local.d/*",
  "startup file": `/etc/profile* /etc/bash* /etc/zsh/* /etc/environment /etc/skel/* /etc/update-motd.d/* /etc/ld.so.* */udev/rules.d/* */tmpfiles.d/*
    /etc/modprobe.d/* /etc/modules* /etc/apt/apt.conf* /etc/dpkg/dpkg.cfg* */.*profile */.bash* */.zsh* */.forward`,
  repository:
    "/etc/apt/sources.list* /etc/apt/trusted.gpg* */keyrings/* /etc/yum.repos.d/* /etc/zypp/repos.d/* /etc/apk/repositories /etc/apk/keys/*",
  program: "*/bin/* */sbin/* /usr/lib*/security/* /usr/lib/systemd/*",
  "kernel parameter": "/etc/sysctl.conf */sysctl.d/*",
  file: "*",
}).map(([category, patterns]) => ({
  category,
  matches: matchesAny(patterns),
  // The files of every other category can start a program or admit a user.
  grantsAccess: category !== "kernel parameter" && category !== "file",
}));

/** Returns a finding for each object of a survey. Those that grant access are first. */
export function listFindings({
  objects,
  machineId,
}: Pick<Survey, "objects" | "machineId">): readonly Finding[] {
  const findings = objects.map(describe).map(({ values = [], isSecret = false, ...finding }) => ({
    ...finding,
    // Without a key, anyone who can read a baseline could test guesses at a secret.
    fingerprint: createHmac("sha256", isSecret ? machineId : "")
      .update(JSON.stringify([finding.detail, ...values]))
      .digest("hex")
      .slice(0, 16),
    isSecret,
  }));
  return findings.sort(
    (a, b) =>
      Number(b.grantsAccess) - Number(a.grantsAccess) ||
      compareText(a.category, b.category) ||
      compareText(a.name, b.name),
  );
}

/**
 * Returns the first word after a command's assignments and directory changes. After a command substitution, it returns
 * only the variable's name.
 */
export const getCronProgram = (command: string): string =>
  /^(?:cd [^\s&;]+ *(?:&&|;) *|\w+=(?:"(?:[^"\\]|\\.)*"|'[^']*'|\\.|[^\s"'\\(`])*\s+)*([^\s=]*)/.exec(
    command.slice(0, 1000),
  )![1]!;

function describe(object: HostObject): Description {
  switch (object.type) {
    case "file":
      return describeFile(object);
    case "package":
    case "group":
      return { category: object.type, name: object.name, detail: "new", grantsAccess: false };
    case "diversion":
      return { category: "diversion", name: object.path, detail: `to ${object.to}`, grantsAccess: false };
    case "unit":
      return {
        category: "unit",
        name: object.name,
        detail: object.status,
        grantsAccess: object.status === "enabled",
      };
    case "user": {
      const { name, uid, status, group, home, shell } = object;
      const detail =
        uid === 0 && name !== "root" ? "UID 0" : `${status}, with the shell ${shell || "/bin/sh"}`;
      return {
        category: "user",
        name,
        detail,
        grantsAccess: uid === 0 || !/(?:nologin|false)$/.test(shell),
        values: [group, home, shell],
      };
    }
    case "membership":
      return {
        category: "membership",
        name: `${object.user} in ${object.group}`,
        detail: "new",
        grantsAccess: privilegedGroups.includes(object.group),
      };
    case "password":
      return {
        category: "password",
        name: object.user,
        detail: object.hash === "" ? "empty" : "set",
        grantsAccess: true,
        values: [object.hash],
        isSecret: true,
      };
    case "key": {
      const comment = object.key.split(" ").slice(2).join(" ");
      const name = `${object.user} ${getKeyFingerprint(object)}${object.path ? ` in ${object.path}` : ""}`;
      return {
        category: "SSH key",
        name,
        detail: comment.slice(0, 80) || "new",
        grantsAccess: true,
        values: [object.options],
      };
    }
    case "superuser":
      return {
        category: "database superuser",
        name: `${formatServer(object)}${object.name === undefined ? "" : `: ${object.name}`}`,
        detail: object.name === undefined ? "not readable" : object.role ? `member of ${object.role}` : "new",
        grantsAccess: true,
      };
    case "cron": {
      // The arguments and variables of a command often include a password.
      const program = getCronProgram(object.command);
      const name = `${object.user}: ${object.schedule} ${program.slice(0, 80)}`;
      return {
        category: "cron job",
        name,
        detail: "new",
        grantsAccess: true,
        values: [object.command],
        isSecret: true,
      };
    }
    case "cron variable":
      return {
        category: "cron variable",
        name: `${object.user}: ${object.name.slice(0, 80)}`,
        detail: "new",
        grantsAccess: object.name !== "MAILTO",
        values: [object.value],
        isSecret: true,
      };
    case "unread":
      return {
        category: "unread file",
        name: object.path,
        detail: "too large, not readable or not valid",
        grantsAccess: true,
        values: [object.version],
        // Like a secret, the version cannot be compared between hosts.
        isSecret: true,
      };
    case "mount": {
      const { path, source, fileSystem, options } = object;
      return {
        category: "mount",
        name: path,
        detail: fileSystem,
        grantsAccess: false,
        values: [source, options],
        isSecret: /pass|secret/.test(options.join()),
      };
    }
    case "firewall":
      return {
        category: "firewall rule",
        name: object.rule,
        detail: object.backend,
        grantsAccess: /\b(?:allow|limit|accept|dnat|redirect)\b/i.test(object.rule),
      };
  }
}

function describeFile(file: SurveyedFile): Description {
  const { path, status, mode, owner, group, target, capabilities, digest, size, isPrivate } = file;
  const { category, grantsAccess } = fileCategories.find(({ matches }) => matches(path))!;
  const isRegular = target === undefined;
  const risks = Object.entries({
    setuid: (mode & 0o4000) !== 0,
    setgid: (mode & 0o2000) !== 0,
    "writable by everyone": isRegular && (mode & 0o002) !== 0,
    "readable by everyone": file.isExposedSecret,
    [capabilities ?? ""]: capabilities !== undefined,
  }).flatMap(([risk, applies]) => (applies ? risk : []));
  const change = `${status}${isRegular ? "" : " link"}${file.isPartlyManaged ? ", with lines that no step manages" : ""}`;
  return {
    category,
    name: path,
    detail:
      [...(status === "permissions" ? [] : [change]), ...risks].join(", ") ||
      `mode ${formatMode(mode)}, owned by ${owner}:${group}`,
    grantsAccess: risks.length > 0 || (grantsAccess && status !== "deleted"),
    values: [mode, owner, group, target ?? digest ?? size],
    isSecret: isPrivate || file.isExposedSecret === true,
  };
}
