/**
 * @module Formats a state as `tofu show -json` does, and its outputs as `tofu output -json` does.
 * Source: https://opentofu.org/docs/internals/json-format/#state-representation
 */

import { isBarrierAddress, providerSource } from "../../compiler/index.ts";
import { compareText } from "../../values/set-order.ts";
import type { UrnResolver } from "../../values/urn.ts";
import { readCheckResults } from "../state/check-results.ts";
import { escapeLikeGo, indentJson, jsonString } from "../state/json-layout.ts";
import { type StateFile, type StateOutput, stateToolVersion } from "../state/state.ts";
import { decodeStoredInstance, listStoredInstances, type StoredInstance } from "../state/stored-instances.ts";
import { checksData } from "./checks-json.ts";
import { exactJson, mixedJson, objectJson, plainJson } from "./exact-json.ts";
import {
  type InstanceAddressFields,
  type InstanceNaming,
  instanceData,
  modulesJson,
} from "./modules-json.ts";
import { sensitiveMask } from "./value-mask.ts";

/**
 * Formats a state as single-line JSON. As in OpenTofu, sensitive values are in clear text. `values` is omitted if the
 * state has never been written. The text is returned in pieces, because it may not fit in one string.
 */
export function stateJson(file: StateFile, urnOf: UrnResolver): readonly string[] {
  const naming = { urnOf, providerName: file.providerSource ?? providerSource };
  const checks = checksData(readCheckResults(file.checkResults));
  const resources: string[] = [];
  // JSON cannot contain a NUL character, so NUL delimits the index that stands for each resource.
  const formatResource: ResourceFormatter = (instance) =>
    `\0${resources.push(resourceJson(instance, naming)) - 1}\0`;
  const outline = objectJson({
    format_version: plainJson("1.0"),
    terraform_version: plainJson(file.toolVersion === "" ? stateToolVersion : file.toolVersion),
    values: file.lineage === "" ? undefined : valuesJson(file, formatResource),
    checks: checks === undefined ? undefined : plainJson(checks),
  });
  return outline.split("\0").map((text, i) => (i % 2 === 0 ? text : resources[Number(text)]!));
}

type ResourceFormatter = (instance: StoredInstance & InstanceAddressFields) => string;

const valuesJson = (file: StateFile, formatResource: ResourceFormatter): string =>
  stateValuesJson({
    outputs: file.outputs.size === 0 ? undefined : compactOutputsJson(file.outputs),
    root_module: modulesJson(
      listStoredInstances(file).map((instance) => ({ ...instance, key: instance.stored.key })),
      formatResource,
    ),
  });

/** Builds the `values` object of a state from fields that are already formatted as JSON. */
export const stateValuesJson = (members: {
  readonly outputs: string | undefined;
  readonly root_module: string;
}): string => objectJson(members);

function resourceJson(instance: StoredInstance & InstanceAddressFields, naming: InstanceNaming): string {
  const { stored } = instance;
  const value = decodeStoredInstance(instance);
  const texts =
    "severity" in value
      ? { values: stored.attributes, sensitive_values: "{}" }
      : { values: exactJson(value), sensitive_values: plainJson(sensitiveMask(value)) };
  return storedInstanceJson(instance, stored, naming, { deposed: stored.deposed, ...texts });
}

/** Formats an instance in the state. The last argument holds its attributes and sensitive mask as JSON strings. */
export const storedInstanceJson = (
  instanceName: InstanceAddressFields,
  stored: {
    readonly schemaVersion: number;
    readonly tainted: boolean;
    readonly dependencies: readonly string[];
  },
  naming: InstanceNaming,
  {
    deposed,
    values,
    sensitive_values,
  }: { readonly values: string; readonly sensitive_values: string; readonly deposed?: string | undefined },
): string =>
  mixedJson({
    ...instanceData(instanceName, naming),
    schema_version: stored.schemaVersion,
    values: () => values,
    sensitive_values: () => sensitive_values,
    depends_on: listShownDependencies(stored.dependencies),
    tainted: stored.tainted ? true : undefined,
    deposed_key: deposed,
    urn: naming.urnOf(instanceName.address),
  });

/**
 * Formats all outputs as indented JSON, like `tofu output -json`. Each output has `sensitive`, `type` and `value`
 * fields.
 */
export function outputsJson(outputs: ReadonlyMap<string, StateOutput>): string {
  return indentJson(compactOutputsJson(outputs), 0);
}

/** Formats all outputs as a single-line JSON object. */
function compactOutputsJson(outputs: ReadonlyMap<string, StateOutput>): string {
  const members = [...outputs]
    .sort(([a], [b]) => compareText(a, b))
    .map(
      ([name, { sensitive, type, value }]) =>
        `${jsonString(name)}:{"sensitive":${sensitive},"type":${escapeLikeGo(type)},"value":${escapeLikeGo(value)}}`,
    );
  return `{${members.join(",")}}`;
}

/** Applies Go's escaping to a single-line JSON value, to match OpenTofu's output. */
export const compactJson = (json: string): string => escapeLikeGo(json);

/** Omits the barriers, which the document does not list either (rule C23). */
function listShownDependencies(dependencies: readonly string[]): readonly string[] | undefined {
  const shown = dependencies.filter((address) => !isBarrierAddress(address));
  return shown.length === 0 ? undefined : shown;
}
