/**
 * @module Hides the private keys in a change before it is displayed. The engines do not mark them, because a mark would
 * change the state and spread to outputs.
 */

import { providerSchema } from "../../core/index.ts";
import type { PlannedChange } from "../../engine/index.ts";
import { holdsPrivateKey } from "../../resources/framework/secrets/step-secrets.ts";
import { getRootName } from "../../revision/edits-and-drift.ts";
import { hideFileDiff } from "../../revision/file-diff.ts";
import type { PropertyChange } from "../../revision/plan-decision.ts";
import { markPaths, withMark } from "../../values/marks.ts";
import { getFields } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";
import { withDerivedMarks } from "../../values/schema/sensitive-paths.ts";
import { containsPrivateKey } from "../../values/secrets/private-keys.ts";
import { collectStrings } from "../../values/secrets/secret-registry.ts";
import { isNull, type Value } from "../../values/value.ts";

/** Returns the change with a sensitive mark on each attribute that has a private key before or after it. */
export function hidePrivateKeys(change: PlannedChange): PlannedChange {
  const { before, after, stored, decision } = change;
  const schema = providerSchema.resources.get(change.type);
  if (schema === undefined || change.isRevealed) return change;
  const found = [before, after, stored, decision.existing].flatMap((one) => listKeyAttributes(schema, one));
  const hasKeyOnHost = containsPrivateKey(decision.contents?.before ?? "");
  if (found.length === 0 && !hasKeyOnHost) return change;
  const direct = found.map((name) => ({ path: at(name), marks: new Set(["sensitive"] as const) }));
  const marks = withDerivedMarks(schema, direct);
  const names = new Set(marks.map(({ path }) => getRootName(path)));
  const hideObject = (object: Value): Value => {
    const fields = getFields(object);
    const isSet = (name: string) => fields?.has(name) === true && !isNull(fields.get(name)!);
    return markPaths(
      object,
      marks.filter(({ path }) => isSet(getRootName(path))),
    );
  };
  const hideEdit = (edit: PropertyChange): PropertyChange => {
    if (!names.has(getRootName(edit.path))) return edit;
    const [old, now] = [edit.before, edit.after].map((one) => one && withMark(one, "sensitive"));
    return { ...edit, before: old, after: now };
  };
  const { contents: _contents, edits, drift, existing, fileDiffs, ...rest } = decision;
  return {
    ...change,
    before: hideObject(before),
    after: hideObject(after),
    ...(stored && { stored: hideObject(stored) }),
    decision: {
      ...rest,
      edits: edits.map(hideEdit),
      drift: drift.map(hideEdit),
      ...(existing && { existing: hideObject(existing) }),
      ...(fileDiffs && { fileDiffs: fileDiffs.map((diff) => hideFileDiff(diff, "sensitive")) }),
    },
  };
}

/** A computed collection, such as the hashes of a tree, can be large and holds no content. */
function listKeyAttributes({ attributes }: BlockSchema, object: Value | undefined): readonly string[] {
  return [...((object && getFields(object)) ?? [])].flatMap(([name, value]) => {
    const attribute = attributes[name];
    if (attribute === undefined || isNull(value)) return [];
    if (attribute.computed && value.type.kind !== "string") return [];
    return holdsPrivateKey(name, collectStrings(value)) ? name : [];
  });
}
