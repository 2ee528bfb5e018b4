/**
 * @module Settings, checks and plan logic that the kinds which install software share.
 */
import { isDeepStrictEqual } from "node:util";
import type { Plain, PlainObject } from "../../../values/plain.ts";
import { number } from "../../../values/schema/schema.ts";
import { wholeNumber } from "../../framework/checks.ts";

const defaultTimeout = 3600;

export const timeout = number({
  optional: true,
  hostEffect: false,
  describe: `Seconds after which the work on the host is stopped and fails. Default ${defaultTimeout}.`,
  check: wholeNumber(1),
});

export const timeoutOf = (object: PlainObject): number => Number(object.timeout ?? defaultTimeout);

/** `state` as the host has it, in the object's spelling where that means the same. */
export function observeState(object: PlainObject, isInstalled: boolean): Plain {
  if (isInstalled === (object.state !== "absent")) return object.state ?? null;
  return isInstalled ? "present" : "absent";
}

/** Whether one of these settings differs from the stored object's; without a stored object, whether one is set. */
export const isEdited = (
  want: PlainObject,
  prior: PlainObject | undefined,
  names: readonly string[],
): boolean => names.some((name) => !isDeepStrictEqual(want[name], prior?.[name] ?? null));
