/** @module Declares the settings of `conn3x_package_upgrade`. */
import { bool, isSameSet, stringList } from "../../framework/index.ts";
import { checkPatterns, managerOptions, upgradeAttributes } from "../package/shared/shared-settings.ts";

export type PackageUpgradeSettings = typeof packageUpgradeSettings;

export const packageUpgradeSettings = {
  security_only: bool({
    optional: true,
    default: false,
    description:
      "Whether to install only security updates and the packages that they need. With apt, these are the versions from repositories whose suite, code name or label contains `security`. dnf, yum and zypper use the advisories of the repositories. apk and pacman do not identify security updates, so the step fails there. Defaults to `false`.",
  }),
  exclude: stringList({
    optional: true,
    description:
      "The names of the packages that keep their installed versions. The wildcards `*` and `?` are supported, as in `linux-image-*`.",
    check: checkPatterns,
    equivalent: isSameSet,
  }),
  pinned_by_steps: stringList({
    optional: true,
    internal: { from: "other_steps" },
    description:
      "The names of the packages for which a `package` step of the same circuit sets `version` or `hold`. They are treated like `exclude`. Conn3x sets this value automatically when it compiles the circuit.",
    equivalent: isSameSet,
  }),
  allow_removal: stringList({
    optional: true,
    hostEffect: false,
    description:
      'The names of the packages that the upgrade may remove, for example because a new version conflicts with them. The wildcards `*` and `?` are supported, so `["*"]` allows all packages. The plan lists every removal, and fails if one is not allowed.',
    check: checkPatterns,
  }),
  report_outdated_services: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether the run ends with a warning that lists the services that still use replaced programs or libraries, even without an upgrade. The check uses needrestart or `dnf needs-restarting`, and warns if both are missing. With `false` (the default), only a host with needrestart is checked, after apt has changed it.",
  }),
  ...managerOptions,
  ...upgradeAttributes,
  reboot_required: bool({
    computed: true,
    observed: true,
    volatile: true,
    recorded: true,
    description:
      "Whether the host needs a reboot, because of this upgrade or an earlier change. It is true if `/run/reboot-required` or `/run/reboot-needed` exists, if `needs-restarting -r` reports it, or if a newer kernel than the running one is installed. Every refresh updates it, and a change is not drift.",
  }),
};
