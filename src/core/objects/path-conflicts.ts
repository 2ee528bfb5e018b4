/**
 * @module Detects steps that conflict over the same path on a host, for example if one creates a file and another
 * creates a directory. One step may edit a file that another step creates.
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatEndpoint, getEndpoint, getHostIdentity, type SshEndpoint } from "../../host/login/index.ts";
import type { PathClaim } from "../../resources/framework/claim.ts";
import { parseLaterEdits } from "../../resources/framework/later-edits.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { groupBy } from "../../values/group-by.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import { memoize } from "../../values/memoize.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { type Plain, type PlainObject, toPlain } from "../../values/plain-data.ts";
import { fillPath, settingsInPathPattern } from "../../values/schema/attribute-flags.ts";
import type { DerivedPath, Occupant, Occupies, ResourceSchema } from "../../values/schema/schema.ts";
import { withDerivedMarks } from "../../values/schema/sensitive-paths.ts";
import { Unknown, type Value } from "../../values/value.ts";
import { getDeclaredPathClaims } from "../claims/instance-claims.ts";
import {
  areUnchanged,
  describeInstance,
  diagnosticLocation,
  isSkipped,
  type PlannedInstance,
  precedes,
} from "./planned-instance.ts";

/** An instance's requirement for the type or content of one path on a host. */
export interface PathRequirement extends Occupant {
  /** The normalised path, with symbolic links resolved if the host was read. */
  readonly path: string;
  /** The normalised path, without symbolic links resolved. */
  readonly written: string;
  /** The path exactly as it is configured or derived from other settings. */
  readonly configured: string;
  /** The kind's own declaration, if the requirement comes from `occupies.pathClaims`. */
  readonly declared?: PathClaim;
  /** The name of the setting that specifies the path. */
  readonly setting: string;
  /** The address and port of the host, for use in messages. */
  readonly endpoint: SshEndpoint;
  /** A key that identifies the host by its address, port and jump hosts. */
  readonly host: string;
  readonly instance: PlannedInstance;
}

/** Returns one error for each path for which instances require incompatible types, such as a file and a directory. */
export const findPathTypeConflicts = (claims: readonly PathRequirement[]): readonly Diagnostic[] =>
  [
    ...groupBy([...claims, ...impliedDirectories(claims)], ({ path, host }) => `${path} ${host}`).values(),
  ].flatMap((here) => {
    for (const [i, claim] of here.entries()) {
      const other = here.slice(0, i).find((earlier) => isIncompatible(earlier, claim));
      if (other !== undefined) return [pathTypeConflictError(other, claim)];
    }
    return [];
  });

/**
 * Finds paths that one step requires to be absent while another step manages something inside them. Each is returned as
 * an implicit directory requirement, so that the conflict is reported.
 */
function impliedDirectories(claims: readonly PathRequirement[]): readonly PathRequirement[] {
  const absent = new Set(
    claims.flatMap(({ fileType, path, host }) => (fileType === "absent" ? `${path} ${host}` : [])),
  );
  if (absent.size === 0) return [];
  return claims
    .filter(({ fileType, mustExist }) => mustExist || !["absent", "nothing", "anything"].includes(fileType))
    .flatMap((claim) =>
      [...claim.path.matchAll(/\//g)]
        .map(({ index }) => claim.path.slice(0, index))
        .filter((path) => absent.has(`${path} ${claim.host}`))
        .map((path): PathRequirement => ({ ...claim, fileType: "directory", path, written: path })),
    );
}

/** Returns an error for each file that one step manages in full while another step overwrites or edits it. */
export const findContentConflicts = (claims: readonly PathRequirement[]): readonly Diagnostic[] =>
  [...groupBy(claims, ({ path, host }) => `${path} ${host}`).values()].flatMap((here) => {
    const writer = here.find(({ whole }) => whole !== undefined);
    // Conflicts between steps of the same resource type are detected elsewhere, by comparing their settings.
    const rival = here.find(
      ({ whole, instance }) => whole !== undefined && instance.type.name !== writer?.instance.type.name,
    );
    if (writer !== undefined && rival !== undefined) return [duplicateWriterError(writer, rival)];
    // Several steps can share the file, and each of them must keep the edits.
    for (const sharer of here.filter(({ whole }) => whole !== undefined)) {
      const editor = here.find((other) => overwritesEdit(sharer, other));
      if (editor !== undefined) return [overwrittenEditError(sharer, editor)];
    }
    return [];
  });

const overwritesEdit = (writer: PathRequirement, other: PathRequirement): boolean =>
  !(other.declared && areUnchanged(writer.instance, other.instance)) &&
  other.edits?.(writer.whole?.text ?? new Uint8Array()) === true &&
  !isKeptEdit(writer, other);

/** Checks whether a delivering step applies the edit of another step itself. Returns true if that is not known yet. */
export function isKeptEdit(writer: PathRequirement, { amends, instance, written }: PathRequirement): boolean {
  if (writer.delivers === undefined || amends !== "content") return false;
  const list = knownSetting(writer.instance.planned, "later_edits");
  if (list === undefined) return true;
  const names = (instance.type.schema.attributes.id?.reveals ?? []).filter((name) => name !== "path");
  return parseLaterEdits(list).some(
    ({ type, path, settings }) =>
      type === instance.type.name &&
      path === written &&
      names.every((name) => {
        const [listed, own] = [settings[name], knownSetting(instance.planned, name)];
        return typeof listed !== "string" || typeof own !== "string" || listed === own;
      }),
  );
}

/** Returns the conditions under which a delivering step keeps an edit, as the end of an error message. */
export const adviseOnLaterEdit = (writer: PathRequirement, editor: PathRequirement): string =>
  writer.delivers !== undefined && editor.amends === "content"
    ? ' An edit is kept only if its step comes after the delivering step in the same circuit, writes the path in the same way, has the same "ssh" and "run_on" settings, and refers only to steps before the delivering step. Neither step may have a write-only setting.'
    : "";

function duplicateWriterError(first: PathRequirement, second: PathRequirement): Diagnostic {
  const path = [first, second].some(hasSensitivePath) ? "the same file" : describePath(second, first);
  return errorDiagnostic(
    "conflicting-file-contents",
    "Conflicting file contents",
    `On ${formatEndpoint(second.endpoint)}, ${describeInstance(first.instance)} and ${describeInstance(second.instance)} both write the entire content of ${path}, so they would overwrite each other in every run. Remove one of them, or use different paths.`,
    { ...diagnosticLocation(second.instance), attribute: at(second.setting) },
  );
}

function overwrittenEditError(writer: PathRequirement, editor: PathRequirement): Diagnostic {
  const path = [writer, editor].some(hasSensitivePath) ? "a file" : describePath(editor, writer);
  const advice =
    "content_base64" in writer.instance.type.schema.attributes
      ? 'Make the change in the step that writes the whole file, or add drift { ignore = ["content"] } to that step. If that step sets "source", first replace it with content = file("…").'
      : "Make the change in the step that writes the whole file, or use another file.";
  return errorDiagnostic(
    "conflicting-file-contents",
    "Conflicting file contents",
    `On ${formatEndpoint(editor.endpoint)}, ${describeInstance(writer.instance)} writes the entire content of ${path}, and ${describeInstance(editor.instance)} edits part of it, so they would revert each other's changes in every run. ${advice}${adviseOnLaterEdit(writer, editor)}`,
    { ...diagnosticLocation(editor.instance), attribute: at(editor.setting) },
  );
}

/**
 * Formats a path for a conflict error. If the other step refers to the same file by a different path, both paths are
 * shown.
 */
export const describePath = ({ written }: PathRequirement, other: PathRequirement): string =>
  written === other.written ? written : `${written} (the same path as ${other.written} on this host)`;

/** Returns the value of a setting, or undefined if any part of it is unknown. */
export function knownSetting(planned: Value, name: string): Plain | undefined {
  const value = getFields(planned)?.get(name);
  return value !== undefined && isWhollyKnown(value) ? toPlain(value) : undefined;
}

interface PathValuedSetting {
  readonly setting: string;
  readonly occupies: Occupies;
  /** Returns the path that the setting specifies. The result is not a string if the path is unset or unknown. */
  readonly pathOf: (known: Parameters<Occupies>[0]) => Plain | undefined;
}

const getPathSettings = memoize((schema: ResourceSchema): readonly PathValuedSetting[] => {
  const named = Object.entries(schema.attributes).flatMap(
    ([setting, { occupies, default: defaultValue }]): PathValuedSetting[] =>
      occupies === undefined
        ? []
        : [
            {
              setting,
              occupies,
              pathOf: (known) => (known(setting) === null ? defaultValue : known(setting)),
            },
          ],
  );
  return [...named, ...(schema.paths ?? []).map((path) => derivedSetting(schema, path))];
});

function derivedSetting(schema: ResourceSchema, path: DerivedPath): PathValuedSetting {
  const names = settingsInPathPattern(path);
  return {
    setting: names[0] ?? "id",
    occupies: path.occupies,
    pathOf(known) {
      const isElsewhere = path.unless !== undefined && known(path.unless) !== null;
      return isElsewhere || names.some((name) => known(name) === undefined)
        ? undefined
        : fillPath(schema, path, known)?.join("");
    },
  };
}

/** Returns the known paths that an object's settings name or imply, whether or not the step requires them to exist. */
export function listDeclaredPaths(schema: ResourceSchema, object: PlainObject): readonly string[] {
  const known = (name: string) => (object[name] instanceof Unknown ? undefined : object[name]);
  return getPathSettings(schema)
    .map(({ pathOf }) => pathOf(known))
    .filter((path) => typeof path === "string");
}

/** Returns the known paths of an object, each with the object's requirement for that path, if it has one. */
export function listOccupiedPaths(schema: ResourceSchema, object: Value) {
  const known = (name: string) => knownSetting(object, name);
  return getPathSettings(schema).flatMap(({ setting, occupies, pathOf }) => {
    const path = pathOf(known);
    return typeof path === "string" ? [{ setting, path, occupant: occupies(known) }] : [];
  });
}

/** Returns the paths that an instance manages on its host, each with the type of object that it requires there. */
export function getPathClaims(instance: PlannedInstance): readonly PathRequirement[] {
  const { type, planned, realNames } = instance;
  const [occupying, declared] = [getPathSettings(type.schema), getDeclaredPathClaims(instance)];
  const fields = occupying.length + declared.length === 0 ? undefined : getFields(planned);
  if (fields === undefined || isSkipped(planned)) return [];
  const ssh = fields.get("ssh");
  const endpoint = getEndpoint(ssh);
  if (endpoint === undefined) return [];
  const host = getHostIdentity(ssh)!;
  const locate = (path: string, setting: string) => ({
    path: removeExtraSlashes(realNames?.[path] ?? path),
    written: removeExtraSlashes(path),
    configured: path,
    setting,
    endpoint,
    host,
    instance,
  });
  return [
    ...listOccupiedPaths(type.schema, planned).flatMap(({ setting, path, occupant }) =>
      occupant === undefined ? [] : [Object.assign(locate(path, setting), occupant)],
    ),
    ...declared.map((claim) => ({
      ...locate(claim.path, claim.setting),
      ...toOccupant(claim),
      declared: claim,
    })),
  ];
}

function toOccupant({ fileType, leadsTo, mustExist, movesAway, edit }: PathClaim): Occupant {
  const edits = edit && ((content: Uint8Array) => !edit(Buffer.from(content)).equals(content));
  return {
    fileType: fileType ?? (edits?.(new Uint8Array()) ? "file" : "nothing"),
    followsLinks: fileType !== "link",
    ...(leadsTo !== undefined && { leadsTo }),
    ...(mustExist && { mustExist }),
    ...(movesAway && { movesAway }),
    ...(edits && { edits }),
  };
}

/**
 * Checks whether two steps require incompatible file types at the same path. A symlink does not conflict with a later
 * step that follows symlinks, because that step manages the link's target.
 */
function isIncompatible(a: PathRequirement, b: PathRequirement): boolean {
  if ((a.mustExist && b.fileType === "absent") || (b.mustExist && a.fileType === "absent")) return true;
  const isAny = ({ fileType }: PathRequirement) => fileType === "anything" || fileType === "nothing";
  if (a.fileType === b.fileType || isAny(a) || isAny(b)) return false;
  const [link, other] = a.fileType === "link" ? [a, b] : [b, a];
  if (link.fileType !== "link") return true;
  return !(other.followsLinks && precedes(link.instance, other.instance));
}

const occupantDescriptions: Record<Occupant["fileType"], string> = {
  file: "a file",
  directory: "a directory",
  link: "a symbolic link",
  anything: "present",
  nothing: "present",
  absent: "absent",
};

function pathTypeConflictError(first: PathRequirement, second: PathRequirement): Diagnostic {
  const path = [first, second].some(hasSensitivePath) ? "a path" : describePath(second, first);
  return errorDiagnostic(
    "conflicting-path-types",
    "Conflicting path types",
    `On ${formatEndpoint(second.endpoint)}, ${describeInstance(first.instance)} requires ${path} to be ${occupantDescriptions[first.fileType]}, but ${describeInstance(second.instance)} requires it to be ${occupantDescriptions[second.fileType]}. Change the path of one of them, or remove one of them.`,
    { ...diagnosticLocation(second.instance), attribute: at(second.setting) },
  );
}

export const hasSensitivePath = ({ instance: { type, marks }, setting }: PathRequirement): boolean =>
  withDerivedMarks(type.schema, marks).some(
    ({ path: [step] }) => step === undefined || ("attribute" in step && step.attribute === setting),
  );
