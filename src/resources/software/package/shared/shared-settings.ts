/** @module Declares the settings and attributes that `conn3x_package` and `conn3x_package_upgrade` share. */
import { bool, number, type Show, stringList } from "../../../framework/index.ts";

const checkSeconds = (value: number): string | undefined =>
  value >= 0 && Number.isInteger(value) ? undefined : "must be a whole number of seconds, 0 or more";

/** Validates a list of package names and wildcard patterns. */
export const checkPatterns = (names: readonly string[], show: Show): string | undefined => {
  const bad = names.find((name) => !/^[A-Za-z0-9*?][A-Za-z0-9+._:*?-]*$/.test(name));
  return bad === undefined
    ? undefined
    : `must contain package names or patterns with the wildcards * and ?${show(`, not "${bad}"`)}`;
};

/** The settings that control the package lists and the wait for the package manager's lock. */
export const managerOptions = {
  update_cache: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether to update the host's package lists before an installation. That happens if they are older than `cache_valid_time` or the package sources have changed, and once more if a package is not found or cannot be downloaded. To find upgrades, a plan downloads outdated lists to a temporary directory instead. Defaults to `true`.",
  }),
  cache_valid_time: number({
    optional: true,
    hostEffect: false,
    description:
      "The number of seconds for which the package lists are considered current after an update. An update that downloaded only some of the lists does not count. Defaults to 3600.",
    check: checkSeconds,
  }),
  lock_timeout: number({
    optional: true,
    hostEffect: false,
    description:
      "The number of seconds to wait for another process, such as unattended-upgrades, to release the package manager's lock. Defaults to 300.",
    check: checkSeconds,
  }),
};

/** The attributes that carry an upgrade from the refresh to the plan, and from the plan to the apply. */
export const upgradeAttributes = {
  package_changes: stringList({
    computed: true,
    pinned: true,
    description:
      "The changes of the planned or most recent upgrade, such as `upgrade curl 7.88.1-10 -> 7.88.1-11`, `install libpsl5 0.21.2-1` and `remove libssl1.1 1.1.1n-0`. The apply installs exactly these versions. It is null if the step does not upgrade packages, or if the plan could not determine the changes.",
  }),
  pending_changes: stringList({
    computed: true,
    observed: true,
    volatile: true,
    description:
      "The changes that an upgrade would make now, in the format of `package_changes`. The list is empty after an apply, and any entry counts as drift.",
  }),
};

export type UpgradeSettings = typeof managerOptions & typeof upgradeAttributes;
