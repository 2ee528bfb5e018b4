/**
 * @module One transaction of the package manager for steps that only install.
 */
import { isDeepStrictEqual } from "node:util";
import type { PlainObject } from "../../../values/plain.ts";
import type { InSeries } from "../../framework/series.ts";
import type { PackageFacts } from "./facts.ts";
import { namesOf } from "./names.ts";
import { isRemoval } from "./needed-change.ts";
import { operatePackages } from "./operate.ts";

export const packagesInSeries: InSeries<PackageFacts> = {
  family: (object) => (onlyInstalls(object) ? "packages" : undefined),
  predict({ want, found }, earlier) {
    if (found.state !== "present" || found.facts.interrupted) return undefined;
    const isHeld = [...found.facts.packages.values()].some(({ held }) => held);
    const fits = earlier.every((one) => !addsSources(one.want) && haveSameOptions(one.want, want));
    return fits && !isHeld ? found : undefined;
  },
  merge(steps) {
    const all = steps.flatMap(({ found }) => (found.state === "present" ? [found.facts] : []));
    const packages = new Map(all.flatMap((facts) => [...facts.packages]));
    const want = { ...steps[0]!.want, name: null, names: [...packages.keys()] };
    // Nothing may be removed: the plan showed what each step removes by itself, not what they do together.
    const going = { named: new Set<string>(), shown: [] };
    return operatePackages(want, { state: "present", facts: { ...all[0]!, packages } }, undefined, going);
  },
};

const onlyInstalls = (object: PlainObject): boolean =>
  !isRemoval(object) && typeof object.version !== "string" && object.hold !== true && !object.allow_removal;

/** By the names that such packages have (`epel-release`, `pgdg-redhat-repo`): later steps are to install from what they add. */
const addsSources = (want: PlainObject): boolean =>
  namesOf(want).some((name) => /(^|-)(release|repos?|keyring|apt-config)\d*(-|$)/.test(name));

const haveSameOptions = (a: PlainObject, b: PlainObject): boolean =>
  ["update_cache", "cache_valid_time", "lock_timeout", "automatic"].every((name) =>
    isDeepStrictEqual(a[name], b[name]),
  );
