/**
 * @module Identifies the object of an instance that is configured but not planned.
 */
import { kinds } from "../../resources/index.ts";
import { fieldsOf } from "../../revision/proposal.ts";
import { skips } from "../../revision/skip.ts";
import { at } from "../../values/path.ts";
import { stringValue, type Value } from "../../values/value.ts";
import { isWhollyKnown, setPath } from "../../values/walk.ts";
import { plainObject } from "../objects.ts";

/** Returns the configuration with the `id` that a plan would give it; undefined if that is unknown or `when` is false. */
export function configuredWithId(type: string, config: Value): Value | undefined {
  const id = kinds.get(type)?.id;
  const fields = fieldsOf(config)!;
  if (id === undefined || skips(fields) === true) return undefined;
  if (!id.from.every((name) => isWhollyKnown(fields.get(name)!))) return undefined;
  return setPath(config, at("id"), () => stringValue(id.of(plainObject(config))));
}
