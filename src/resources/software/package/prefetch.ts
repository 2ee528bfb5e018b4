/** @module Builds the scripts that download apt packages while earlier steps run, and that use those downloads (rule X14). */

import { type Desired, lines, raw, registerFragment, type Script, script } from "../../framework/index.ts";
import { apt, formatPreferences } from "./apt/apt.ts";
import prefetchLibrary from "./apt/prefetch.sh";
import { readOnlyFunctions } from "./apt/query.ts";
import { getPackageNames, getWantedVersion } from "./package-names.ts";
import { getPreferences } from "./required-change.ts";
import type { PackageSettings } from "./schema.ts";
import { getListsAge } from "./shared/package-operation.ts";
import { defineFreshnessCheck } from "./shared/transaction.ts";

type Step = Desired<PackageSettings>;

const functions = registerFragment(raw(prefetchLibrary));

const isPlainInstallation = (step: Step): boolean =>
  step.state === "present" &&
  step.host_source === null &&
  getPackageNames(step).every((name) => getWantedVersion(step, name) === undefined);

/** Returns the script that downloads the packages of the steps in order, or undefined if none of them qualifies. */
export function downloadPackages(groups: readonly (readonly Step[])[]): Script | undefined {
  const toOptions = (step: Step) => JSON.stringify([getPreferences(step), getListsAge(step)]);
  const downloads = groups.flatMap((steps) => [
    ...Map.groupBy(steps.filter(isPlainInstallation), toOptions).values(),
  ]);
  if (downloads.length === 0) return undefined;
  return lines([
    readOnlyFunctions,
    functions,
    raw("c3x_begin_downloads || exit"),
    ...downloads.map(download),
  ]);
}

/** Returns the script for steps that have the same options. */
function download(steps: readonly Step[]): Script {
  const age = getListsAge(steps[0]!);
  const names = steps.flatMap((step) => getPackageNames(step));
  return lines([
    age === undefined ? raw("c3x_is_fresh() { :; }") : defineFreshnessCheck(apt.lists, age),
    script`c3x_download ${names.join("\n")}${formatPreferences(getPreferences(steps[0]!))}`,
  ]);
}

/** Returns the script that precedes the installation of some packages, and passes the downloaded files to apt. */
export const takeDownloads = (directory: string, names: readonly string[]): Script =>
  lines([functions, script`c3x_take_downloads ${directory} ${names} 2>/dev/null`]);
