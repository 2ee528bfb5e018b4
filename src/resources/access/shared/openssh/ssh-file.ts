/**
 * @module Reads and writes an OpenSSH file in a user's `~/.ssh`, in the system-wide location, or at a given path. The
 * user who owns the directory may be malicious, so that user's symbolic links are never followed.
 */

import type {
  BatchPredictRequest,
  ClaimsRequest,
  Ownership,
  PutOperation,
} from "../../../framework/index.ts";
import {
  asRefusal,
  buildRecordsScript,
  type Claim,
  checkAccountName,
  claimEdit,
  claimSharedFile,
  conventionalHome,
  definiteValue,
  enterParentDirectory,
  type FactQuery,
  fileExists,
  insertLine,
  isCreated,
  joinLines,
  lines,
  type MaybeUnknown,
  maxContentsResponseBytes,
  newLine,
  type Operation,
  parseRecords,
  parseTextFile,
  pathKey,
  printablePath,
  printTextFileFunction,
  type ReadResult,
  raw,
  removeExtraSlashes,
  type Script,
  type Sections,
  script,
  splitLines,
  string,
  type TextFile,
  type TextLine,
  withRealNames,
  writeRemainder,
  writeText,
} from "../../../framework/index.ts";
import homeFileLibrary from "./home-file.sh";

export interface OpensshFileFacts extends TextFile {
  /** The absolute path of the file, or undefined if the user or the home directory does not exist. */
  readonly path: string | undefined;
  /** The path of the user's home directory if that directory does not exist. It is used in error messages. */
  readonly missingHome?: string;
  /** The UID and GID of the user whose `~/.ssh` directory contains the file. */
  readonly account?: { readonly owner: string; readonly group: string };
  readonly lines: readonly TextLine[];
}

/**
 * The settings that determine which OpenSSH file a step edits. Values that are unknown until apply are treated as
 * unset.
 */
export type SshFileLocation = {
  readonly user?: MaybeUnknown<string> | null;
  readonly path?: MaybeUnknown<string> | null;
};

/** A function that returns the location of a step's file, either as an absolute path or as `~USER/.ssh/NAME`. */
export type SshFileLocator = (settings: SshFileLocation) => string;

/**
 * Creates a function that locates an OpenSSH file from a step's `user` and `path` settings.
 *
 * @param name the name of the file in `~/.ssh`
 * @param system the system-wide path to use if neither setting is set
 */
export const createLocator =
  (name: string, system = ""): SshFileLocator =>
  ({ user, path }) =>
    definiteValue(path) ?? (typeof user === "string" ? `~${user}/.ssh/${name}` : system);

/** Declares the `user` and `path` settings for a resource type that edits a system-wide OpenSSH file by default. */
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
    hostPath: { role: "managed", guarded: true, user: "user" },
  }),
});

/** Splits `~USER/PATH` into the user and the path. Returns undefined for an absolute path. */
export const splitHomeLocation = (location: string): readonly string[] | undefined =>
  /^~([^/]+)(.*)$/.exec(location)?.slice(1);

/**
 * Expands a leading `~USER` in an ID, such as `~alice` to `/home/alice`. This gives a file the same ID whether a step
 * selects it with `user` or with `path`.
 */
export const expandHome = (id: string): string =>
  id.replace(/^~([^/]*)/, (_, user: string) => conventionalHome(user));

/**
 * Returns the claims on a step's entries in an OpenSSH file. Until the host has reported a user's home directory,
 * its conventional path is assumed.
 *
 * @param location the result of a {@link SshFileLocator}
 */
export function claimSshFileEntries(
  location: string,
  { realNames, facts }: Pick<ClaimsRequest<never, OpensshFileFacts>, "realNames" | "facts">,
  entries: readonly SshFileEntry[],
): readonly Claim[] {
  const reported = realNames?.[location] ?? location;
  const path = expandHome(reported);
  const createsFile = !splitHomeLocation(reported) && entries.some(({ isAbsent }) => !isAbsent);
  return [
    ...(createsFile ? claimSharedFile(path, "path", fileExists(facts)) : []),
    ...entries.map(({ part, edit, ...use }) =>
      claimEdit(path, part, { ...use, edit: (content) => joinLines(edit(splitLines(content))) }),
    ),
  ];
}

/** Checks whether Conn3x created an OpenSSH file, which is then deleted with its last entry. */
export const isCreatedSshFile = (ownership: Ownership, { path }: OpensshFileFacts): boolean =>
  path !== undefined && isCreated(ownership, pathKey(path));

/** An entry that a step adds to an OpenSSH file, or removes from it. */
export interface SshFileEntry extends Pick<Claim, "identifies" | "exists"> {
  /** A key segment that names the entry. */
  readonly part: string;
  readonly isAbsent: boolean;
  readonly setting: string;
  readonly edit: (lines: readonly TextLine[]) => readonly TextLine[];
}

/** The definitions of the shell functions that read an OpenSSH file. */
export const sshFileFunctions: Script = lines([printTextFileFunction, raw(homeFileLibrary)]);

/**
 * Returns a script that prints an OpenSSH file, such as `authorized_keys`, in the format that {@link parseSshFile}
 * expects.
 */
export function buildSshFileQuery(location: string): Script {
  const parts = splitHomeLocation(location);
  return parts
    ? script`c3x_print_home_file ${parts}`
    : script`c3x_print_text_file ${removeExtraSlashes(location)} y`;
}

export const parseSshFile = (record: Sections, location: string): ReadResult<OpensshFileFacts> =>
  splitHomeLocation(location)
    ? parseHomeFile(record, location)
    : parseFile(record, removeExtraSlashes(location));

export const sshFileFacts = (
  locate: SshFileLocator,
): FactQuery<OpensshFileFacts, string, SshFileLocation> => ({
  subject: locate,
  hidesResponse: true,
  maxResponseBytes: maxContentsResponseBytes,
  buildScript: (locations) => buildRecordsScript(locations.map(buildSshFileQuery), sshFileFunctions),
  parse: (stdout, locations) =>
    parseRecords(stdout, locations.length).map((record, i) => parseSshFile(record, locations[i]!)),
});

function parseHomeFile(record: Sections, location: string): ReadResult<OpensshFileFacts> {
  if (record.has("failed"))
    return { state: "unreadable", why: "cannot be located: getent failed to look up the user" };
  const [owner = "", group = "", path] = record.get("located")?.split(":") ?? [];
  if (path !== undefined)
    return withRealNames(parseFile(record, path, { account: { owner, group } }), { [location]: path });
  const missingHome = record.get("missing");
  return {
    state: "present",
    facts: { path, content: undefined, lines: [], ...(missingHome && { missingHome }) },
  };
}

/** Parses the contents and metadata of an OpenSSH file from the output of the shell function `c3x_print_text_file`. */
export function parseFile(
  record: Sections,
  path: string,
  { account, section }: Pick<OpensshFileFacts, "account"> & { readonly section?: string } = {},
): ReadResult<OpensshFileFacts> {
  const found = parseTextFile(record, path, section);
  if (found.state !== "present") return found;
  const { content = Buffer.alloc(0) } = found.facts;
  return {
    state: "present",
    facts: { ...found.facts, path, lines: splitLines(content), ...(account && { account }) },
  };
}

/**
 * Checks whether an entry in an OpenSSH file is externally managed and must be left alone. This happens if the step
 * declares the entry absent, sets `drift.ignore = ["state"]`, and the entry is later added manually.
 */
export const isExternalEntry = (state: MaybeUnknown<string>, value: MaybeUnknown<string> | null): boolean =>
  !value && state !== "absent";

/**
 * Returns the lock key that serialises all edits to OpenSSH files on a host. All files share one lock, because a path
 * such as `~alice/.ssh/config` cannot be resolved until the host has been queried.
 */
export const sshFilesLock = (): string => "/~/.ssh";

/**
 * Implements `execution.batch.predict` for a step that edits an OpenSSH file. If two steps reach one file through
 * different paths, the second write reports a conflict (rule P7).
 *
 * @param listOthers returns the other files that the step reads
 */
export const predictSshFile =
  <F extends OpensshFileFacts>(listOthers: (facts: F) => readonly { readonly path: string | undefined }[]) =>
  ({
    step: { found },
    earlier,
  }: Pick<BatchPredictRequest<never, F>, "earlier"> & { readonly step: { readonly found: ReadResult<F> } }):
    | ReadResult<F>
    | undefined => {
    if (found.state !== "present") return undefined;
    const operations = earlier.flatMap((step) => step.operations);
    const findWrite = (path: string | undefined) =>
      operations.findLast((one): one is PutOperation => one.do === "put" && one.path === path);
    if (listOthers(found.facts).some(({ path }) => findWrite(path))) return undefined;
    const content = findWrite(found.facts.path)?.content;
    return Buffer.isBuffer(content)
      ? { ...found, facts: { ...found.facts, content, lines: splitLines(content) } }
      : found;
  };

/** Implements `plan.editedFiles` for a step that edits one OpenSSH file. */
export const listEditedSshFile = ({ facts }: { readonly facts: OpensshFileFacts }) =>
  facts.path === undefined ? {} : { [facts.path]: facts };

/**
 * Returns the operations that write the edited lines, or no operations if the content is unchanged. A new file in
 * `~/.ssh` is owned by the user and has mode 0600.
 *
 * @param createdFile whether Conn3x created the file, in which case it is deleted once it is empty
 */
export function editSshFile(
  location: string,
  facts: OpensshFileFacts,
  edit: (lines: readonly TextLine[]) => readonly TextLine[],
  createdFile = false,
): readonly Operation[] {
  const { path, account } = facts;
  const content = joinLines(edit(facts.lines));
  if (content.equals(facts.content ?? Buffer.alloc(0))) return [];
  if (path === undefined) {
    const detail = `The file ${location} cannot be written, because the user or its home directory does not exist on the host. Declare the user in an earlier user step with create_home = true.`;
    return [asRefusal({ code: "home-directory-not-found", summary: "Home directory not found", detail })];
  }
  if (facts.content !== undefined)
    return writeRemainder(
      facts,
      content,
      { path, follow: true, directoryOwner: account?.owner },
      createdFile,
    );
  if (account === undefined) return writeText(facts, content, { path, follow: true, parents: true });
  return [
    createDirectory(path, account.owner),
    ...writeText(facts, content, { path, follow: true, mode: "0600", ...account }),
  ];
}

/**
 * Returns an operation that creates the `.ssh` directory. If root owns the home directory, as in a chroot, `.ssh` stays
 * owned by root and world-readable, because sshd reads it as the user.
 */
const createDirectory = (file: string, owner: string): Operation => ({
  do: "script",
  script: script`${enterParentDirectory(file, false, true)}
if [ "$c3x_created" -gt 0 ] && [ "$c3x_owner" = ${owner} ]; then chmod 0700 .; fi`,
  purpose: `create the parent directory of ${file}`,
  dedicatedChannel: false,
});

/** Returns a copy of a file's lines with new lines inserted at `index`. By default, they are appended. */
export function insertLines(
  old: readonly TextLine[],
  texts: readonly string[],
  index = old.length,
): readonly TextLine[] {
  if (texts.length === 0) return old;
  const before = insertLine(old.slice(0, index), index, texts[0]!);
  return [...before, ...texts.slice(1).map((text) => newLine(text, old)), ...old.slice(index)];
}
