/** @module Validates the resource type definitions in the `kinds` array that a JavaScript plug-in exports. */
import type { Kind } from "../resources/framework/kind.ts";

/**
 * Checks that the name of a plug-in's resource type is in snake case, such as `systemd_unit`. The name is used as an
 * HCL block type and, with the prefix `conn3x_`, as the OpenTofu resource type.
 */
export const isKindName = (name: string): boolean => /^[a-z][a-z0-9]*(?:_[a-z0-9]+)*$/.test(name);

/** The properties that every resource type definition must have, mapped to their expected `typeof` results. */
const commonProperties = { name: "string", type: "string", schema: "object", settings: "object" } as const;
/**
 * The additional properties that a resource type definition must have. They differ between steps, which manage state on
 * a host, and actions, which only run an operation.
 */
const propertiesByRole = {
  step: { occupies: "object", read: "object", apply: "function" },
  action: { id: "object", run: "function" },
} as const;

/**
 * Validates the resource type definitions that a plug-in module exports as `kinds`.
 * @param exported the module's exports
 * @param taken the resource types that are already registered
 * @returns the definitions, or an error phrase that completes the sentence "The plug-in NAME …"
 */
export function validateExportedKinds(
  exported: unknown,
  taken: ReadonlySet<string>,
): readonly Kind[] | string {
  const kinds = getProperty(exported, "kinds");
  if (!Array.isArray(kinds)) return "does not export an array named `kinds`";
  const types = new Set(taken);
  for (const [i, kind] of kinds.entries()) {
    const problem = findKindProblem(kind, types);
    if (problem !== undefined) return `exports an invalid step kind: entry ${i + 1} of "kinds" ${problem}`;
    types.add((kind as Kind).type);
  }
  return kinds as readonly Kind[];
}

function findKindProblem(kind: unknown, types: ReadonlySet<string>): string | undefined {
  const role = getProperty(kind, "role");
  if (role !== "step" && role !== "action")
    return "was not created with defineStep or defineAction from conn3x/kind";
  for (const [name, type] of Object.entries({ ...commonProperties, ...propertiesByRole[role] }))
    if (typeof getProperty(kind, name) !== type) return `has no valid "${name}" property`;
  const { name, type, schema } = kind as Kind;
  if (!isKindName(name))
    return "must have a name that consists of lower-case letters, digits and single underscores";
  if (types.has(type)) return `has the resource type ${type}, which is already in use`;
  const missing = ["id", "revision", "when", "skipped"].find((one) => !(one in (schema.attributes ?? {})));
  if (missing !== undefined || !("ssh" in (schema.blocks ?? {})))
    return "has a schema that was not created with defineStep or defineAction from conn3x/kind";
  return undefined;
}

const getProperty = (object: unknown, name: string): unknown =>
  typeof object === "object" && object !== null ? (object as Record<string, unknown>)[name] : undefined;
