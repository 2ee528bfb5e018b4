/** @module Builds configurations in the JSON syntax that both engines read (`main.tf.json`). */
import { providerAddress } from "../../provider/server/handshake.ts";
import type { Plain, PlainObject } from "../../src/values/plain-data.ts";

export interface ResourceBlock {
  readonly type: string;
  readonly name: string;
  /** The resource's arguments. Nested blocks are written as objects. */
  readonly settings: PlainObject;
  /** The names of the settings that come from another resource, and are therefore unknown until apply. */
  readonly later?: readonly string[];
}

/** Returns the content of a JSON configuration file with the provider requirement and the given resources. */
export function jsonConfiguration(resources: readonly ResourceBlock[]): string {
  const byType: Record<string, Record<string, unknown>> = {};
  const source = "terraform_data";
  for (const { type, name, settings, later = [] } of resources) {
    const known = literal(settings) as Readonly<Record<string, unknown>>;
    const unknown = later.map((setting) => [setting, `\${${source}.${name}.output.${setting}}`]);
    byType[type] = { ...byType[type], [name]: { ...known, ...Object.fromEntries(unknown) } };
    const input = Object.fromEntries(later.map((setting) => [setting, known[setting]]));
    if (later.length > 0) byType[source] = { ...byType[source], [name]: { input } };
  }
  const conn3x = { source: providerAddress };
  return JSON.stringify({ terraform: { required_providers: { conn3x } }, resource: byType }, null, 2);
}

/** Escapes `${` and `%{` in all strings, because the JSON syntax treats every string as a template. */
function literal(plain: Plain): unknown {
  if (typeof plain === "string") return plain.replaceAll(/[$%](?=\{)/g, "$&$&");
  if (typeof plain === "bigint")
    throw new RangeError("Integers beyond 2^53 are not supported in JSON configurations.");
  if (Array.isArray(plain)) return plain.map(literal);
  if (typeof plain !== "object" || plain === null) return plain;
  return Object.fromEntries(Object.entries(plain).map(([name, value]) => [name, literal(value)]));
}
