/** @module Merges adjacent steps that only install packages into one package manager transaction. */
import type { BatchHooks, Config, Stored } from "../../framework/index.ts";
import type { PackageFacts } from "./facts.ts";
import { changePackages } from "./operations.ts";
import { getPackageNames } from "./package-names.ts";
import type { PackageSettings } from "./schema.ts";

export const packageBatch: BatchHooks<PackageSettings, PackageFacts> = {
  group: ({ config }) => (onlyInstalls(config) ? "packages" : undefined),
  predict({ step: { desired, found }, earlierOfKind }) {
    if (found.state !== "present" || found.facts.interrupted) return undefined;
    const isHeld = [...found.facts.packages.values()].some(({ held }) => held);
    const fits = earlierOfKind.every(
      (one) => !addsSources(one.desired) && haveSameOptions(one.desired, desired),
    );
    return fits && !isHeld ? found : undefined;
  },
  merge({ steps }) {
    const all = steps.flatMap(({ found }) => (found.state === "present" ? [found.facts] : []));
    const packages = new Map(all.flatMap((facts) => [...facts.packages]));
    const merged = { ...steps[0]!.desired, name: null, names: [...packages.keys()] };
    // Do not let the combined installation remove any packages, because the plan only showed the removals for each step
    // on its own.
    const removals = { named: new Set<string>(), shown: [] };
    return changePackages(merged, { ...all[0]!, packages }, undefined, removals);
  },
};

const onlyInstalls = (config: Config<PackageSettings>): boolean =>
  config.state === "present" &&
  typeof config.version !== "string" &&
  !config.versions &&
  !config.host_source &&
  config.hold !== true &&
  !config.allow_removal;

/**
 * Guesses from the package names whether a step adds a repository, as `epel-release` or `pgdg-redhat-repo` do. Later
 * steps may need that repository, so their packages must be installed in a separate transaction.
 */
const addsSources = (settings: Stored<PackageSettings>): boolean =>
  getPackageNames(settings).some((name) => /(^|-)(release|repos?|keyring|apt-config)\d*(-|$)/.test(name));

const sharedOptions = [
  "update_cache",
  "cache_valid_time",
  "lock_timeout",
  "automatic",
  "install_recommends",
  "start_services",
  "default_release",
] as const;

const haveSameOptions = (a: Stored<PackageSettings>, b: Stored<PackageSettings>): boolean =>
  sharedOptions.every((name) => a[name] === b[name]);
