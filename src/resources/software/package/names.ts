/**
 * @module The packages of an object, and the form of names and versions.
 */

import type { Show } from "../../../values/schema/schema.ts";
import { stringsOf } from "../../framework/plain-settings.ts";
import type { Planned } from "../../framework/typed-settings.ts";
import type { PackageSettings } from "./schema.ts";

/** Returns the names of a step's packages, sorted and without duplicates. */
export const namesOf = ({
  name,
  names,
}: Pick<Planned<PackageSettings>, "name" | "names">): readonly string[] =>
  typeof name === "string" ? [name] : [...new Set(stringsOf(names))].sort();

/** Returns whether the step removes its packages. */
export const isRemoval = ({ state }: { readonly state: Planned<PackageSettings>["state"] | null }): boolean =>
  state === "absent" || state === "purged";

/** Returns the setting that a diagnostic about the step's packages points to. */
export const namingSetting = ({ name }: Pick<Planned<PackageSettings>, "name">): "name" | "names" =>
  typeof name === "string" ? "name" : "names";

/**
 * Letters, digits and what Debian, RPM, Alpine and Arch have beside them, with an architecture after a colon. A tool
 * would take a `-` at the end for "remove", and an asterisk for a pattern.
 */
export function badName(name: string, show: Show): string | undefined {
  if (/[=<>]/.test(name))
    return `is a name alone${show(`, and "${name}" has more`)}: write a version as version`;
  if (name.endsWith("-")) return `must not end with "-", which tells apt to remove${show(`: "${name}"`)}`;
  // dnf, yum, zypper and apk would install a file of that name from the working directory.
  if (/\.(rpm|apk)$/.test(name)) return `must be the name of a package, not of a file${show(`: "${name}"`)}`;
  return /^[A-Za-z0-9][A-Za-z0-9+._-]*(:[a-z0-9-]+)?$/.test(name)
    ? undefined
    : `must be the exact name of a package${show(`, not "${name}"`)}`;
}

/** Whether a version is the wanted one; an asterisk at the end of that stands for anything. */
export const fitsVersion = (wanted: string, version: string): boolean =>
  wanted.endsWith("*") ? version.startsWith(wanted.slice(0, -1)) : wanted === version;
