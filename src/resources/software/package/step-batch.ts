/** @module Merges adjacent steps that only install packages into one package manager transaction. */
import type { BatchHooks, Config, Stored } from "../../framework/index.ts";
import type { PackageFacts } from "./facts.ts";
import { getPackageNames, isRemoval } from "./names.ts";
import { changePackages } from "./operations.ts";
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
    // The merged transaction must not remove any package, because the user only reviewed the removals of the individual
    // steps.
    const removals = { named: new Set<string>(), shown: [] };
    return changePackages(merged, { ...all[0]!, packages }, undefined, removals);
  },
};

const onlyInstalls = (config: Config<PackageSettings>): boolean =>
  !isRemoval(config) && typeof config.version !== "string" && config.hold !== true && !config.allow_removal;

/**
 * Guesses from the names whether a step installs a package that adds a repository, such as `epel-release` or
 * `pgdg-redhat-repo`. Later steps may need that repository, so they cannot join the same transaction.
 */
const addsSources = (settings: Stored<PackageSettings>): boolean =>
  getPackageNames(settings).some((name) => /(^|-)(release|repos?|keyring|apt-config)\d*(-|$)/.test(name));

const sharedOptions = ["update_cache", "cache_valid_time", "lock_timeout", "automatic"] as const;

const haveSameOptions = (a: Stored<PackageSettings>, b: Stored<PackageSettings>): boolean =>
  sharedOptions.every((name) => a[name] === b[name]);
