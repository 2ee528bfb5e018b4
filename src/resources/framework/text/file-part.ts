/**
 * @module Kinds whose object is a part of a file that somebody else owns: a block, a key, an entry. A kind says how its part is
 * found, set and taken out; reading, `state`, `create`, plan checks and removal are the same for all.
 */

import { isDeepStrictEqual } from "node:util";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { at } from "../../../values/path.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { Occupies } from "../../../values/schema/schema.ts";
import type { StepKind } from "../kind.ts";
import { asOptional } from "../needs/need.ts";
import { lasting, obstacle } from "../obstacles.ts";
import type { Operation, Refusal } from "../operation.ts";
import { namedOwners, setting } from "../paths/settings.ts";
import type { PathSubject } from "../paths/subject.ts";
import { noWritingInPlace, otherNames } from "../paths/writing.ts";
import { areKnown } from "../plain-settings.ts";
import type { Found } from "../reading.ts";
import { attempt, EditError } from "./edit-error.ts";
import { textFileFacts } from "./read.ts";
import { editInSeries } from "./series.ts";
import type { TextFile } from "./text-file.ts";
import {
  cannotEdit,
  isMissing,
  type WriteOptions,
  writeOptionsOf,
  writeRemainder,
  writeText,
} from "./write.ts";

/** Each function throws `EditError` for content that it cannot handle safely. A missing file is empty content. */
export interface FilePart {
  /** The settings that say which part it is. */
  readonly locatedBy: readonly string[];
  /** The settings that say what it holds. */
  readonly holds: readonly string[];
  /** Those settings as the content has them, spelled as the object does where that means the same; undefined: no such part. */
  readonly find: (content: Buffer, object: PlainObject) => PlainObject | undefined;
  readonly set: (content: Buffer, want: PlainObject) => Buffer;
  readonly unset: (content: Buffer, object: PlainObject) => Buffer;
  /** Whether nothing but empty structure is left, so that a file which was created for the part can go. */
  readonly isEmpty?: (content: Buffer) => boolean;
  /** What a plan warns of when the part is about to be added. */
  readonly checkInsertion?: (content: Buffer, want: PlainObject) => readonly Diagnostic[];
  /** A file of the system that it is always in. Default: the setting `path`. */
  readonly file?: string;
}

type Parts =
  | "facts"
  | "isOurs"
  | "observe"
  | "planCheck"
  | "needs"
  | "asFound"
  | "exclusive"
  | "series"
  | "operate"
  | "makesHolder"
  | "remove";

export function filePart(part: FilePart): Required<Pick<StepKind<TextFile, PathSubject>, Parts>> {
  return {
    facts: textFileFacts((object) => [targetOf(part, object).path, targetOf(part, object).follow]),
    // A damaged file may still have the part: forgetting it would lose track of who made it.
    isOurs: ({ content = empty }, object) =>
      object.state === "absent" ||
      !areKnown(object, part.locatedBy) ||
      attempt(() => part.find(content, object)) !== undefined,
    observe: ({ content = empty }, object) => observe(part, content, object),
    planCheck: (object, found) => checkPlan(part, object, found),
    needs: (object) => (object.create === true ? ownersOfNewFile(object) : []),
    asFound: ["state"],
    exclusive: (object) => targetOf(part, object).path,
    series: editInSeries,
    operate: (want, found) => operate(part, want, found),
    makesHolder: isMissing,
    remove: (prior, found, fileMade) => remove(part, prior, found, fileMade),
  };
}

const empty = Buffer.alloc(0);

/** Optional, since only a file that is missing gets them. */
const ownersOfNewFile = ({ create_owner: owner = null, create_group: group = null }: PlainObject) =>
  namedOwners({ owner, group }).map((need) => asOptional({ ...need, attribute: `create_${need.attribute}` }));

const targetOf = ({ file }: FilePart, object: PlainObject): WriteOptions =>
  writeOptionsOf(file === undefined ? object : { ...object, path: file, follow: true });

function observe(part: FilePart, content: Buffer, object: PlainObject): PlainObject {
  const found = attempt(() => part.find(content, object));
  if (found === undefined) return object;
  if (object.state === "absent") return { ...object, state: "present" };
  // Nothing in a damaged file is in effect. That is drift, and the plan to repair it reports the damage.
  if (found instanceof EditError) return { ...object, state: "absent" };
  const isImport = object.id === null;
  const managed = Object.entries(found).filter(([name]) => isImport || object[name] !== null);
  return { ...object, ...Object.fromEntries(managed) };
}

/** A setting that is null is not managed, or is left to somebody else. */
function isAsWanted(part: FilePart, content: Buffer, want: PlainObject): boolean {
  const found = part.find(content, want);
  if (want.state === "absent") return found === undefined;
  const managed = part.holds.filter((name) => want[name] !== null);
  return managed.every((name) => isDeepStrictEqual(found?.[name], want[name]));
}

/** @throws EditError also where the edit would have to be made again in every run */
function edited(part: FilePart, content: Buffer, want: PlainObject): Buffer {
  const result = want.state === "absent" ? part.unset(content, want) : part.set(content, want);
  if (isAsWanted(part, result, want)) return result;
  throw new EditError(
    "would not read back as configured: a value has characters that mean something else in it",
  );
}

function operate(part: FilePart, want: PlainObject, found: Found<TextFile>): readonly Operation[] {
  const target = targetOf(part, want);
  if (found.state !== "present") return [cannotEdit(target.path, found)];
  const { content = empty } = found.facts;
  const result = attempt(() => (isAsWanted(part, content, want) ? undefined : edited(part, content, want)));
  if (result === undefined) return [];
  if (result instanceof EditError) return [refuseEdit(target.path, result)];
  if (!isMissing(found)) return writeText(found.facts, result, target);
  if (want.create !== true && part.file === undefined) return [noSuchFile(target.path)];
  const [mode, owner, group] = ["mode", "owner", "group"].map((name) => setting(want, `create_${name}`));
  return writeText(found.facts, result, { ...target, mode, owner, group, parents: true });
}

export const refuseEdit = (path: string, { message }: EditError): Refusal =>
  cannotEdit(path, { state: "unreadable", why: message });

const noSuchFile = (path: string): Refusal => ({
  do: "refuse",
  code: "file-not-found",
  summary: "No such file",
  detail: `There is no file ${path} on the host to edit. Make it in an earlier step, or set create = true.`,
});

function checkPlan(part: FilePart, object: PlainObject, found: Found<TextFile>): readonly Diagnostic[] {
  const needed = [...part.locatedBy, ...part.holds, "state", "create", "follow"];
  if (found.state !== "present" || !areKnown(object, needed)) return [];
  const operations = operate(part, object, found);
  const { content } = found.facts;
  const inserts =
    operations[0]?.do === "put" && content !== undefined && part.find(content, object) === undefined;
  return [
    ...checkWrite({ ...object, path: targetOf(part, object).path }, found.facts, operations),
    ...((inserts && part.checkInsertion?.(content, object)) || []),
  ].map(({ attribute, ...diagnostic }) =>
    part.file === undefined && attribute ? { ...diagnostic, attribute } : diagnostic,
  );
}

/** What a plan reports of the operations that would write the file at the object's `path`. */
export function checkWrite(
  object: PlainObject,
  { file }: TextFile,
  [first]: readonly Operation[],
): readonly Diagnostic[] {
  if (first?.do === "refuse") {
    const error = obstacle("path", first.code, first.summary, first.detail);
    // Earlier steps often make a missing file, but seldom repair one.
    return [file === undefined ? error : lasting(error)];
  }
  if (first?.do !== "put" || file === undefined) return [];
  return [...otherNames(object, file.names), ...noWritingInPlace(object, file)];
}

function remove(
  part: FilePart,
  prior: PlainObject,
  found: Found<TextFile>,
  fileMade = false,
): readonly Operation[] {
  if (prior.state === "absent") return [];
  // The program that validates may have been removed already.
  const target = targetOf(part, { ...prior, validate: null });
  if (found.state !== "present") return [cannotEdit(target.path, found)];
  const { content = empty } = found.facts;
  const rest = attempt(() =>
    part.find(content, prior) === undefined ? content : part.unset(content, prior),
  );
  if (rest instanceof EditError) return [refuseEdit(target.path, rest)];
  return writeRemainder(found.facts, fileMade && part.isEmpty?.(rest) ? empty : rest, target, fileMade);
}

/** For the file's path in the schema: a step that writes the whole file with other content contradicts the part. */
export const fileOfPart =
  (part: FilePart): Occupies =>
  (known) => {
    const what = known("state") === "absent" ? "nothing" : "file";
    const followsLinks = part.file !== undefined || known("follow") === true;
    const settings = [...part.locatedBy, ...part.holds, "state"].map((name) => [name, known(name)] as const);
    if (settings.some(([, value]) => value === undefined)) return { what, followsLinks };
    const want = Object.fromEntries(settings) as PlainObject;
    const edits = (content: Uint8Array) =>
      attempt(() => isAsWanted(part, Buffer.from(content), want)) !== true;
    return { what, followsLinks, edits };
  };

/** For `check`: unless `state` is `absent`, one of these settings is needed. */
export function checkPresence(config: PlainObject, names: readonly string[]): readonly Diagnostic[] {
  if ((config.state ?? "present") !== "present" || names.some((name) => config[name] !== null)) return [];
  const detail = `Set ${names.join(" or ")}, or state = "absent" to remove it from the file.`;
  return [errorDiagnostic("missing-argument", `Missing ${names[0]}`, detail, { attribute: at(names[0]!) })];
}

/** `PATH:NAME` of an import; the name is empty where there is none. */
export function splitImportId(identity: string): readonly [path: string, name: string] {
  const [path = "", ...name] = identity.split(":");
  return [path, name.join(":")];
}

/** `PATH:REGEXP` of an import. */
export function importMatch(identity: string): PlainObject {
  const [path, regexp] = splitImportId(identity);
  return { path, regexp };
}
