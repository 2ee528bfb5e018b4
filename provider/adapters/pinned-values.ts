/**
 * @module Repeats the `pinned` attributes of a saved plan, such as the versions of an upgrade. The engine plans each
 * instance again during the apply, when the host may offer other values, and rejects a result that differs.
 */

import { getFields, isWhollyKnown, setPath } from "../../src/values/nested-values.ts";
import { at } from "../../src/values/path.ts";
import { pinnedAttributes } from "../../src/values/schema/attribute-flags.ts";
import type { BlockSchema } from "../../src/values/schema/schema.ts";
import type { Value } from "../../src/values/value.ts";
import { valueKey } from "../../src/values/value-lookup-key.ts";
import type { SavedChange } from "./saved-plan-changes.ts";

/** A plan call does not include the instance's address, so the host and the object identify the instance. */
const getInstanceKey = (object: Value): string =>
  ["ssh", "id"].map((name) => valueKey(getFields(object)!.get(name)!)).join(" ");

/**
 * Returns a function that replaces the `pinned` attributes of a planned object with their saved values. An attribute
 * is left alone if it was unknown, or if several saved instances match and disagree.
 */
export function createPinnedValueRestorer(
  changes: readonly SavedChange[],
  schema: BlockSchema,
): (planned: Value) => Value {
  const names = pinnedAttributes(schema);
  if (names.length === 0) return (planned) => planned;
  const byInstance = Map.groupBy(changes, ({ planned }) => getInstanceKey(planned));
  return (planned) =>
    names.reduce((object, name) => {
      const saved = (byInstance.get(getInstanceKey(planned)) ?? []).map(
        (change) => getFields(change.planned)!.get(name)!,
      );
      const isDecided = new Set(saved.map((value) => valueKey(value))).size === 1 && isWhollyKnown(saved[0]!);
      return isDecided ? setPath(object, at(name), () => saved[0]!) : object;
    }, planned);
}
