/**
 * @module Declares the `later_edits` setting and the hooks of the kinds that deliver files, such as `file` and `tree`.
 * The compiler passes the later steps that edit a delivered file to the delivering step, which applies their edits
 * itself whenever it writes the file. See `src/core/later-edits`.
 */

import { isDeepStrictEqual } from "node:util";
import type { Script } from "../../host/shell/script.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import { parseJson } from "../../values/json/json.ts";
import { asObject, type JsonObject } from "../../values/json/json-tree.ts";
import { memoizeByString } from "../../values/memoize.ts";
import type { Plain } from "../../values/plain-data.ts";
import { stringList } from "../../values/schema/schema.ts";
import type { PlanDetail } from "./plan-display.ts";

/** The `later_edits` setting. A kind that declares it must also set `PathTraits.delivers` and define `delivery`. */
export const laterEdits = stringList({
  optional: true,
  internal: { from: "other_steps" },
  hostEffect: false,
  description:
    'The later steps that edit a file that this step delivers, each encoded as JSON. This step applies their edits again whenever it writes the file, and does not report them as drift. The element `{"secret":true}` states that another step writes a secret into the file. Conn3x sets this value automatically.',
});

/**
 * The element of `later_edits` that states that another step writes a secret into the delivered file. A refresh then
 * stores neither the content of the file nor its hash.
 */
export const secretEditMarker = '{"secret":true}';

/** One element of `later_edits`: an instance of a later step that changes part of a file. */
export interface LaterEdit {
  /** The resource type of the step, such as `conn3x_line`. */
  readonly type: string;
  /** The normalised path of the file. */
  readonly path: string;
  /** The settings that determine the result of the edit. */
  readonly settings: JsonObject;
  /** The settings that only determine how the edit is made, such as `validate`. */
  readonly options: JsonObject;
}

/** Parses the value of `later_edits`. Elements that are unknown or malformed are omitted. */
export const parseLaterEdits = (list: Plain | undefined): readonly LaterEdit[] =>
  Array.isArray(list) ? list.flatMap((text) => (typeof text === "string" ? parseLaterEdit(text) : [])) : [];

/** Most hosts have the same edits. They share one object, by which the core caches the claims of the edit. */
const parseLaterEdit = memoizeByString(256, (text): readonly LaterEdit[] => {
  try {
    const { type, path, settings, options } = asObject(parseJson(text));
    if (typeof type !== "string" || typeof path !== "string") return [];
    return [
      { type, path: removeExtraSlashes(path), settings: asObject(settings), options: asObject(options) },
    ];
  } catch {
    return [];
  }
});

/** Checks whether two edits have the same result. */
export const isSameEdit = (a: LaterEdit, b: LaterEdit | undefined): boolean =>
  a.type === b?.type && a.path === b.path && isDeepStrictEqual(a.settings, b.settings);

/** Returns the edits of each file in order. Repeating an edit has no effect, so only its first occurrence counts. */
function groupDistinctEdits(list: Plain | undefined): ReadonlyMap<string, readonly LaterEdit[]> {
  const distinct = parseLaterEdits(list).filter(
    (edit, i, all) => all.findIndex((other) => isSameEdit(edit, other)) === i,
  );
  return Map.groupBy(distinct, ({ path }) => path);
}

/**
 * Returns the paths of the files that must be delivered again, because one of their edits was changed, removed or moved.
 * An edit that is added after the existing ones is applied to the file as it is.
 */
export function findOutdatedFiles(before: Plain | undefined, after: Plain | undefined): readonly string[] {
  const planned = groupDistinctEdits(after);
  return [...groupDistinctEdits(before)].flatMap(([path, edits]) =>
    edits.every((edit, i) => isSameEdit(edit, planned.get(path)?.[i])) ? [] : [path],
  );
}

/** The settings of a delivering step that determine which edits it undoes. */
type DeliverySettings = { readonly [K in "later_edits" | "owner" | "group"]?: Plain | undefined };

/** Checks whether an edit only sets an owner or group for which the delivering step has no value to restore. */
export const isLastingEdit = ({ type, settings }: LaterEdit, step: DeliverySettings): boolean =>
  ["conn3x_directory", "conn3x_permissions"].includes(type) &&
  (settings.mode ?? null) === null &&
  (["owner", "group"] as const).every((name) => (settings[name] ?? null) === null || !step[name]);

/** Returns a plan line for each file whose later edits have changed. */
export function describeLaterEdits(before: DeliverySettings, after: DeliverySettings): readonly PlanDetail[] {
  // A sensitive or unknown list is passed in as a placeholder string, so the files cannot be named.
  if ([before, after].some(({ later_edits: list }) => typeof list === "string")) return [];
  const outdated = findOutdatedFiles(before.later_edits, after.later_edits);
  const extended = findOutdatedFiles(after.later_edits, before.later_edits).filter(
    (path) => !outdated.includes(path),
  );
  const undone = parseLaterEdits(before.later_edits).filter((edit) => !isLastingEdit(edit, after));
  return [
    ...outdated
      .filter((path) => undone.some((edit) => edit.path === path))
      .map((path): PlanDetail => ["~", `${path} is restored, and any remaining later steps edit it again`]),
    ...extended.map((path): PlanDetail => ["~", `${path} receives the edits of later steps`]),
  ];
}

/** The status of a file that is exactly as its edits left it. It is `outdated` if the file must be delivered again. */
export type EditStatus = "current" | "outdated";

/** The result of `delivery.getHashes`. */
export interface FileHashes {
  readonly delivered?: string | undefined;
  readonly actual?: string | undefined;
}

/** Checks whether a later step sets a property, such as `owner`, of the delivered file with a name. */
export type OverrideTest = (name: string, property: string) => boolean;

/** Compares two modes of a delivered file, without the overridden bits. The group bits are the mask of an ACL (acl(5)). */
export const isDeliveredMode = (a: number, b: number, name: string, isOverridden: OverrideTest): boolean =>
  a === b || ((a ^ b) & ~(isOverridden(name, "mode") ? 0o7777 : isOverridden(name, "acl") ? 0o070 : 0)) === 0;

/** A query that lists the files of a delivering step. If the script fails, the files are unknown. */
export interface FileListing {
  /** A script that prints one entry per line. */
  readonly script: Script;
  /** Converts the entries to the names of the delivered files. By default, the entries are those names. */
  readonly select?: (entries: readonly string[]) => readonly string[];
}

/**
 * The hooks of a kind that delivers files that later steps may edit. A name is a path relative to the `path` of the
 * step. It is empty if the step delivers a single file. A hash is the SHA-256 of the content, or any other string that
 * changes with the properties that the kind enforces.
 *
 * @template O the settings of the step
 * @template F the facts of the step
 */
export interface DeliveryHooks<O, F> {
  /** Returns the hashes of one file as the step delivers it and as it is on the host, if there is such a file. */
  readonly getHashes: (request: {
    readonly settings: O;
    readonly facts: F;
    readonly name: string;
  }) => FileHashes;
  /** Returns facts in which the changes of later steps are not drift. They omit edited content, which may be sensitive. */
  readonly conceal: (request: {
    readonly facts: F;
    /** The hash to report for each edited file. It only has a status if the file is exactly as its edits left it. */
    readonly files: ReadonlyMap<
      string,
      { readonly sha256: string; readonly status?: EditStatus | undefined }
    >;
    readonly isOverridden: OverrideTest;
  }) => F;
  /**
   * Returns the query that lists the files of the planned step, or undefined if only the apply can determine them. Define
   * it together with `claimUnlistedFiles`. The plan calls it if another step may replace one of the files.
   */
  readonly listFiles?: (request: { readonly settings: O; readonly facts: F }) => FileListing | undefined;
}
