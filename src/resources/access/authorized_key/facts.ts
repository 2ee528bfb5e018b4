/**
 * @module Reads the file that an `authorized_key` step writes, and the other files that sshd reads for the same user.
 */

import {
  buildRecordsScript,
  conventionalHome,
  type FactQuery,
  lines,
  maxContentsResponseBytes,
  parseRecords,
  type ReadResult,
  raw,
  type Sections,
  script,
} from "../../framework/index.ts";
import {
  askSshFile,
  inHome,
  locator,
  parseFile,
  parseSshFile,
  type SshFile,
  type SshLocation,
  sshFileFunctions,
} from "../shared/openssh/ssh-file.ts";
import otherKeyFilesLibrary from "./other-key-files.sh";
import type { AuthorizedKey } from "./schema.ts";

export const locate = locator("authorized_keys");

/** Like {@link locate}, but a `path` in the user's conventional home has the same name as the default file. */
export function keyFileName(settings: AuthorizedKey): string {
  const home = conventionalHome(settings.user);
  return locate(settings.path === `${home}/.ssh/authorized_keys` ? { ...settings, path: null } : settings);
}

/** Another file of sshd's `AuthorizedKeysFile`. */
export interface OtherKeyFile {
  readonly path: string;
  /** Whether its path does not depend on the user, so that its keys may log in as other users too. */
  readonly isShared: boolean;
  readonly found: ReadResult<SshFile>;
}

/** The step's own file, with the user's other files. */
export interface KeyFiles extends SshFile {
  /** Empty for a step that sets `path`. */
  readonly others: readonly OtherKeyFile[];
  /** Whether sshd is known not to read the step's own file. */
  readonly isIgnored: boolean;
  /** Whether sshd reads the step's `path` for root too. It is only set in a plan that adds a key. */
  readonly isReadForRoot?: boolean;
  /** Returns whether another step declares a member. It is only set when a stored step is changed or removed. */
  readonly isDeclared?: (member: string) => boolean;
  /** The stored object, including the keys that it shares with other steps. It is set together with `isDeclared`. */
  readonly stored?: AuthorizedKey;
}

export const keyFileFacts: FactQuery<KeyFiles, string, SshLocation> = {
  subject: locate,
  hidesResponse: true,
  maxResponseBytes: (subjects) => maxContentsResponseBytes(subjects + 1),
  buildScript: (locations) =>
    buildRecordsScript(
      locations.map((location) => {
        const [user] = inHome(location) ?? [];
        return lines([askSshFile(location), ...(user ? [script`c3x_print_other_key_files ${user}`] : [])]);
      }),
      lines([sshFileFunctions, raw(otherKeyFilesLibrary)]),
    ),
  parse: (stdout, locations) =>
    parseRecords(stdout, locations.length).map((record, i) => {
      const own = parseSshFile(record, locations[i]!);
      if (own.state !== "present") return own;
      return {
        ...own,
        facts: { ...own.facts, others: parseOthers(record, own.facts), isIgnored: record.has("ignored") },
      };
    }),
};

const parseOthers = (record: Sections, { account }: SshFile): readonly OtherKeyFile[] =>
  record.all("other").map((text, i) => {
    const path = text.slice(text.indexOf(" ") + 1);
    const found: ReadResult<SshFile> = record.has(`other ${i}`)
      ? parseFile(record, path, { section: `other ${i}`, ...(account && { account }) })
      : { state: "absent" };
    return { path, isShared: text.startsWith("shared "), found };
  });
