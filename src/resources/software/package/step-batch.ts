/** @module Merges adjacent steps that only install packages, or the removals of steps, into one package manager transaction. */
import type { BatchHooks, Config, Stored } from "../../framework/index.ts";
import type { PackageFacts } from "./facts.ts";
import { changePackages, deletedSettings } from "./operations.ts";
import { getPackageNames } from "./package-names.ts";
import type { PackageSettings } from "./schema.ts";

export const packageBatch: BatchHooks<PackageSettings, PackageFacts> = {
  group: ({ config, isRemoval }) => (isRemoval || onlyInstalls(config) ? "packages" : undefined),
  predict({ step: { desired, found, isRemoval }, earlierOfKind }) {
    if (found.state !== "present" || found.facts.interrupted) return undefined;
    const isHeld = [...found.facts.packages.values()].some(({ held }) => held);
    const fits = earlierOfKind.every((one) =>
      isRemoval
        ? one.desired.lock_timeout === desired.lock_timeout
        : !addsSources(one.desired) && haveSameOptions(one.desired, desired),
    );
    return fits && !isHeld ? found : undefined;
  },
  merge({ steps, prefetched }) {
    const all = steps.flatMap(({ found }) => (found.state === "present" ? [found.facts] : []));
    const packages = new Map(all.flatMap((facts) => [...facts.packages]));
    const { desired, isRemoval } = steps[0]!;
    const merged = { ...desired, name: null, names: [...packages.keys()], versions: null, host_source: null };
    const facts = { ...all[0]!, packages, file: undefined };
    // Do not let the combined change remove any other packages, because the plan only showed the removals for each step
    // on its own. If it refuses, each step is applied alone, with its own permissions.
    const removals = { named: new Set<string>(), shown: [] };
    if (isRemoval) return changePackages({ ...merged, ...deletedSettings }, facts, undefined, removals);
    return changePackages(merged, facts, undefined, removals, prefetched);
  },
  mergesRemovals: true,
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
