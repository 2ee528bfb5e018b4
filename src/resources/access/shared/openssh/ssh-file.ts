/**
 * @module One of OpenSSH's files: in a user's `~/.ssh`, the system's, or at a given path. The user owns the directory and may be
 * hostile, so no link of theirs is followed.
 */

import {
  asRefusal,
  buildRecordsScript,
  checkAccountName,
  conventionalHome,
  definiteValue,
  enterParentDirectory,
  type FactQuery,
  fileUnlessAbsent,
  insertLine,
  joinLines,
  lines,
  type MaybeUnknown,
  maxContentsResponseBytes,
  newLine,
  type Operation,
  parseRecords,
  parseTextFile,
  plainPath,
  printablePath,
  printTextFileFunction,
  type ReadResult,
  raw,
  type Script,
  type Sections,
  script,
  splitLines,
  string,
  type TextFile,
  type TextLine,
  writeRemainder,
  writeText,
} from "../../../framework/index.ts";
import homeFileLibrary from "./home-file.sh";

export interface SshFile extends TextFile {
  /** Undefined where the user or its home does not exist. */
  readonly path: string | undefined;
  /** The home of a user who exists, where it is no directory now. */
  readonly missingHome?: string;
  /** Numbers of the user in whose `~/.ssh` it is. */
  readonly account?: { readonly owner: string; readonly group: string };
  readonly lines: readonly TextLine[];
}

/** The settings that select a file. An unknown one counts as unset. */
export type SshLocation = {
  readonly user?: MaybeUnknown<string> | null;
  readonly path?: MaybeUnknown<string> | null;
};

/** Returns the file's path, or `~USER/.ssh/NAME`. */
export type Locate = (settings: SshLocation) => string;

/** @param name in `~/.ssh` @param system the file of an object without `user` and `path` */
export const locator =
  (name: string, system = ""): Locate =>
  ({ user, path }) =>
    definiteValue(path) ?? (typeof user === "string" ? `~${user}/.ssh/${name}` : system);

/** `user` and `path` of a kind that has a file of the system by default. */
export const locationSettings = (name: string, system: string) => ({
  user: string({
    optional: true,
    identity: true,
    oneOf: "file",
    description: `The user whose \`~/.ssh/${name}\` file is edited. If neither \`user\` nor \`path\` is set, the system-wide file \`${system}\` is edited.`,
    check: checkAccountName,
  }),
  path: string({
    optional: true,
    identity: true,
    oneOf: "file",
    description: "The absolute path of the file to edit instead of the default file.",
    check: printablePath,
    occupies: fileUnlessAbsent(),
  }),
});

/** Splits `~USER/PATH` into the user and the path. Returns undefined for an absolute path. */
export const inHome = (location: string): readonly string[] | undefined =>
  /^~([^/]+)(.*)$/.exec(location)?.slice(1);

/**
 * Replaces `~USER` at the start of an id with the user's conventional home. A step that names a file by `user` then has the same id
 * as one that names it by `path`.
 */
export const expandHome = (id: string): string =>
  id.replace(/^~([^/]*)/, (_, user: string) => conventionalHome(user));

/** The definitions that {@link askSshFile} needs. */
export const sshFileFunctions: Script = lines([printTextFileFunction, raw(homeFileLibrary)]);

/** Prints the sections for {@link parseSshFile}. */
export function askSshFile(location: string): Script {
  const parts = inHome(location);
  return parts ? script`c3x_print_home_file ${parts}` : script`c3x_print_text_file ${plainPath(location)} y`;
}

export const parseSshFile = (record: Sections, location: string): ReadResult<SshFile> =>
  inHome(location) ? parseInHome(record) : parseFile(record, plainPath(location));

export const sshFileFacts = (locate: Locate): FactQuery<SshFile, string, SshLocation> => ({
  subject: locate,
  hidesResponse: true,
  maxResponseBytes: maxContentsResponseBytes,
  buildScript: (locations) => buildRecordsScript(locations.map(askSshFile), sshFileFunctions),
  parse: (stdout, locations) =>
    parseRecords(stdout, locations.length).map((record, i) => parseSshFile(record, locations[i]!)),
});

function parseInHome(record: Sections): ReadResult<SshFile> {
  if (record.has("failed"))
    return { state: "unreadable", why: "cannot be located: getent failed to look up the user" };
  const [owner = "", group = "", path] = record.get("located")?.split(":") ?? [];
  if (path !== undefined) return parseFile(record, path, { account: { owner, group } });
  const missingHome = record.get("missing");
  return {
    state: "present",
    facts: { path, content: undefined, lines: [], ...(missingHome && { missingHome }) },
  };
}

/** Parses the output of one `c3x_print_text_file` call. */
export function parseFile(
  record: Sections,
  path: string,
  { account, section }: Pick<SshFile, "account"> & { readonly section?: string } = {},
): ReadResult<SshFile> {
  const found = parseTextFile(record, path, section);
  if (found.state !== "present") return found;
  const { content = Buffer.alloc(0) } = found.facts;
  return {
    state: "present",
    facts: { ...found.facts, path, lines: splitLines(content), ...(account && { account }) },
  };
}

/**
 * Returns whether an entry is to be present but has no value. This happens only under `drift.ignore = ["state"]`, if an entry that
 * was to be absent has been added on the host. The entry is then externally managed.
 */
export const isExternalEntry = (state: MaybeUnknown<string>, value: MaybeUnknown<string> | null): boolean =>
  !value && state !== "absent";

/** The key under which edits take turns on a host: which file `~USER` is, is not known before it is read. */
export const sshFilesLock = (): string => "/~/.ssh";

/**
 * Writes the edited lines, where they differ. A new file in `~/.ssh` is the user's, with mode 0600.
 * @param fileMade whether the file is removed if nothing is left
 */
export function editSshFile(
  location: string,
  facts: SshFile,
  edit: (lines: readonly TextLine[]) => readonly TextLine[],
  fileMade = false,
): readonly Operation[] {
  const { path, account } = facts;
  const content = joinLines(edit(facts.lines));
  if (content.equals(facts.content ?? Buffer.alloc(0))) return [];
  if (path === undefined) {
    const detail = `The file ${location} cannot be written, because the user or its home directory does not exist on the host. Create both in an earlier step.`;
    return [asRefusal({ code: "home-directory-not-found", summary: "Home directory not found", detail })];
  }
  if (facts.content !== undefined)
    return writeRemainder(facts, content, { path, follow: true, directoryOwner: account?.owner }, fileMade);
  if (account === undefined) return writeText(facts, content, { path, follow: true, parents: true });
  return [
    createDirectory(path, account.owner),
    ...writeText(facts, content, { path, follow: true, mode: "0600", ...account }),
  ];
}

/** In a home that is root's, as for a chroot, the directory stays root's and readable: sshd reads it as the user. */
const createDirectory = (file: string, owner: string): Operation => ({
  do: "script",
  script: script`${enterParentDirectory(file, false, true)}
if [ "$c3x_created" -gt 0 ] && [ "$c3x_owner" = ${owner} ]; then chmod 0700 .; fi`,
  purpose: `create the parent directory of ${file}`,
  own: false,
});

/** The lines with more at an index, by default at the end. */
export function withLines(
  old: readonly TextLine[],
  texts: readonly string[],
  index = old.length,
): readonly TextLine[] {
  if (texts.length === 0) return old;
  const before = insertLine(old.slice(0, index), index, texts[0]!);
  return [...before, ...texts.slice(1).map((text) => newLine(text, old)), ...old.slice(index)];
}
