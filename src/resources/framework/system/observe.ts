/**
 * @module Settings that a host has twice: in a file for the next boot, and in the running system. Either can drift.
 */

import { isPlainObject, type PlainObject } from "../../../values/plain.ts";
import type { ResourceSchema } from "../../../values/schema/schema.ts";
import { differingSettings, type View } from "../observed-settings.ts";
import { stringsOf } from "../plain-settings.ts";

/** The object as the host has it: each setting from the first view that disagrees, otherwise as the object spells it. */
export function observeViews(
  schema: ResourceSchema,
  object: PlainObject,
  ...views: readonly View[]
): PlainObject {
  const differences = views
    .toReversed()
    .flatMap((view) => differingSettings(schema, object, view).map((name) => [name, view[name]]));
  return { ...object, ...Object.fromEntries(differences) };
}

/** Whether a wanted setting is null because it is somebody else's, and not because it has its default. */
export const isTheirs = (want: PlainObject, name: string): boolean =>
  want[name] === null && isPlainObject(want.drift) && stringsOf(want.drift.ignore).includes(name);

/**
 * What is wanted of one source on the host: settings of others stay as that source has them. So a change that somebody made
 * until the next boot is neither undone nor written to a file.
 */
export const wantedOf = (view: View, want: PlainObject): PlainObject => ({
  ...want,
  ...Object.fromEntries(
    Object.entries(view).flatMap(([name, value = null]) => (isTheirs(want, name) ? [[name, value]] : [])),
  ),
});
