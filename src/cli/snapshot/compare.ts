/** @module Compares the result of a plan with a snapshot. This module performs no I/O. */
import { providerSchema } from "../../core/index.ts";
import type { Plan } from "../../engine/index.ts";
import { exactJson, type SnapshotFile } from "../../engine/json/index.ts";
import { markPaths, unmarkDeep } from "../../values/marks.ts";
import { getPath, isWhollyKnown } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { getGeneratedSetting } from "../../values/schema/attribute-flags.ts";
import { findSensitivePaths, schemaMarks, withDerivedMarks } from "../../values/schema/sensitive-paths.ts";
import { isNull, isUnknown, objectValue, type Value } from "../../values/value.ts";
import { getEntries } from "../render/value-lines.ts";

export interface SnapshotDifference {
  readonly address: string;
  readonly status: "added" | "removed" | "changed";
  /**
   * The settings that differ, with their values in the snapshot (`before`) and the plan (`after`). Set only if the
   * status is `changed`.
   */
  readonly sides?: { readonly before: Value; readonly after: Value };
}

export interface SnapshotComparison {
  readonly file: string;
  readonly differences: readonly SnapshotDifference[];
  readonly unchanged: number;
  /**
   * Whether the plan or the snapshot was limited to a subset of the resources. If so, resources outside that subset are
   * not reported as differences.
   */
  readonly isPartial: boolean;
}

/** Returns the instances that the planned result adds, removes or changes relative to a snapshot. */
export function compareWithSnapshot(
  plan: Plan,
  { file, objects, isPartial }: SnapshotFile,
): SnapshotComparison {
  const unmatched = new Map([...objects].filter(([, value]) => exists(value)));
  const differences: SnapshotDifference[] = [];
  let unchanged = 0;
  for (const { address, movedFrom, type, after } of plan.changes.filter(
    ({ deposed }) => deposed === undefined,
  )) {
    const former = unmatched.has(address) ? address : (movedFrom ?? address);
    const before = unmatched.get(former);
    unmatched.delete(former);
    if (before !== undefined && exists(after)) {
      const sides = diffSettings(type, before, after);
      if (sides === undefined) unchanged++;
      else differences.push({ address, status: "changed", sides });
    } else if (before !== undefined) differences.push({ address, status: "removed" });
    else if (exists(after) && (!isPartial || objects.has(address)))
      differences.push({ address, status: "added" });
  }
  for (const address of plan.isPartial ? [] : unmatched.keys())
    differences.push({ address, status: "removed" });
  return { file, differences, unchanged, isPartial: isPartial || plan.isPartial === true };
}

const exists = (object: Value): boolean => !isNull(object) && getPath(object, at("when"))?.data !== false;

/** The attributes that are excluded from the comparison, because they only control when a step runs. */
const schedulingAttributes = ["when", "triggers"];

/** The computed checksum attributes. A difference in one of them means that the local `source` file has changed. */
const contentHashes = ["sha256", "source_sha256", "files"];

function diffSettings(type: string, before: Value, after: Value): SnapshotDifference["sides"] {
  const schema = providerSchema.resources.get(type);
  const [old, now] = [getEntries(before), getEntries(after)];
  const hasSource = typeof now.get("source")?.data === "string";
  const names = [...now.keys()].filter((name) => {
    const [a, b] = [old.get(name), now.get(name)!];
    const attribute = schema?.attributes[name];
    const isResult =
      attribute?.computed && !attribute.optional && !(hasSource && contentHashes.includes(name));
    // Values that the host supplies are unknown until the first apply, so they cannot be compared.
    const isNotYetKnown =
      (attribute?.computed ?? schema === undefined) &&
      (isUnknown(b) || (a !== undefined && !isWhollyKnown(a)));
    const isBookkeeping = schedulingAttributes.includes(name) || getGeneratedSetting(attribute) !== undefined;
    return !isResult && !isNotYetKnown && !isBookkeeping && exactJson(a) !== exactJson(b);
  });
  if (names.length === 0) return undefined;
  const marked = [before, after].flatMap((object) => [
    ...unmarkDeep(object).paths,
    ...(schema === undefined ? [] : findSensitivePaths({ schema, sensitive: schemaMarks(schema) }, object)),
  ]);
  const side = (object: Value): Value => {
    const entries = getEntries(
      markPaths(object, schema === undefined ? marked : withDerivedMarks(schema, marked)),
    );
    return objectValue(new Map([...entries].filter(([name]) => names.includes(name))));
  };
  return { before: side(before), after: side(after) };
}
