/** @module Guards the files that authorise the key which the run logs in with. */
import { raw, type Sections } from "../../framework/index.ts";
import {
  getKeyFingerprint,
  isBlankOrComment,
  parseKeyLine,
  type SshPublicKeyLine,
} from "../shared/openssh/public-key.ts";
import inspectKeys from "./authorized-keys.sh";
import type { Guard, GuardFinding, InspectedChange } from "./guard.ts";

/** The guard of the login user's authorized keys files, and of the directories that contain them. */
export const authorizedKeysGuard: Guard = {
  subject: "the authorized keys of the login user",
  paths: [],
  discover: raw("c3x_list_key_files | c3x_guard"),
  protects: "login",
  inspect: raw(inspectKeys),
  compare: findLostKey,
};

interface KeyFile {
  readonly keys: readonly SshPublicKeyLine[];
  /** The paths whose owner or mode makes sshd ignore the file. */
  readonly unsafe: readonly string[];
}

function parseKeyFiles(sections: Sections): readonly KeyFile[] {
  const owners = ["0", sections.get("key-owner")];
  const isStrict = !sections.lines("sshd-settings").includes("strictmodes no");
  const contents = sections.all("key-lines");
  return sections.all("key-path").map((stats, i) => ({
    keys: (contents[i] ?? "").split("\n").flatMap((line) => parseKeyLine(line) ?? []),
    unsafe: [...stats.matchAll(/^(\d+) ([0-7]+) (.*)$/gm)].flatMap(([, uid, mode, path]) =>
      isStrict && (!owners.includes(uid) || (Number.parseInt(mode!, 8) & 0o022) !== 0) ? [path!] : [],
    ),
  }));
}

/** Returns the keys in the files before and after a change, without the files that the change makes sshd ignore. */
function compareKeys({ before, after }: InspectedChange) {
  const [old, now] = [parseKeyFiles(before), parseKeyFiles(after)];
  // Some distributions accept a group-writable path, so a path that was unsafe before does not count.
  const tolerated = old.flatMap(({ unsafe }) => unsafe);
  const listUnsafe = ({ unsafe }: KeyFile) => unsafe.filter((path) => !tolerated.includes(path));
  return {
    old: old.flatMap(({ keys }) => keys),
    now: now.flatMap((file) => (listUnsafe(file).length === 0 ? file.keys : [])),
    unsafe: now.flatMap(listUnsafe),
  };
}

const grant = ({ before, key }: SshPublicKeyLine): string => [...before, key].join(" ");

/**
 * Checks whether the access that an entry granted remains. sshd uses the first entry that accepts a key, so a new entry
 * with other options overrides the entries below it.
 *
 * @param preceding the entries that were above the entry before the change
 */
function isStillGranted(
  entry: SshPublicKeyLine,
  preceding: readonly SshPublicKeyLine[],
  now: readonly SshPublicKeyLine[],
): boolean {
  const isEquivalent = (other: SshPublicKeyLine) => [grant(entry), entry.key].includes(grant(other));
  const first = now.find(
    (other) =>
      other.key === entry.key &&
      (isEquivalent(other) || !preceding.some((one) => grant(one) === grant(other))),
  );
  return first !== undefined && isEquivalent(first);
}

/** Checks whether a change to the key files affects more than comments and the entries of keys that the login does not use. */
export function changesLoginKeyLines({ before, after, login }: InspectedChange): boolean {
  if (login === undefined || login.key === null) return false;
  const old = parseKeyFiles(before).flatMap(({ keys }) => keys.map(({ key }) => key));
  // If the login's key is unknown or is not in a file, the login may depend on any of the existing entries.
  const used = new Set(old.some((key) => key === login.key) ? [login.key] : [login.key, ...old]);
  const isRelevant = (line: string) => {
    const entry = parseKeyLine(line);
    return entry === undefined ? !isBlankOrComment(line) : used.has(entry.key);
  };
  const select = (sections: Sections) =>
    sections.all("key-lines").flatMap((text) => text.split("\n").filter(isRelevant));
  return select(before).join("\n") !== select(after).join("\n");
}

function findLostKey(change: InspectedChange): readonly GuardFinding[] {
  const { login } = change;
  if (login === undefined || login.key === null) return [];
  const { old, now, unsafe } = compareKeys(change);
  // The key of the login is not in any file if it is a certificate, or if a command provides it.
  const isListed = old.some(({ key }) => key === login.key);
  const lost = old.find(
    (entry, i) =>
      (isListed ? entry.key === login.key : login.key === undefined || /cert-authority/.test(grant(entry))) &&
      !isStillGranted(entry, old.slice(0, i), now),
  );
  if (lost === undefined) return [];
  const effect =
    unsafe.length === 0
      ? "that key is missing, restricted or unreadable in the files that sshd reads"
      : `sshd ignores that key, because ${unsafe[0]} belongs to another user or is writable by others`;
  const text = `Conn3x ${isListed ? "is" : "may be"} logged in as ${login.user} with the key ${getKeyFingerprint(lost)}. After this step, ${effect}.`;
  return [{ type: "lockout", text }];
}
