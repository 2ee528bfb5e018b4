/** @module Guards the files that authorise the key which the run logs in with. */
import { raw, type Sections } from "../../framework/index.ts";
import { getKeyFingerprint, parseKeyLine, type SshPublicKeyLine } from "../shared/openssh/public-key.ts";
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

function findLostKey(change: InspectedChange): readonly GuardFinding[] {
  const { login } = change;
  if (login === undefined || login.key === null) return [];
  const { old, now, unsafe } = compareKeys(change);
  const grant = ({ before, key }: SshPublicKeyLine): string => [...before, key].join(" ");
  const granted = new Set(now.map(grant));
  // The key of the login is not in any file if it is a certificate, or if a command provides it.
  const isListed = old.some(({ key }) => key === login.key);
  const lost = old.find(
    (entry) =>
      (isListed ? entry.key === login.key : login.key === undefined || /cert-authority/.test(grant(entry))) &&
      !granted.has(grant(entry)) &&
      !granted.has(entry.key),
  );
  if (lost === undefined) return [];
  const effect =
    unsafe.length === 0
      ? "that key is missing, restricted or unreadable in the files that sshd reads"
      : `sshd ignores that key, because ${unsafe[0]} belongs to another user or is writable by others`;
  const text = `Conn3x ${isListed ? "is" : "may be"} logged in as ${login.user} with the key ${getKeyFingerprint(lost)}. After this step, ${effect}.`;
  return [{ type: "lockout", text }];
}
