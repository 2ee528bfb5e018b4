/**
 * @module Extracts the Conn3x instances from a state, across all modules and provider configurations, with the fields
 * that are needed to read them from their hosts.
 */
import type { InstanceKey } from "../../../values/address.ts";
import { jsonText } from "../../../values/json/json.ts";
import { type JsonSelection, parseJsonParts } from "../../../values/json/json-text.ts";
import type { Json } from "../../../values/json/json-tree.ts";
import { arrayAt, keyAt, numberAt, textAt } from "../../../values/json/json-tree.ts";
import { isConn3xType } from "../plan/instance-identities.ts";

/** A Conn3x instance in an external engine's state, with the fields that are needed to read it from its host. */
export interface EngineStateInstance {
  /** The address of the instance's provider configuration, including its module and alias. */
  readonly provider: string;
  /** The resource address, such as `module.a.conn3x_file.web__config`. */
  readonly resource: string;
  readonly type: string;
  readonly name: string;
  readonly key: InstanceKey;
  /** The deposed key, if this is a replaced object that has not been deleted yet. */
  readonly deposed?: string;
  readonly tainted?: true;
  readonly schemaVersion: number;
  /** The object's attributes, as the JSON text that is in the state. */
  readonly attributes: string;
  /** The paths of the sensitive values, as JSON text. */
  readonly sensitivePaths: string;
  readonly private: Uint8Array;
}

/**
 * Parses the Conn3x instances in a state.
 *
 * @param text a state in format version 4, as printed by `state pull`
 * @returns the instances, or an empty list if the text is not a valid state
 */
export function parseStateInstances(text: string): readonly EngineStateInstance[] {
  return arrayAt(parse(text), "resources").flatMap((resource) => {
    const type = textAt(resource, "type") ?? "";
    if (textAt(resource, "mode") !== "managed" || !isConn3xType(type)) return [];
    const provider = textAt(resource, "provider") ?? "";
    const name = textAt(resource, "name") ?? "";
    const module = textAt(resource, "module");
    const address = `${module === undefined ? "" : `${module}.`}${type}.${name}`;
    return arrayAt(resource, "instances").map((instance) => {
      const deposed = textAt(instance, "deposed");
      return {
        provider,
        resource: address,
        type,
        name,
        key: keyAt(instance, "index_key"),
        ...(deposed === undefined ? {} : { deposed }),
        ...(textAt(instance, "status") === "tainted" && { tainted: true as const }),
        schemaVersion: numberAt(instance, "schema_version") ?? 0,
        attributes: textAt(instance, "attributes") ?? "{}",
        sensitivePaths: jsonText(arrayAt(instance, "sensitive_attributes")),
        private: Buffer.from(textAt(instance, "private") ?? "", "base64"),
      };
    });
  });
}

const stateFields: JsonSelection = {
  resources: {
    module: true,
    mode: true,
    type: true,
    name: true,
    provider: true,
    instances: {
      index_key: true,
      deposed: true,
      status: true,
      schema_version: true,
      attributes: "source",
      sensitive_attributes: true,
      private: true,
    },
  },
};

function parse(text: string): Json | undefined {
  try {
    return parseJsonParts(text, stateFields);
  } catch {
    return undefined;
  }
}
