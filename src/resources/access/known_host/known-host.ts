/**
 * @module `conn3x_known_host`: the keys of one name in a `known_hosts` file.
 *
 * Faults of its peers that it avoids: a hashed entry is added again on each run; the output of ssh-keyscan counts as a change
 * whenever its order differs; an old key stays trusted beside the new one; removing one name takes the others on its line along;
 * `host:2222` is written where ssh looks for `[host]:2222`.
 *
 * Reported in ansible/ansible#29363, #29224, #29343, #85637.
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { isLeftToOthers, needsNamed, wantsAbsent } from "../../framework/accounts/settings.ts";
import type { StepKind } from "../../framework/kind.ts";
import { obstacle } from "../../framework/obstacles.ts";
import { setting } from "../../framework/paths/settings.ts";
import { areKnown } from "../../framework/plain-settings.ts";
import { sameSet, without } from "../../framework/string-sets.ts";
import { isMissing } from "../../framework/text/write.ts";
import {
  editSshFile,
  locator,
  type SshFile,
  sshEntryId,
  sshFileFacts,
  sshFilesLock,
} from "../shared/openssh/ssh-file.ts";
import { knownKeys, wantedKeys, withKeys } from "./edit.ts";
import { knownHostSchema, systemFile } from "./schema.ts";

const locate = locator("known_hosts", systemFile);
const nameOf = ({ name }: PlainObject): string => String(name).toLowerCase();
const knownHostId = (object: PlainObject): string => `${locate(object)}:${nameOf(object)}`;
const keysOf = (object: PlainObject): readonly string[] =>
  wantsAbsent(object) ? [] : wantedKeys(setting(object, "key"));

export const knownHostKind: StepKind<SshFile> = {
  role: "step",
  name: "known_host",
  type: "conn3x_known_host",
  example: `step "git_server" {
  known_host {
    name = "git.example.com"
    key  = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGV4YW1wbGUgZXhhbXBsZSBleGFtcGxlIGV4YW1wbGUh"
  }
}`,
  schema: knownHostSchema,
  id: sshEntryId(["name"], knownHostId),
  title: (object) => `${object.name} in ${locate(object)}`,
  importForm: "NAME or USER/NAME",
  imported(identity) {
    const [name = "", user] = identity.slice(1).split("/").reverse();
    return { name, ...(user && { user }) };
  },
  check: checkKnownHost,
  facts: sshFileFacts(locate),
  isOurs: ({ lines }, object) => wantsAbsent(object) || knownKeys(lines, nameOf(object)).length > 0,
  observe({ lines }, object) {
    const found = knownKeys(lines, nameOf(object));
    if (isLeftToOthers(object, "key") || sameSet(found, keysOf(object))) return object;
    return wantsAbsent(object) ? { ...object, state: "present" } : { ...object, key: found.join("\n") };
  },
  needs: (object) => needsNamed(object, "user", "user"),
  asFound: ["key", "state"],
  exclusive: sshFilesLock,
  makesHolder: isMissing,
  operate: (want, found) =>
    isLeftToOthers(want, "key")
      ? []
      : editSshFile(locate(want), found, (lines) =>
          withKeys(lines, nameOf(want), keysOf(want), want.hash === true),
        ),
  remove(prior, found, fileMade) {
    const name = nameOf(prior);
    return editSshFile(
      locate(prior),
      found,
      (lines) => withKeys(lines, name, without(knownKeys(lines, name), keysOf(prior)), false),
      fileMade,
    );
  },
};

function checkKnownHost(object: PlainObject): readonly Diagnostic[] {
  if (object.key === null && areKnown(object, ["state"]) && !wantsAbsent(object))
    return [obstacle("key", "missing-argument", "Missing key", 'Set key, or state = "absent".')];
  if (object.hash === true && /[*?]/.test(setting(object, "name") ?? ""))
    return [
      obstacle(
        "hash",
        "host-pattern-not-hashable",
        "A pattern cannot be hashed",
        "Its hash would match no host. Leave hash out.",
      ),
    ];
  return [];
}
