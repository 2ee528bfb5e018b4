/**
 * @module Settings, checks and plan logic that the kinds which install software share.
 */
import { isDeepStrictEqual } from "node:util";
import type { PlainObject } from "../../../values/plain.ts";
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

/** Whether one of these settings differs from the stored object's; without a stored object, whether one is set. */
export const isEdited = (
  want: PlainObject,
  prior: PlainObject | undefined,
  names: readonly string[],
): boolean => names.some((name) => !isDeepStrictEqual(want[name], prior?.[name] ?? null));
