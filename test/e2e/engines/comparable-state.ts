/** @module Reads a state file in a form that can be compared between runs and engines. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

interface StateJson {
  readonly outputs: unknown;
  readonly resources: readonly {
    readonly instances: readonly {
      readonly index_key?: string;
      readonly sensitive_attributes?: readonly unknown[];
      readonly private?: string;
      readonly attributes: { readonly triggers?: unknown };
    }[];
  }[];
}

/**
 * A reviver for `JSON.parse` that drops the null settings of an `ssh` block. The embedded engine omits them, and every
 * engine reads a missing setting as null.
 */
export const withoutUnsetLoginSettings = (key: string, value: unknown): unknown =>
  key === "ssh" && typeof value === "object" && value !== null
    ? Object.fromEntries(Object.entries(value).filter(([, setting]) => setting !== null))
    : value;

/** Replaces each quoted revision in a state file or in the CLI's output with a constant. */
export const maskRevisions = (text: string): string => text.replace(/"[0-9a-f]{16}"/g, '"REVISION"');

/**
 * Drops the change records from private data, and masks the revisions that a handler awaits. The records have random
 * names, and the embedded engine writes none with a local state (rule C19).
 */
function maskRandomValues(encoded: string | undefined): string | undefined {
  if (encoded === undefined) return undefined;
  const { change_records: _, ...others } = JSON.parse(Buffer.from(encoded, "base64").toString());
  return Buffer.from(JSON.stringify(others).replace(/"awaited":\[.*?\]/, maskRevisions)).toString("base64");
}

/**
 * Reads the state in a directory, omitting the serial and lineage and masking all revisions.
 *
 * @param normalizePrivate Receives an instance's base64-encoded private data and its instance key, and returns the
 * value to compare. By default, the private data is compared unchanged.
 * @returns The outputs and resources, or undefined if there is no state file.
 */
export function readComparableState(
  directory: string,
  normalizePrivate: (encoded?: string, key?: string) => string | undefined = (encoded) => encoded,
): unknown {
  const path = join(directory, "terraform.tfstate");
  if (!existsSync(path)) return undefined;
  // Each engine chooses its own ID for a barrier (rule C23).
  const text = maskRevisions(readFileSync(path, "utf8")).replace(
    /"(?:conn3x_\w+__steps|[0-9a-f-]{36})",(?=\s*"input")/g,
    '"ID",',
  );
  const { outputs, resources } = JSON.parse(text, withoutUnsetLoginSettings) as StateJson;
  // A pending handler has a mark under the embedded engine, and is missing under the others (rule C17).
  const settled = resources.flatMap((resource) => {
    const instances = resource.instances.filter(
      ({ attributes }) => !JSON.stringify(attributes.triggers ?? null).includes('"pending"'),
    );
    return instances.length === 0 ? [] : [{ ...resource, instances }];
  });
  return {
    outputs,
    resources: settled.map(({ instances, ...resource }) => ({
      ...resource,
      instances: instances.map(({ sensitive_attributes: paths = [], ...instance }) => ({
        ...instance,
        // Only external engines store the identity, which the provider derives from the compared attributes.
        identity: undefined,
        identity_schema_version: undefined,
        private: normalizePrivate(maskRandomValues(instance.private), instance.index_key),
        // The engines write this set in different orders.
        sensitive_attributes: paths.map((path) => JSON.stringify(path)).sort(),
      })),
    })),
  };
}
