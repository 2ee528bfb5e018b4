/**
 * @module Reads a snapshot, which is the output of `show -json` for a state or a plan from any engine.
 * Source: https://opentofu.org/docs/internals/json-format/#values-representation
 */

import { normalizeLogin, providerSchema } from "../../core/index.ts";
import { decodeText } from "../../diagnostics/decode-text.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import { tryParseJson } from "../../values/json/json-text.ts";
import type { Json } from "../../values/json/json-tree.ts";
import { arrayAt, fieldOf, objectAt, textAt } from "../../values/json/json-tree.ts";
import { schemaType } from "../../values/schema/schema.ts";
import type { Value } from "../../values/value.ts";
import {
  decodePlanValue,
  hasSupportedFormatVersion,
  listModuleResources,
  unknownSchema,
  withoutBarriers,
} from "./plan-values.ts";

export interface SnapshotFile {
  readonly file: string;
  /**
   * The objects in a state, or the planned objects in a plan, keyed by instance address. Sensitive parts are marked.
   */
  readonly objects: ReadonlyMap<string, Value>;
  /** Whether the snapshot is a plan that covers only part of the configuration. */
  readonly isPartial: boolean;
}

/** Reads and parses a snapshot file. Returns an error diagnostic if the file is unreadable or invalid. */
export function readSnapshot(file: string): SnapshotFile | Diagnostic {
  try {
    return parseSnapshot(file, decodeText(readRegularSync(file, { pipes: true })));
  } catch (error) {
    return errorDiagnostic(
      "snapshot-read-failed",
      "Failed to read snapshot",
      `${file}: ${systemErrorSentence(error)}`,
    );
  }
}

function parseSnapshot(file: string, text: string): SnapshotFile | Diagnostic {
  const json = tryParseJson(text);
  // For an empty state, OpenTofu prints only `format_version`.
  if (
    !hasSupportedFormatVersion(json) ||
    (fieldOf(json, "terraform_version") === undefined && Object.keys(json!).length > 1)
  )
    return errorDiagnostic(
      "invalid-snapshot",
      "Invalid snapshot file",
      `${file} is not in the format of "show -json". Create a state snapshot with "conn3x show -json", or a plan snapshot with "conn3x plan -plan-json=FILE".`,
    );
  const stored = listModuleResources(objectAt(objectAt(json, "values"), "root_module")).map((resource) => ({
    resource,
    trees: { known: fieldOf(resource, "values"), sensitive: fieldOf(resource, "sensitive_values") },
  }));
  const planned = withoutBarriers(arrayAt(json, "resource_changes")).map((resource) => {
    const { after, after_unknown, after_sensitive } = objectAt(resource, "change");
    return { resource, trees: { known: after, unknown: after_unknown, sensitive: after_sensitive } };
  });
  const objects = [...stored, ...planned]
    .filter(({ resource }) => isCurrent(resource))
    .map(({ resource, trees }) => {
      const type = textAt(resource, "type") ?? "";
      const schema = providerSchema.resources.get(type);
      const value = decodePlanValue(trees, schema === undefined ? unknownSchema : schemaType(schema));
      return [
        textAt(resource, "address") ?? "",
        schema === undefined ? value : normalizeLogin(value),
      ] as const;
    });
  return { file, objects: new Map(objects), isPartial: fieldOf(json, "complete") === false };
}

const isCurrent = (resource: Json): boolean =>
  textAt(resource, "mode") === "managed" &&
  (textAt(resource, "deposed_key") ?? textAt(resource, "deposed")) === undefined;
