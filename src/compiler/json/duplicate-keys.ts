/** @module Reports the keys that occur twice in an object of a JSON value. */
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { JsonNode } from "./tree.ts";

/** Warns about each repeated key at any depth. The message omits the key, which may be part of a sensitive value. */
export function findDuplicateKeys(node: JsonNode): readonly Diagnostic[] {
  if (node.kind === "array") return node.items.flatMap(findDuplicateKeys);
  if (node.kind !== "object") return [];
  const last = new Map(node.members.map(({ key }) => [key.value, key]));
  const detail =
    "The object has this key again further on, so this value is ignored. Rename or remove one of the keys.";
  return node.members.flatMap(({ key, value }) =>
    last.get(key.value) === key
      ? findDuplicateKeys(value)
      : [warningDiagnostic("duplicate-object-key", "Duplicate object key", detail, { range: key })],
  );
}
