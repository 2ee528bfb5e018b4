/**
 * @module Shared implementation for resource types that manage one part of a file, such as a block or a key. Each type
 * only defines how to find, set and remove its part. Reading, planning and deletion are handled here.
 */

import { isDeepStrictEqual } from "node:util";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { type Claim, isOnObject } from "../../../model/claim.ts";
import { pathKey } from "../../../model/key.ts";
import { at } from "../../../values/path.ts";
import type { MaybeUnknown, Plain } from "../../../values/plain-data.ts";
import { Unknown } from "../../../values/value.ts";
import type { ClaimKey } from "../claim.ts";
import { hasUnknown } from "../known-setting-values.ts";
import type { Operation, Refusal } from "../operation.ts";
import type { Ownership } from "../ownership.ts";
import { claimIfMissing, isCreated } from "../ownership.ts";
import { checkInPlaceWrite, warnAboutHardLinks } from "../paths/file-write-settings.ts";
import { requireOwnerAndGroup } from "../paths/settings.ts";
import type { ReadFailureRequest } from "../read-hooks.ts";
import { asOptional } from "../requirements/check-requirement.ts";
import { errorAt, markPersistent, withOrigin } from "../setting-diagnostics.ts";
import { definiteValue } from "../typed-settings.ts";
import { editBatch } from "./edit-batch.ts";
import { claimFilePart } from "./file-edit.ts";
import {
  findUnmatchedAnchor,
  type InsertPositionSettings,
  unmatchedAnchorWarning,
} from "./insert-position.ts";
import { splitText } from "./lines.ts";
import { defineEditedFileQuery } from "./read.ts";
import {
  getDefaultCreateMode,
  type SecretEditCheck,
  type SecretFormSettings,
  usesSecretForm,
  warnAboutEditedFileOwner,
} from "./secret-form.ts";
import type { TextFile } from "./text-file.ts";
import { EditError, PositionError, tryEdit } from "./text-file.ts";
import {
  editFailureRefusal,
  type FileWriteOptions,
  refuseUnreadableFile,
  toWriteOptions,
  type WriteSettings,
  writeRemainder,
  writeText,
} from "./write.ts";

/**
 * The functions that find and edit one part of a file, such as a block or a key. They throw `EditError` if they cannot
 * handle the content safely. A missing file is treated as empty.
 * @template L the settings that locate the part
 * @template V the settings that specify its content. Null means that a setting is unset or externally managed.
 */
export interface FilePart<L, V> {
  readonly locatedBy: readonly (keyof L & string)[];
  /** The settings that specify the content. Only the first one can have a secret form. */
  readonly holds: readonly (keyof V & string)[];
  /**
   * Returns the part's current values from the file, or undefined if the part is missing. Values that are equivalent to
   * the settings are returned in their configured form, to avoid a spurious diff.
   */
  readonly find: (content: Buffer, settings: L & V) => Partial<V> | undefined;
  readonly set: (content: Buffer, desired: L & V & InsertPositionSettings) => Buffer;
  readonly unset: (content: Buffer, settings: L & V) => Buffer;
  /** Returns the sections or mappings that `set` creates if they are missing, starting with the outermost one. */
  readonly parents?: (settings: L & V) => readonly FilePartParent[];
  /**
   * Checks whether the file has no meaningful content left. If so, and Conn3x created the file, it is deleted together
   * with its last entry.
   */
  readonly isEmpty?: (content: Buffer) => boolean;
  /**
   * The noun to use in the warning that `insert_before` or `insert_after` matches no line. Set it if the resource type
   * has those settings.
   */
  readonly anchoredAs?: "block";
  /** A fixed path, for resource types that always edit the same system file. Defaults to the step's `path` setting. */
  readonly file?: string;
}

/** A section or mapping that contains a part of a file. Its functions may throw `EditError`. */
export interface FilePartParent {
  /** The parent's key within the file, such as `["section:Journal"]`. */
  readonly key: ClaimKey;
  readonly exists: (content: Buffer) => boolean;
  /** Returns the content without the parent, or the same content if the parent is missing or not empty. */
  readonly removeIfEmpty: (content: Buffer) => Buffer;
}

/**
 * The settings shared by all resource types that manage part of a file. `path` is omitted only if the type always edits
 * the same file (see {@link FilePart.file}).
 */
type CommonFilePartSettings = Partial<WriteSettings> &
  InsertPositionSettings &
  SecretFormSettings & {
    readonly state: MaybeUnknown<"present" | "absent">;
    readonly create?: MaybeUnknown<boolean> | null;
    readonly create_mode?: MaybeUnknown<string> | null;
    readonly create_owner?: MaybeUnknown<string> | null;
    readonly create_group?: MaybeUnknown<string> | null;
  };

type KnownFilePartSettings<L, V> = L & V & CommonFilePartSettings;

type PlannedFilePartSettings<L, V> = {
  readonly [K in keyof (L & V)]: MaybeUnknown<(L & V)[K]>;
} & CommonFilePartSettings;

type RequestWithFileFacts<R> = R & { readonly facts: TextFile };

/**
 * Returns the read, plan, apply and delete hooks shared by all resource types that manage part of a file. Each type
 * must add at least `occupies.id`.
 */
export function filePartHooks<L, V>(part: FilePart<L, V>) {
  return {
    occupies: {
      lock: ({ settings }: { readonly settings: CommonFilePartSettings }) =>
        writeOptions(part, settings).path,
      editedFile: ({ settings }: { readonly settings: CommonFilePartSettings }) =>
        writeOptions(part, settings).path,
      claims: ({
        settings,
        facts,
      }: {
        readonly settings: PlannedFilePartSettings<L, V>;
        readonly facts?: TextFile | undefined;
      }) => [
        ...claimPart(part, settings, facts),
        ...(settings.create === true ? ownersOfNewFile(settings) : []),
        ...(facts ? claimParents(part, settings, facts) : []),
      ],
    },
    read: {
      query: defineEditedFileQuery((settings: CommonFilePartSettings) => {
        const { path, follow } = writeOptions(part, settings);
        return [path, follow];
      }),
      exists: ({
        settings,
        facts,
      }: RequestWithFileFacts<{ readonly settings: PlannedFilePartSettings<L, V> }>) =>
        mayExist(part, settings, facts),
      values: (
        request: RequestWithFileFacts<{
          readonly settings: KnownFilePartSettings<L, V>;
          readonly isImport: boolean;
        }>,
      ) => readValues(part, request.settings, request.facts, request.isImport),
      secret: ({
        settings,
        facts: { content = empty },
      }: RequestWithFileFacts<{ readonly settings: KnownFilePartSettings<L, V> }>) => {
        const found = tryEdit(() => part.find(content, settings));
        const value = found instanceof EditError ? undefined : found?.[part.holds[0]!];
        // Every setting is plain data, which TypeScript cannot derive for type parameters.
        return { candidates: value === undefined ? [] : [value as Plain] };
      },
      onFailure: (
        request: { readonly settings: CommonFilePartSettings } & Pick<
          ReadFailureRequest<unknown>,
          "failure" | "phase"
        >,
      ) =>
        request.phase === "delete" && request.settings.state === "absent"
          ? []
          : refuseUnreadableFile(writeOptions(part, request.settings).path, request),
    },
    plan: {
      check: (request: SecretEditCheck & { readonly planned: PlannedFilePartSettings<L, V> }) => [
        ...checkPlan(part, request.planned, request.facts),
        ...warnAboutEditedFileOwner(writeOptions(part, request.planned).path, request),
      ],
      editedFiles: ({
        settings,
        facts,
      }: RequestWithFileFacts<{ readonly settings: CommonFilePartSettings }>) => ({
        [writeOptions(part, settings).path]: facts,
      }),
    },
    apply: ({ desired, facts }: RequestWithFileFacts<{ readonly desired: KnownFilePartSettings<L, V> }>) =>
      writePart(part, desired, facts),
    delete: (request: DeletePartRequest<L, V>) => deletePart(part, request),
    execution: { batch: editBatch },
  };
}

const empty = Buffer.alloc(0);

function claimPart<L, V>(
  part: FilePart<L, V>,
  settings: PlannedFilePartSettings<L, V>,
  file: TextFile | undefined,
): readonly Claim[] {
  const { state, create, insert_after, insert_before }: CommonFilePartSettings = settings;
  const { path, follow } = writeOptions(part, settings);
  return claimFilePart(
    { path, follow, state, create: create ?? part.file !== undefined },
    `entry:${JSON.stringify(part.locatedBy.map((name) => settings[name]))}`,
    isKnown(part, settings) && ![state, insert_after, insert_before].some(hasUnknown)
      ? (facts) => writePart(part, settings, facts)
      : undefined,
    file,
  );
}

/**
 * Returns `create_owner` and `create_group` as accounts that the plan should check for. They are optional because they
 * are only needed if the file has to be created.
 */
const ownersOfNewFile = ({
  create_owner: owner = null,
  create_group: group = null,
}: CommonFilePartSettings) =>
  requireOwnerAndGroup({ owner, group })
    .filter(isOnObject)
    .map((need) => asOptional({ ...need, setting: `create_${need.setting}` }));

const writeOptions = (
  { file }: { readonly file?: string },
  settings: CommonFilePartSettings,
): FileWriteOptions =>
  toWriteOptions(
    file === undefined ? { ...settings, path: settings.path! } : { ...settings, path: file, follow: true },
  );

function isKnown<L, V>(
  { locatedBy, holds }: FilePart<L, V>,
  settings: PlannedFilePartSettings<L, V>,
): settings is PlannedFilePartSettings<L, V> & KnownFilePartSettings<L, V> {
  // Every setting is plain data, which TypeScript cannot derive for type parameters.
  return ![...locatedBy, ...holds].some((name) => hasUnknown(settings[name] as Plain));
}

/**
 * Checks whether the managed entry may exist in the file. Returns true if the file cannot be parsed, because dropping
 * the resource from the state would lose track of whether Conn3x created the entry.
 */
function mayExist<L, V>(
  part: FilePart<L, V>,
  settings: PlannedFilePartSettings<L, V>,
  { content = empty }: TextFile,
): boolean {
  const location = { ...settings, ...Object.fromEntries(part.holds.map((name) => [name, null])) };
  if (settings.state === "absent" || !isKnown(part, location)) return true;
  return tryEdit(() => part.find(content, location)) !== undefined;
}

function readValues<L, V>(
  part: FilePart<L, V>,
  settings: KnownFilePartSettings<L, V>,
  { content = empty }: TextFile,
  isImport: boolean,
): Partial<V> & { readonly state?: "present" | "absent" } {
  const found = tryEdit(() => part.find(content, settings));
  const values: Partial<V> = {};
  if (found === undefined) return values;
  if (settings.state === "absent") return { ...values, state: "present" };
  // Entries in a malformed file do not take effect, so report drift. The next plan then reports the parse error.
  if (found instanceof EditError) return { ...values, state: "absent" };
  // The import of a secret must not report it in any setting, such as the `values` of a repeated INI key.
  const readsAll = isImport && !usesSecretForm(settings);
  for (const name of part.holds) if (readsAll || settings[name] !== null) values[name] = found[name];
  return values;
}

function isUpToDate<L, V>(
  part: FilePart<L, V>,
  content: Buffer,
  desired: KnownFilePartSettings<L, V>,
): boolean {
  const found = part.find(content, desired);
  if (desired.state === "absent") return found === undefined;
  const managed = part.holds.filter((name) => desired[name] !== null);
  return managed.every((name) => isDeepStrictEqual(found?.[name], desired[name]));
}

/**
 * Returns the file content after adding, updating or removing the managed entry.
 * @throws EditError if the content cannot be edited, or if the edit is not idempotent
 */
function editContent<L, V>(
  part: FilePart<L, V>,
  content: Buffer,
  desired: KnownFilePartSettings<L, V>,
): Buffer {
  const result = desired.state === "absent" ? part.unset(content, desired) : part.set(content, desired);
  if (isUpToDate(part, result, desired)) return result;
  throw new EditError(
    "would not contain the configured value after the edit, because the value has characters with a special meaning in this file format",
  );
}

function writePart<L, V>(
  part: FilePart<L, V>,
  desired: KnownFilePartSettings<L, V>,
  facts: TextFile,
): readonly Operation[] {
  const target = writeOptions(part, desired);
  const { content = empty } = facts;
  const result = tryEdit(() =>
    isUpToDate(part, content, desired) ? undefined : editContent(part, content, desired),
  );
  if (result === undefined) return [];
  if (result instanceof EditError) return [refuseEdit(target.path, result)];
  if (facts.content !== undefined) return writeText(facts, result, target);
  if (desired.create !== true && part.file === undefined) return [noSuchFile(target.path)];
  const { create_mode, create_owner, create_group }: CommonFilePartSettings = desired;
  const [mode = getDefaultCreateMode(desired), owner, group] = [create_mode, create_owner, create_group].map(
    definiteValue,
  );
  return writeText(facts, result, { ...target, mode, owner, group, parents: true, mustBeReadable: true });
}

/** Converts an `EditError` into an operation that fails the apply with a "Cannot edit the file" error. */
export function refuseEdit(path: string, error: EditError): Refusal {
  const refusal = editFailureRefusal(path, { state: "unreadable", why: error.message });
  return error instanceof PositionError ? { ...refusal, isAboutPosition: true } : refusal;
}

const noSuchFile = (path: string): Refusal => ({
  do: "refuse",
  code: "file-not-found",
  dependsOn: ["existence"],
  summary: "File not found",
  detail: `The file ${path} does not exist on the host. Create it in an earlier step, or set create = true.`,
});

function checkPlan<L, V>(
  part: FilePart<L, V>,
  planned: PlannedFilePartSettings<L, V>,
  facts: TextFile,
): readonly Diagnostic[] {
  const { state, create, follow }: CommonFilePartSettings = planned;
  if (!isKnown(part, planned) || [state, create, follow].some((value) => value instanceof Unknown)) return [];
  const { path } = writeOptions(part, planned);
  const operations = writePart(part, planned, facts);
  const problems = [...checkWrite({ path, unsafe_write: planned.unsafe_write === true }, facts, operations)];
  const { content } = facts;
  const isWritten = operations[0]?.do === "put" && content !== undefined;
  if (part.anchoredAs && isWritten && part.find(content, planned) === undefined) {
    const missed = findUnmatchedAnchor(splitText(content), planned);
    if (missed !== undefined) problems.push(unmatchedAnchorWarning(path, missed, part.anchoredAs));
  }
  return problems.map(({ attribute, ...diagnostic }) =>
    part.file === undefined && attribute ? { ...diagnostic, attribute } : diagnostic,
  );
}

/**
 * Returns the plan-time errors and warnings for a pending write to the file at `path`, such as a warning about hard
 * links.
 */
export function checkWrite(
  settings: Pick<WriteSettings, "path" | "unsafe_write">,
  { file }: TextFile,
  [first]: readonly Operation[],
): readonly Diagnostic[] {
  if (first?.do === "refuse") {
    const error = withOrigin(errorAt("path", first.code, first.summary, first.detail), first);
    // An earlier step often creates a missing file, but rarely repairs an existing one.
    return [file === undefined ? error : markPersistent(error)];
  }
  if (first?.do !== "put" || file === undefined) return [];
  return [...warnAboutHardLinks(settings, file.names), ...checkInPlaceWrite(settings, file)];
}

/** Returns the parents of a part, with keys that start with the file. */
const listParents = <L, V>(part: FilePart<L, V>, settings: KnownFilePartSettings<L, V>) =>
  (part.parents?.(settings) ?? []).map((parent) => ({
    ...parent,
    key: [...pathKey(writeOptions(part, settings).path), ...parent.key],
  }));

function claimParents<L, V>(
  part: FilePart<L, V>,
  settings: PlannedFilePartSettings<L, V>,
  { content = empty }: TextFile,
): readonly Claim[] {
  if (settings.state === "absent" || !isKnown(part, settings)) return [];
  return listParents(part, settings).map(({ key, exists }) =>
    claimIfMissing(key, tryEdit(() => exists(content)) !== false, "path"),
  );
}

type DeletePartRequest<L, V> = RequestWithFileFacts<{
  readonly prior: KnownFilePartSettings<L, V>;
  readonly ownership: Ownership;
}>;

function deletePart<L, V>(
  part: FilePart<L, V>,
  { prior, facts, ownership }: DeletePartRequest<L, V>,
): readonly Operation[] {
  if (prior.state === "absent") return [];
  // Skip validation, because the validating program may already have been uninstalled.
  const target = { ...writeOptions(part, prior), validate: undefined };
  const { content = empty } = facts;
  const rest = tryEdit(() =>
    listParents(part, prior)
      .filter(({ key }) => isCreated(ownership, key))
      .reduceRight(
        (remaining, { removeIfEmpty }) => removeIfEmpty(remaining),
        part.find(content, prior) === undefined ? content : part.unset(content, prior),
      ),
  );
  if (rest instanceof EditError) return [refuseEdit(target.path, rest)];
  const createdFile = isCreated(ownership, pathKey(target.path));
  return writeRemainder(facts, createdFile && part.isEmpty?.(rest) ? empty : rest, target, createdFile);
}

/**
 * Returns an error if `state` is `present` and none of the named settings is set. A secret form counts as its regular
 * setting.
 */
export function checkPresence<C extends Pick<CommonFilePartSettings, "state">>(
  config: C,
  names: readonly (keyof C & string)[],
): readonly Diagnostic[] {
  if (config.state !== "present" || names.some((name) => config[name] !== null)) return [];
  const detail = `Set ${names.map((name) => `"${name}"`).join(" or ")}, or set state = "absent" to remove the entry from the file.`;
  return [errorDiagnostic("missing-argument", `Missing ${names[0]}`, detail, { attribute: at(names[0]!) })];
}

/** Splits an import ID of the form `PATH:NAME`. The name is empty if the ID has no colon. */
export function splitImportId(identity: string): readonly [path: string, name: string] {
  const [path = "", ...name] = identity.split(":");
  return [path, name.join(":")];
}

/** The `import` hooks for resource types whose import ID has the form `PATH:REGEXP`. */
export const importByRegexp = {
  format: "PATH:REGEXP",
  parse({ id }: { readonly id: string }) {
    const [path, regexp] = splitImportId(id);
    return { path, regexp };
  },
};
