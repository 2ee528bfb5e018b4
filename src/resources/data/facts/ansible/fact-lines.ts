/** @module Defines the input and the validation that the parsers of Ansible's facts share. */

import type { Plain } from "../../../framework/index.ts";
import { isName } from "../shared/validate-facts.ts";

/** Returns the lines of the host's response that have a tag, without the tag. */
export type FactLines = (tag: string) => readonly string[];

/** Facts, or the attributes of one fact, by name. Their types vary between hosts. */
export type FactValues = Readonly<Record<string, Plain>>;

/** Facts by name. A fact that cannot be determined is undefined. */
export type OptionalFacts = Readonly<Record<string, Plain | undefined>>;

/** Removes the facts that could not be determined. */
export const omitMissing = (facts: OptionalFacts): FactValues =>
  Object.fromEntries(
    Object.entries(facts).filter((entry): entry is [string, Plain] => entry[1] !== undefined),
  );

/** Returns a name or version, or undefined if it is empty or contains unsafe characters. */
export const validName = (text = ""): string | undefined => (isName(text) ? text : undefined);

/** Returns a description or path, or undefined if it is empty or contains quotes, wildcards or shell operators. */
export const validText = (text = ""): string | undefined =>
  /^[\w .,:/()#+~@=-]{1,200}$/.test(text) ? text : undefined;
