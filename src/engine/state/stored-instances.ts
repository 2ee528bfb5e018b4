/** @module Lists the instances in a state and decodes their attributes. */

import { providerSchema } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { instanceAddress } from "../../values/address.ts";
import { isConversionError } from "../../values/convert.ts";
import { fromJson, parseJson } from "../../values/json/json.ts";
import { markPaths } from "../../values/marks.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { findSensitivePaths, schemaMarks, withDerivedMarks } from "../../values/schema/sensitive-paths.ts";
import { compareText } from "../../values/set-order.ts";
import type { Value } from "../../values/value.ts";
import { readSensitivePaths } from "./sensitive-paths.ts";
import type { StateFile, StateInstance } from "./state.ts";
import { compareKeys } from "./write-state.ts";

/** An instance or deposed object with its address. A deposed object has the same address as its instance. */
export interface StoredInstance {
  readonly address: string;
  readonly resource: string;
  readonly type: string;
  readonly name: string;
  readonly stored: StateInstance;
}

/** Lists all instances and deposed objects of Conn3x resources, in the same order as OpenTofu. */
export function listStoredInstances({ resources }: Pick<StateFile, "resources">): readonly StoredInstance[] {
  return [...resources]
    .sort(
      ([, a], [, b]) =>
        compareText(a.module, b.module) || compareText(a.type, b.type) || compareText(a.name, b.name),
    )
    .flatMap(([resource, { type, name, instances, deposed }]) =>
      [...instances.values(), ...(deposed?.values() ?? [])]
        .sort((a, b) => compareKeys(a.key, b.key) || compareText(a.deposed ?? "", b.deposed ?? ""))
        .map((stored) => ({ address: instanceAddress(resource, stored.key), resource, type, name, stored })),
    );
}

/**
 * Decodes an instance's attributes and marks the sensitive values. Returns an error if they do not match the current
 * schema.
 */
export function decodeStoredInstance({ address, type, stored }: StoredInstance): Value | Diagnostic {
  const schema = providerSchema.resources.get(type);
  const read = schema && fromJson(parseJson(stored.attributes), schemaType(schema));
  if (schema === undefined || read === undefined || isConversionError(read))
    return unsupportedInstanceError(address);
  const object = read.value;
  // Attributes that the schema declares as sensitive are marked even if the state does not list them.
  const marks = [
    ...readSensitivePaths(stored.sensitivePaths),
    ...findSensitivePaths({ schema, sensitive: schemaMarks(schema) }, object),
  ];
  return markPaths(object, withDerivedMarks(schema, marks));
}

const unsupportedInstanceError = (address: string): Diagnostic =>
  errorDiagnostic(
    "instance-not-displayable",
    `Cannot show ${address}`,
    "The instance is stored in a format that this version of Conn3x does not support. Use the version that wrote the state.",
    { address },
  );
