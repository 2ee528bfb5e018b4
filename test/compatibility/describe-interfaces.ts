/** @module Describes the provider's interfaces in a form in which two builds can be compared. */
import { providerSchema } from "../../src/core/index.ts";
import { type PrivateData, privateToJson } from "../../src/core/stored/private-data.ts";
import { providerFunctions } from "../../src/host/inventory/provider-functions.ts";
import { sshBlock } from "../../src/host/login/index.ts";
import { attributeEntries, type BlockSchema } from "../../src/values/schema/schema.ts";
import { typeText } from "../../src/values/testing/type-text.ts";
import { stringValue } from "../../src/values/value.ts";

/** Each string describes one attribute, block or parameter, such as `conn3x_file.on_remove: string = delete`. */
export interface Interfaces {
  /** The schema version of the resources. */
  readonly stateVersion: number;
  /** The parts of the provider that a state contains. */
  readonly stored: readonly string[];
  /** The provider's settings, its data sources and its functions. */
  readonly other: readonly string[];
}

const describeBlock = (path: string, block: BlockSchema): readonly string[] => [
  ...attributeEntries(block).map(
    ([name, attribute]) =>
      `${path}.${name}: ${typeText(attribute.type)}${attribute.default === undefined ? "" : ` = ${attribute.default}`}`,
  ),
  ...Object.entries(block.blocks).flatMap(([name, nested]) => [
    `${path}.${name}: ${nested.repeated ? "blocks" : "block"}`,
    // All types share this block, so it is described only once.
    ...describeBlock(nested === sshBlock ? name : `${path}.${name}`, nested),
  ]),
];

/** The type makes the compiler require each new field here. */
const privateData: Required<PrivateData> = {
  applied: new Map([["mode", stringValue("0644")]]),
  hiddenDrift: new Map([["mode", stringValue("0644")]]),
  created: [[]],
  machine: { id: "", hostKey: "" },
  loginFiles: "",
  unread: true,
  hasSource: true,
  removalCause: "host_gone",
  kept: [[]],
  readAt: "",
  secrets: new Map([["", ""]]),
  sensitive: [""],
  inputs: new Map([["", ""]]),
  exact: new Map([["", ""]]),
  unsettled: true,
  claimed: [""],
  imported: true,
  editedFiles: new Map([["", { delivered: "", edited: "" }]]),
  groups: { host: "", names: [] },
  changeRecords: { settings: "", names: [] },
};

const sortUnique = (lines: readonly string[]): readonly string[] => [...new Set(lines)].sort();

/** Describes the interfaces of this checkout. */
export function describeInterfaces(): Interfaces {
  const { provider, resources, dataSources } = providerSchema;
  const file = resources.get("conn3x_file")!;
  return {
    stateVersion: file.version,
    stored: sortUnique([
      ...[...resources].flatMap(([type, schema]) => describeBlock(type, schema)),
      // The cause of a removal and the hidden drift each have two stored forms.
      ...[privateData, { ...privateData, removalCause: "released", hiddenDrift: "missing" } as const]
        .flatMap((data) => Object.keys(privateToJson(file, data)))
        .map((name) => `private.${name}`),
    ]),
    other: sortUnique([
      ...describeBlock("provider", provider),
      ...[...dataSources].flatMap(([type, schema]) => describeBlock(`data.${type}`, schema)),
      ...providerFunctions.flatMap(({ name, params }) =>
        params.map(({ type }, position) => `function.${name}[${position}]: ${typeText(type)}`),
      ),
    ]),
  };
}
