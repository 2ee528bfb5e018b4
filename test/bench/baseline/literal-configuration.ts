/** @module Derives a configuration that leaves an engine nothing to evaluate, as the floor for compiled circuits. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { providerSchema } from "../../../src/core/index.ts";
import type { BlockSchema } from "../../../src/values/schema/schema.ts";

type Attributes = Readonly<Record<string, unknown>>;

interface StateFile {
  readonly resources: readonly {
    readonly type: string;
    readonly name: string;
    readonly instances: readonly { readonly attributes: Attributes }[];
  }[];
}

/**
 * Writes one resource with literal values and no dependencies for each Conn3x instance of a state, and a matching state.
 * @param source the directory of an applied configuration whose resource names are unique across modules
 * @param target the directory to write to
 */
export function writeLiteralConfiguration(source: string, target: string): void {
  const state = JSON.parse(readFileSync(join(source, "terraform.tfstate"), "utf8")) as StateFile;
  const resources = state.resources
    .filter(({ type }) => providerSchema.resources.has(type))
    .flatMap((resource) =>
      resource.instances.map((instance, n) => ({
        ...resource,
        module: undefined,
        name: `${resource.name.replaceAll("__", "_")}_${n}`,
        instances: [{ ...instance, index_key: undefined, dependencies: undefined }],
      })),
    );
  const blocks = resources.map(
    ({ type, name, instances }) =>
      `resource "${type}" "${name}" ${printBody(instances[0]!.attributes, providerSchema.resources.get(type)!)}\n`,
  );
  mkdirSync(target, { recursive: true });
  writeFileSync(join(target, "main.tf"), blocks.join("\n"));
  writeFileSync(
    join(target, "terraform.tfstate"),
    JSON.stringify({ ...state, resources, check_results: null }),
  );
}

function printBody(values: Attributes, { attributes, blocks }: BlockSchema): string {
  const lines = Object.entries(values).flatMap(([name, value]) => {
    if (value === null) return [];
    if (name === "ssh") return `ssh = ${printValue(value)}`;
    const attribute = attributes[name];
    if (attribute === undefined)
      return [value].flat().map((one) => `${name} ${printBody(one as Attributes, blocks[name]!)}`);
    if (!attribute.required && !attribute.optional) return [];
    // The state stores a dynamic value together with its type.
    return `${name} = ${printValue(attribute.type.kind === "dynamic" ? (value as Attributes).value : value)}`;
  });
  return `{\n${lines.join("\n")}\n}`;
}

const printValue = (value: unknown): string =>
  JSON.stringify(value, (_, part) => part ?? undefined).replace(/([$%])\{/g, "$1$1{");
