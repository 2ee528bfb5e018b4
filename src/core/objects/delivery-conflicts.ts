/** @module Detects steps that conflict with an entry that another step copies into a directory, such as a file of a `tree`. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatEndpoint } from "../../host/login/index.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import { groupBy } from "../../values/group-by.ts";
import { at } from "../../values/path.ts";
import type { DeliveredEntry } from "../../values/schema/schema.ts";
import { hasConflictingValues } from "./object-identity.ts";
import {
  adviseOnLaterEdit,
  findPathTypeConflicts,
  hasSensitivePath,
  isKeptEdit,
  knownSetting,
  type PathRequirement,
} from "./path-conflicts.ts";
import {
  describeInstance,
  diagnosticLocation,
  enforcedSettings,
  isEnforced,
  type PlannedInstance,
} from "./planned-instance.ts";
import { findPurgeConflicts } from "./purge-conflicts.ts";

/** A directory into which a step copies entries, keyed by relative path. */
interface CopiedDirectory {
  readonly claim: PathRequirement;
  readonly entries: ReadonlyMap<string, DeliveredEntry>;
}

/** Returns an error for each step whose change to a path would be undone by a step that fills an enclosing directory. */
export function findDeliveryConflicts(claims: readonly PathRequirement[]): readonly Diagnostic[] {
  const directories = claims.filter(enforcesEntries);
  if (directories.length === 0) return [];
  const byHost = groupBy(claims, ({ host }) => host);
  return directories.flatMap((claim) => {
    const prefix = claim.path === "/" ? "/" : `${claim.path}/`;
    const inside = byHost
      .get(claim.host)!
      .filter(({ path }) => path !== claim.path && path.startsWith(prefix));
    if (inside.length === 0) return [];
    const directory = { claim, entries: claim.entries!() };
    return inside.flatMap((other) => {
      const name = other.path.slice(prefix.length);
      return directory.entries.has(name) ? checkEntry(directory, name, other).slice(0, 1) : [];
    });
  });
}

const enforcesEntries = ({ entries, instance }: PathRequirement): boolean =>
  entries !== undefined && isEnforced(instance, "source");

/** Returns the requirement that a copied entry places on its own path. */
function toRequirement({ claim, entries }: CopiedDirectory, name: string): PathRequirement {
  const { entries: _entries, fills: _fills, ...rest } = claim;
  const [path, written] = [claim.path, claim.written].map((root) => `${root === "/" ? "" : root}/${name}`);
  return {
    ...rest,
    path: path!,
    written: written!,
    fileType: entries.get(name)!.fileType,
    followsLinks: false,
  };
}

/** Compares a step with the entry that is copied to the same path, and with the entries below it. */
function checkEntry(directory: CopiedDirectory, name: string, other: PathRequirement): readonly Diagnostic[] {
  const copied = toRequirement(directory, name);
  const property = isKeptEdit(copied, other)
    ? undefined
    : findDifference(directory.claim.instance, directory.entries.get(name)!, other);
  return [
    ...findPathTypeConflicts([copied, other]),
    ...(property === undefined ? [] : [entryConflictError(copied, other, property)]),
    ...checkOverlap(directory, name, other),
    ...checkPurge(directory, name, other),
  ];
}

/** Returns the property of a copied entry for which another step requires a different value, if there is one. */
function findDifference(
  copier: PlannedInstance,
  entry: DeliveredEntry,
  other: PathRequirement,
): string | undefined {
  const { whole, leadsTo, instance, setting } = other;
  // A step that follows a copied link changes its target, which is compared under its own path.
  if (entry.fileType === "link")
    return leadsTo !== undefined && leadsTo !== entry.leadsTo ? "target" : undefined;
  if (whole !== undefined && knownSetting(instance.planned, "sha256") !== entry.sha256) return "content";
  if (changesSource(other, entry)) return "content";
  // A resource's mode and owner apply only to its `path` setting, not to any other paths that it manages.
  if (setting !== "path") return undefined;
  const { attributes } = instance.type.schema;
  if (attributes.mode?.observed && hasOtherMode(instance, entry.mode)) return "mode";
  return ["owner", "group"].find(
    (name) => attributes[name]?.observed && hasConflictingValues(instance, copier, name),
  );
}

function hasOtherMode(instance: PlannedInstance, copied: string | undefined): boolean {
  const mode = isEnforced(instance, "mode") ? knownSetting(instance.planned, "mode") : undefined;
  const { fits, equivalent } = instance.type.schema.attributes.mode!;
  return typeof mode === "string" && copied !== undefined && (fits ?? equivalent)?.(mode, copied) === false;
}

/** Checks whether a step that edits part of a file would change the copied content. */
function changesSource({ edits, instance }: PathRequirement, { localPath }: DeliveredEntry): boolean {
  if (edits === undefined || localPath === undefined) return false;
  // An edit whose drift is not reverted is made only once, so the two steps converge.
  if ((instance.wanted ?? enforcedSettings(instance.type.schema, instance.planned)).size === 0) return false;
  const content = readSource(localPath);
  return content !== undefined && edits(content);
}

/** Reads a source file that the plan has just hashed. If it has disappeared since, the copying step reports that. */
function readSource(path: string): Uint8Array | undefined {
  try {
    return readRegularSync(path);
  } catch {
    return undefined;
  }
}

/** Compares the entries of a step that copies files into the subdirectory `prefix` of another step's directory. */
function checkOverlap(outer: CopiedDirectory, prefix: string, claim: PathRequirement): readonly Diagnostic[] {
  if (!enforcesEntries(claim)) return [];
  const inner = { claim, entries: claim.entries!() };
  const properties = { fileType: "file type", sha256: "content", leadsTo: "target", mode: "mode" } as const;
  const owner = ["owner", "group"].find((name) =>
    hasConflictingValues(claim.instance, outer.claim.instance, name),
  );
  for (const [name, entry] of inner.entries) {
    const rival = outer.entries.get(`${prefix}/${name}`);
    if (rival === undefined) continue;
    const key = (["fileType", "sha256", "leadsTo", "mode"] as const).find(
      (one) => rival[one] !== undefined && entry[one] !== undefined && rival[one] !== entry[one],
    );
    const property = key === undefined ? (entry.fileType === "link" ? undefined : owner) : properties[key];
    if (property !== undefined)
      return [
        entryConflictError(toRequirement(outer, `${prefix}/${name}`), toRequirement(inner, name), property),
      ];
  }
  return [];
}

/** Returns an error if a step purges the subdirectory `prefix` and would delete a copied file or link. */
function checkPurge(
  directory: CopiedDirectory,
  prefix: string,
  other: PathRequirement,
): readonly Diagnostic[] {
  if (knownSetting(other.instance.planned, "purge") !== true) return [];
  const own = other.entries?.();
  const lost = [...directory.entries].filter(
    ([name, { fileType }]) =>
      fileType !== "directory" && name.startsWith(`${prefix}/`) && !own?.has(name.slice(prefix.length + 1)),
  );
  return findPurgeConflicts([other, ...lost.map(([name]) => toRequirement(directory, name))]);
}

function entryConflictError(copied: PathRequirement, other: PathRequirement, property: string): Diagnostic {
  const { code, summary } = ["mode", "owner", "group"].includes(property)
    ? { code: "conflicting-path-attributes", summary: "Conflicting path attributes" }
    : { code: "conflicting-file-contents", summary: "Conflicting file contents" };
  const path = [copied, other].some(hasSensitivePath) ? "an entry" : copied.written;
  return errorDiagnostic(
    code,
    summary,
    `On ${formatEndpoint(other.endpoint)}, ${describeInstance(copied.instance)} copies ${path}, and ${describeInstance(other.instance)} changes its ${property}, so they would revert each other's changes in every run. Make the change in the source directory or the settings of the copying step, or add the path to its "exclude" list.${adviseOnLaterEdit(copied, other)}`,
    { ...diagnosticLocation(other.instance), attribute: at(other.setting) },
  );
}
