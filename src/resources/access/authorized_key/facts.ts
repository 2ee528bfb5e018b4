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
  type TextLine,
} from "../../framework/index.ts";
import { keyPatternFunctions } from "../shared/openssh/key-patterns.ts";
import {
  buildSshFileQuery,
  createLocator,
  type OpensshFileFacts,
  parseFile,
  parseSshFile,
  type SshFileLocation,
  splitHomeLocation,
  sshFileFunctions,
} from "../shared/openssh/ssh-file.ts";
import otherKeyFilesLibrary from "./other-key-files.sh";
import type { AuthorizedKeyStepValues } from "./schema.ts";
import { parseUnsafePaths, type UnsafeKeyPath } from "./strict-modes.ts";

export const locateKeyFile = createLocator("authorized_keys");

/**
 * Returns an identifier for the step's `authorized_keys` file. Setting `path` to the default location, such as
 * `/home/alice/.ssh/authorized_keys`, gives the same identifier as omitting `path`.
 */
export function getKeyFileId(settings: Pick<AuthorizedKeyStepValues, "user" | "path">): string {
  const home = conventionalHome(settings.user);
  return locateKeyFile(
    settings.path === `${home}/.ssh/authorized_keys` ? { ...settings, path: null } : settings,
  );
}

/** An additional file that sshd's `AuthorizedKeysFile` option lists for a user, such as `authorized_keys2`. */
export interface AdditionalKeyFile {
  readonly path: string;
  /**
   * Whether sshd reads this same file for all users, in which case its keys can also be used to log in as other users.
   */
  readonly isShared: boolean;
  readonly found: ReadResult<OpensshFileFacts>;
}

/** The key file that a step writes, together with the other key files that sshd reads for the same user. */
export interface UserAuthorizedKeysFiles extends OpensshFileFacts {
  /** The user's secondary key files, such as `authorized_keys2`. The list is empty if the step sets `path`. */
  readonly others: readonly AdditionalKeyFile[];
  /** Whether sshd ignores the managed key file because `AuthorizedKeysFile` does not list it. */
  readonly isIgnored: boolean;
  /** The names of the account that the file belongs to, if that may be another one than the step's user. */
  readonly ownerNames?: readonly string[];
  /** The paths whose owner or mode makes sshd ignore the managed key file. They are not read if the step sets `path`. */
  readonly unsafePaths?: readonly UnsafeKeyPath[];
  /**
   * Whether the keys in the configured `path` also allow logging in as root. This is only checked when a plan adds a
   * key.
   */
  readonly isReadForRoot?: boolean;
  /** The lines of the user's other key files. They are only read if the step sets `path` and has a restricted key. */
  readonly linesOutsidePath?: readonly TextLine[];
}

export const keyFileFacts: FactQuery<UserAuthorizedKeysFiles, string, SshFileLocation> = {
  subject: locateKeyFile,
  hidesResponse: true,
  maxResponseBytes: (subjects) => maxContentsResponseBytes(subjects * 2),
  buildScript: (locations) =>
    buildRecordsScript(
      locations.map((location) => {
        const [user] = splitHomeLocation(location) ?? [];
        return lines([
          buildSshFileQuery(location),
          user ? script`c3x_print_other_key_files ${user}` : script`c3x_print_key_owner ${location}`,
        ]);
      }),
      lines([sshFileFunctions, keyPatternFunctions, raw(otherKeyFilesLibrary)]),
    ),
  parse: (stdout, locations) =>
    parseRecords(stdout, locations.length).map((record, i) => {
      const primaryFile = parseSshFile(record, locations[i]!);
      if (primaryFile.state !== "present") return explainHiddenFile(primaryFile, record);
      return {
        ...primaryFile,
        facts: {
          ...primaryFile.facts,
          others: parseKeyFiles(record, primaryFile.facts.account),
          ownerNames: record.lines("owner"),
          isIgnored: record.has("ignored"),
          unsafePaths: record.has("lax") || record.has("ignored") ? [] : parseUnsafePaths(record),
        },
      };
    }),
};

/** Names the path at fault if the key file was not read because another user may have put it there. */
function explainHiddenFile(failure: ReadResult<never>, record: Sections): ReadResult<never> {
  if (failure.state !== "unreadable" || failure.cause !== "content-withheld") return failure;
  const { problem, advice } = parseUnsafePaths(record).at(-1) ?? {};
  if (problem === undefined) return failure;
  return { ...failure, why: `was not read for security reasons, because ${problem}. ${advice}` };
}

/** Parses the output of the shell function `c3x_print_key_files`. */
export const parseKeyFiles = (
  record: Sections,
  account?: OpensshFileFacts["account"],
): readonly AdditionalKeyFile[] =>
  record.all("other").map((text, i) => {
    const path = text.slice(text.indexOf(" ") + 1);
    const found: ReadResult<OpensshFileFacts> = record.has(`other ${i}`)
      ? parseFile(record, path, { section: `other ${i}`, ...(account && { account }) })
      : { state: "absent" };
    return { path, isShared: text.startsWith("shared "), found };
  });
