/**
 * @module Derives the name of a resource type from the name of its plug-in. For example, `conn3x-resource-motd`
 * provides `motd`.
 */
import { quoted } from "../../diagnostics/quote-names.ts";
import { documentedKinds } from "../../resources/index.ts";
import { pluginError } from "../program/plugin-error.ts";
import { resourcePrefix } from "../settings-file.ts";
import { isKindName } from "../validate-resource-types.ts";

/** The reserved nested blocks of a `step` block. A plug-in cannot use these names for its resource type. */
const stepBlocks = ["allow", "drift", "dynamic", "lifecycle", "retries", "ssh"];

/**
 * Returns the kind (resource type) that a plug-in provides, such as `motd` for `conn3x-resource-motd`.
 *
 * @param program the name of the plug-in, which must begin with `prefix`
 * @throws PluginError if the name is invalid or already in use
 */
export function getPluginKindName(program: string, prefix = resourcePrefix): string {
  const name = program.slice(prefix.length);
  if (!program.startsWith(prefix) || !isKindName(name))
    throw pluginError(
      program,
      "has an invalid name",
      `The name must have the form ${prefix}NAME, where NAME consists of lower-case letters, digits and single underscores.`,
    );
  if (
    stepBlocks.includes(name) ||
    documentedKinds().some((kind) => kind.name === name || kind.type === `conn3x_${name}`)
  )
    throw pluginError(
      program,
      "has a conflicting name",
      `The name ${quoted(name)} is already used by a step kind or a block type. Rename the plug-in.`,
    );
  return name;
}
