/**
 * @module Formats a state as `tofu show -json` does, and its outputs as `tofu output -json` does.
 * Source: https://opentofu.org/docs/internals/json-format/#state-representation
 */

import { compareText } from "../../values/set-order.ts";
import type { UrnOf } from "../../values/urn.ts";
import { readCheckResults } from "../state/check-results.ts";
import { escapeLikeGo, jsonString, layOut } from "../state/json-layout.ts";
import { type StateFile, type StateOutput, stateToolVersion } from "../state/state.ts";
import { type StoredInstance, storedInstances, storedValue } from "../state/stored-instances.ts";
import { checksData } from "./checks-json.ts";
import { exactJson, objectText, plainText } from "./exact-json.ts";
import { type InstanceName, memberItems, modulesJson, urnMember } from "./modules-json.ts";
import { sensitiveMask } from "./value-mask.ts";

/**
 * Formats a state as single-line JSON. As in OpenTofu, sensitive values are in clear text. `values` is omitted if the
 * state has never been written.
 */
export function stateJson(file: StateFile, urnOf: UrnOf): string {
  const checks = checksData(readCheckResults(file.checkResults));
  return objectText({
    format_version: plainText("1.0"),
    terraform_version: plainText(file.toolVersion === "" ? stateToolVersion : file.toolVersion),
    values: file.lineage === "" ? undefined : valuesJson(file, urnOf),
    checks: checks === undefined ? undefined : plainText(checks),
  });
}

const valuesJson = (file: StateFile, urnOf: UrnOf): string =>
  stateValues({
    outputs: file.outputs.size === 0 ? undefined : outputsMember(file.outputs),
    root_module: modulesJson(
      storedInstances(file).map((instance) => ({ ...instance, key: instance.stored.key })),
      (instance) => resourceJson(instance, urnOf),
    ),
  });

/** Builds the `values` object of a state from fields that are already formatted as JSON. */
export const stateValues = (members: {
  readonly outputs: string | undefined;
  readonly root_module: string;
}): string => objectText(members);

function resourceJson(instance: StoredInstance & InstanceName, urnOf: UrnOf): string {
  const { stored } = instance;
  const value = storedValue(instance);
  const texts =
    "severity" in value
      ? { values: stored.attributes, sensitive_values: "{}" }
      : { values: exactJson(value), sensitive_values: plainText(sensitiveMask(value)) };
  return storedJson(instance, stored, urnOf, { deposed: stored.deposed, ...texts });
}

/** Formats an instance in the state. The last argument holds its attributes and sensitive mask as JSON strings. */
export const storedJson = (
  instanceName: InstanceName,
  stored: {
    readonly schemaVersion: number;
    readonly tainted: boolean;
    readonly dependencies: readonly string[];
  },
  urnOf: UrnOf,
  {
    deposed,
    ...texts
  }: { readonly values: string; readonly sensitive_values: string; readonly deposed?: string | undefined },
): string =>
  objectText({
    ...memberItems(instanceName),
    schema_version: plainText(stored.schemaVersion),
    ...texts,
    depends_on: stored.dependencies.length === 0 ? undefined : plainText(stored.dependencies),
    tainted: stored.tainted ? "true" : undefined,
    deposed_key: deposed === undefined ? undefined : plainText(deposed),
    urn: urnMember(instanceName.address, urnOf),
  });

/** Formats all outputs as `tofu output -json` does: an indented object from names to `sensitive`, `type` and `value`. */
export function outputsJson(outputs: ReadonlyMap<string, StateOutput>): string {
  return layOut(outputsMember(outputs), 0);
}

/** Formats all outputs as a single-line JSON object. */
function outputsMember(outputs: ReadonlyMap<string, StateOutput>): string {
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
