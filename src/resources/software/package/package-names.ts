/** @module Provides helpers that read the package names and the desired state from a step's settings. */

import { knownStrings, type Planned } from "../../framework/index.ts";
import type { PackageSettings } from "./schema.ts";

/** Returns the names of a step's packages, sorted and without duplicates. */
export const getPackageNames = ({
  name,
  names,
}: Pick<Planned<PackageSettings>, "name" | "names">): readonly string[] =>
  typeof name === "string" ? [name] : [...new Set(knownStrings(names))].sort();

/** Checks whether the step removes its packages. */
export const isRemoval = ({ state }: { readonly state: Planned<PackageSettings>["state"] | null }): boolean =>
  state === "absent" || state === "purged";

/** Returns `name` or `names`, whichever the step sets, so that a diagnostic can point to the right attribute. */
export const getNameSetting = ({ name }: Pick<Planned<PackageSettings>, "name">): "name" | "names" =>
  typeof name === "string" ? "name" : "names";
