/** @module Converts stored objects to values of the current schema. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { fromJson, parseJson } from "../../values/json/json.ts";
import { isJsonObject, type Json } from "../../values/json/json-tree.ts";
import { getFields } from "../../values/nested-values.ts";
import { formatPath } from "../../values/path.ts";
import {
  attributeEntries,
  type BlockSchema,
  type ResourceSchema,
  schemaType,
} from "../../values/schema/schema.ts";
import type { Value } from "../../values/value.ts";
import { findBlockError } from "../validate/validate-values.ts";

type StoredObjectUpgradeResult = { readonly value?: Value; readonly diagnostics: readonly Diagnostic[] };

/** Development builds wrote the schema versions 0 and 1. */
const oldestReadableVersion = 2;

/**
 * Upgrades a resource's state to the current schema. A later version of a built-in kind only adds attributes and blocks
 * (docs/compatibility.md), so one migration serves all versions: a missing setting becomes null, which means its
 * default. Settings that a plug-in has removed are dropped.
 * @param version the schema version recorded in the state
 * @param text the resource's state as JSON
 */
export function upgradeState(
  type: string,
  schema: ResourceSchema,
  version: number,
  text: string,
): StoredObjectUpgradeResult {
  if (version > schema.version) return { diagnostics: [newerStateError(version, schema.version)] };
  if (version < Math.min(schema.version, oldestReadableVersion)) return { diagnostics: [outdatedStateError] };
  let json: Json;
  try {
    json = parseJson(text);
  } catch {
    return invalidObjectResult(type, "It is not valid JSON. Restore the state from a backup.");
  }
  if (!isJsonObject(json))
    return invalidObjectResult(type, "It is not a JSON object. Restore the state from a backup.");
  return decodeStoredObject(type, schema, json);
}

/** Returns the error for a state whose schema version is higher than the supported one. */
export const newerStateError = (found: number, supported: number): Diagnostic =>
  errorDiagnostic(
    "newer-state",
    "State from a newer version of Conn3x",
    `The state has schema version ${found}, but this version of Conn3x supports only up to ${supported}. Upgrade Conn3x on this machine.`,
  );

/** The error is the same for all instances of a state, so that an engine can report it once. */
export const outdatedStateError = errorDiagnostic(
  "outdated-state",
  "Unsupported state from a development build",
  'The state was written by a development build of Conn3x, whose format this version cannot read. Remove the Conn3x resources from the state with "state rm", or start with an empty state. Their objects stay on the hosts. Then run "conn3x apply -adopt" to manage them again.',
);

/** Decodes and validates a stored object of a readable schema version. */
function decodeStoredObject(type: string, schema: ResourceSchema, current: Json): StoredObjectUpgradeResult {
  const read = fromJson(normalizeSettings(schema, current), schemaType(schema));
  if ("value" in read) return validateStoredObject(type, schema, read.value);
  return invalidObjectResult(
    type,
    `${formatPath(read.path)}: ${read.error}. Restore the state from a backup.`,
  );
}

/**
 * Rejects state that contains values that would be invalid in a configuration, such as a NUL character, because they
 * could be corrupted on the way to the host.
 */
function validateStoredObject(type: string, schema: ResourceSchema, value: Value): StoredObjectUpgradeResult {
  // The settings of a skipped step never reach a host, and need not be valid (rule L4).
  if (wasSkipped(getFields(value))) return { value, diagnostics: [] };
  if (findBlockError(schema, value) === undefined) return { value, diagnostics: [] };
  const problem = findBlockError(relaxForImport(schema), value);
  if (problem === undefined) return { value, diagnostics: [] };
  return invalidObjectResult(type, `${problem.detail} Restore the state from a backup.`);
}

/**
 * Returns a copy of the schema in which required settings that an import cannot read from the host are optional, such
 * as the `command` of a timer.
 */
function relaxForImport(schema: ResourceSchema): ResourceSchema {
  const attributes = attributeEntries(schema).map(([name, one]) => [
    name,
    one.required && !one.identity && !one.observed ? { ...one, required: false, optional: true } : one,
  ]);
  return { ...schema, attributes: Object.fromEntries(attributes) };
}

const invalidObjectResult = (type: string, detail: string): StoredObjectUpgradeResult => ({
  diagnostics: [
    errorDiagnostic(
      "invalid-stored-object",
      "Invalid resource in the state",
      `The state contains a ${type} resource that cannot be loaded. ${detail}`,
    ),
  ],
});

function normalizeSettings(schema: BlockSchema, json: Json): Json {
  if (!isJsonObject(json)) return json;
  const normalized: Record<string, Json> = {};
  // A later version of a kind may make a stored setting write-only.
  for (const [name, { writeOnly }] of attributeEntries(schema))
    normalized[name] = writeOnly === undefined ? (json[name] ?? null) : null;
  for (const [name, block] of Object.entries(schema.blocks))
    normalized[name] = normalizeBlock(block, json[name]);
  return normalized;
}

function normalizeBlock(block: BlockSchema, json: Json | undefined): Json {
  if (!block.repeated) return normalizeSettings(block, json ?? null);
  return Array.isArray(json) ? json.map((element) => normalizeSettings(block, element)) : (json ?? []);
}
