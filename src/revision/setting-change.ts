/**
 * @module Converts changed settings to plain data for a resource type's hooks (rule X3). The hooks can read sensitive
 * values, but those values are hidden when a change is printed, logged or serialised.
 */
import { inspect } from "node:util";
import { isWhollyKnown } from "../values/nested-values.ts";
import { formatPath, isWithinPath, type Path } from "../values/path.ts";
import { type Plain, toPlain } from "../values/plain-data.ts";
import type { BlockSchema } from "../values/schema/schema.ts";
import type { PropertyChange } from "./plan-decision.ts";

/** An edit to one setting, with its old and new values as plain JavaScript data. */
export interface SettingChange {
  readonly path: Path;
  /** The old value, or undefined if the element was added. */
  readonly before: Plain | undefined;
  /**
   * The new value, or undefined if the element was removed. Values that are not known yet are represented by `Unknown`.
   */
  readonly after: Plain | undefined;
  /** Whether any part of `after` is not known yet. */
  readonly unknown: boolean;
  /**
   * Whether any part of the setting is sensitive. If so, both values are omitted when the change is printed or
   * serialised.
   */
  readonly sensitive: boolean;
}

/**
 * Converts changed settings to plain data for a resource type's hooks, and hides sensitive values from logs and JSON
 * output.
 * @param sensitive additional attribute paths to treat as sensitive, beyond those marked in the schema
 */
export function toSettingChanges(
  changes: readonly PropertyChange[],
  schema: BlockSchema,
  sensitive: readonly Path[] = [],
): readonly SettingChange[] {
  return changes.map(({ path, before, after }) => {
    const change = {
      path,
      before: before && toPlain(before),
      after: after && toPlain(after),
      unknown: after !== undefined && !isWhollyKnown(after),
      sensitive:
        isSensitive(schema, path) ||
        sensitive.some((marked) => isWithinPath(path, marked) || isWithinPath(marked, path)),
    };
    return change.sensitive ? concealValues(change) : change;
  });
}

/** Checks whether the schema marks the value at a path, one of its parents or one of its children as sensitive. */
function isSensitive(schema: BlockSchema, path: Path): boolean {
  const [step, ...rest] = path;
  if (step === undefined) {
    const inner = Object.values(schema.blocks).some((block) => isSensitive(block, []));
    return inner || Object.values(schema.attributes).some((attribute) => attribute.sensitive === true);
  }
  // This path element is an index into a repeated block. Skip it, because all elements have the same schema.
  if (!("attribute" in step)) return isSensitive(schema, rest);
  const block = schema.blocks[step.attribute];
  return block === undefined
    ? schema.attributes[step.attribute]?.sensitive === true
    : isSensitive(block, rest);
}

function concealValues(change: SettingChange): SettingChange {
  const { path, before, after, unknown, sensitive } = change;
  const shown = () => ({ path: formatPath(path), unknown, sensitive });
  return Object.defineProperties({ path, unknown, sensitive } as SettingChange, {
    before: { value: before },
    after: { value: after },
    toJSON: { value: shown },
    [inspect.custom]: { value: shown },
  });
}
