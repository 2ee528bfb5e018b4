/**
 * @module One transaction of the package manager for steps that only install.
 */
import type { BatchHooks, Config, Stored } from "../../framework/index.ts";
import type { PackageFacts } from "./facts.ts";
import { isRemoval, namesOf } from "./names.ts";
import { changePackages } from "./operate.ts";
import type { PackageSettings } from "./schema.ts";

export const packageBatch: BatchHooks<PackageSettings, PackageFacts> = {
  group: ({ config }) => (onlyInstalls(config) ? "packages" : undefined),
  predict({ step: { want, found }, earlierOfKind }) {
    if (found.state !== "present" || found.facts.interrupted) return undefined;
    const isHeld = [...found.facts.packages.values()].some(({ held }) => held);
    const fits = earlierOfKind.every((one) => !addsSources(one.want) && haveSameOptions(one.want, want));
    return fits && !isHeld ? found : undefined;
  },
  merge({ steps }) {
    const all = steps.flatMap(({ found }) => (found.state === "present" ? [found.facts] : []));
    const packages = new Map(all.flatMap((facts) => [...facts.packages]));
    const desired = { ...steps[0]!.want, name: null, names: [...packages.keys()] };
    // Nothing may be removed: the plan showed what each step removes by itself, not what they do together.
    const removals = { named: new Set<string>(), shown: [] };
    return changePackages(desired, { ...all[0]!, packages }, undefined, removals);
  },
};

const onlyInstalls = (config: Config<PackageSettings>): boolean =>
  !isRemoval(config) && typeof config.version !== "string" && config.hold !== true && !config.allow_removal;

/** By the names that such packages have (`epel-release`, `pgdg-redhat-repo`): later steps are to install from what they add. */
const addsSources = (settings: Stored<PackageSettings>): boolean =>
  namesOf(settings).some((name) => /(^|-)(release|repos?|keyring|apt-config)\d*(-|$)/.test(name));

const sharedOptions = ["update_cache", "cache_valid_time", "lock_timeout", "automatic"] as const;

const haveSameOptions = (a: Stored<PackageSettings>, b: Stored<PackageSettings>): boolean =>
  sharedOptions.every((name) => a[name] === b[name]);
