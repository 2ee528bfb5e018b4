/** @module Recognises sensitive values in ordinary settings. */
import type { Path } from "../../values/path.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";

/**
 * Checks whether a sensitive path is outside the attributes that the schema declares sensitive. Secrets in the `ssh`
 * block do not count, because they are never passed to a command.
 */
export function isUndeclaredSecret(schema: BlockSchema, [step, ...rest]: Path): boolean {
  if (step === undefined || !("attribute" in step)) return true;
  if (step.attribute === "ssh" || schema.attributes[step.attribute]?.sensitive) return false;
  const block = schema.blocks[step.attribute];
  return block === undefined || isUndeclaredSecret(block, block.repeated ? rest.slice(1) : rest);
}

/** Checks whether a request has a sensitive value in an ordinary setting, for example from a sensitive variable. */
export const hasUndeclaredSecrets = (
  schema: BlockSchema,
  { sensitivePaths = [] }: { readonly sensitivePaths?: readonly Path[] },
): boolean => sensitivePaths.some((path) => isUndeclaredSecret(schema, path));
