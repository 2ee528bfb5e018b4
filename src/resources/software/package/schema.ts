/** @module Declares the settings of `conn3x_package`. */
import {
  allOf,
  bool,
  type DeclaredAttribute,
  entries,
  hostPath,
  isSameSet,
  matching,
  oneOf,
  onRemoveKeepByDefault,
  type Show,
  stepTriggers,
  string,
  stringList,
  stringMap,
} from "../../framework/index.ts";
import { checkPatterns, managerOptions, upgradeAttributes } from "./shared/shared-settings.ts";

/**
 * Validates a package name. It accepts the characters that Debian, RPM, Alpine and Arch allow, and an optional
 * architecture after a colon. Package managers would interpret a trailing `-` as a removal, and an asterisk as a
 * pattern.
 */
function checkPackageName(name: string, show: Show): string | undefined {
  if (/[=<>]/.test(name))
    return `must be a package name without a version${show(`, not "${name}"`)}. Use the version or versions setting instead`;
  if (name.endsWith("-"))
    return `must not end with "-", which apt treats as a request to remove the package${show(`: "${name}"`)}`;
  // Reject names that end in .deb, .rpm or .apk, because the package manager would treat them as local files to install.
  if (/\.(deb|rpm|apk)$/.test(name))
    return `must be a package name rather than a file name${show(`: "${name}"`)}. Use host_source to install a file`;
  return /^[A-Za-z0-9][A-Za-z0-9+._-]*(:[a-z0-9-]+)?$/.test(name)
    ? undefined
    : `must be the exact name of a package${show(`, not "${name}"`)}`;
}

const checkVersion = (version: string, show: Show): string | undefined =>
  /^[A-Za-z0-9.+:~_-]+\*?$/.test(version)
    ? undefined
    : `must be a version such as "1.22.1-9"${show(`, not "${version}"`)}`;

/** Checks whether a version matches the configured version, in which a trailing asterisk matches any suffix. */
export const matchesVersion = (wanted: string, version: string): boolean =>
  wanted.endsWith("*") ? version.startsWith(wanted.slice(0, -1)) : wanted === version;

/**
 * The values of the `state` setting. `broken` cannot be configured. It is reported for an unfinished installation,
 * which therefore always counts as drift.
 */
export type PackageInstallState = "present" | "latest" | "absent" | "purged" | "broken";

const state: DeclaredAttribute<
  PackageInstallState,
  { default: "present"; observed: true; inheritsHostValue: true }
> = oneOf(["present", "latest", "absent", "purged"], {
  default: "present",
  optional: true,
  observed: true,
  inheritsHostValue: true,
  description:
    "The desired state of the packages. `present` (the default) installs them, `latest` also upgrades them to the versions that the plan lists, `absent` removes them, and `purged` also removes their configuration files. With dnf, yum and zypper, `purged` is the same as `absent`.",
});

export type PackageSettings = typeof packageSettings;

export const packageSettings = {
  name: string({
    optional: true,
    identity: true,
    oneOf: "names",
    description:
      "The exact name of the package. With apt, dnf, yum and zypper, you can append a foreign architecture, as in `libc6:i386`. A virtual package counts as installed if any package that provides it is installed. Exactly one of `name`, `names` and `versions` is required.",
    check: checkPackageName,
  }),
  names: stringList({
    optional: true,
    observed: true,
    oneOf: "names",
    inheritsHostValue: true,
    keepsOnHost: "elements",
    description:
      "The names of packages to install or remove in one transaction. The order does not matter, and the list may be empty. Removing a name from the list does not uninstall that package.",
    check: (names, show) => names.map((name) => checkPackageName(name, show)).find(Boolean),
    equivalent: isSameSet,
  }),
  version: string({
    fits: matchesVersion,
    // A pinned version would revert the next security update.
    outsideGeneratedConfig: true,
    optional: true,
    computed: true,
    observed: true,
    description:
      "The version of a single package. Use the package manager's exact version string, or a prefix followed by an asterisk, such as `1.22.*`. If unset, the latest version is installed when the package is missing, and an installed package is not upgraded.",
    check: checkVersion,
  }),
  versions: stringMap({
    optional: true,
    observed: true,
    oneOf: "names",
    inheritsHostValue: true,
    keepsOnHost: (before, after) => ({
      remaining: Object.fromEntries(Object.entries(before).filter(([name]) => name in after)),
      parts: Object.keys(before).filter((name) => !(name in after)),
    }),
    description:
      "A map from package names to versions in the format of `version`. The packages are installed, upgraded or downgraded in one transaction, so they may require exact versions of each other. Removing an entry does not uninstall that package.",
    check: entries(checkPackageName, checkVersion),
  }),
  host_source: string({
    optional: true,
    hostPath: { role: "read", select: (path: string, { state }) => (state === "purged" ? [] : [path]) },
    description:
      "The absolute path of a `.deb` or `.rpm` file on the host that contains the package `name`. The file is installed if the package is missing or has another version, and its dependencies come from the repositories. The file does not need a signature.",
    check: allOf(
      hostPath,
      matching(/^[^\t\n*?[]+\.(deb|rpm)$/, "the path of a .deb or .rpm file, without wildcards"),
    ),
  }),
  matches_source: bool({
    computed: true,
    observed: true,
    follows: ["host_source", "version", "state"],
    description:
      "Whether the installed version is the one in the file `host_source`. It stays `true` if the file is deleted, and is null if the step does not install a file.",
  }),
  triggers: stepTriggers,
  state,
  hold: bool({
    optional: true,
    computed: true,
    observed: true,
    explicitOnly: true,
    description:
      "Whether to hold the package at its current version during system upgrades. dnf and yum require the versionlock plugin, and pacman is not supported. If unset, an existing hold is kept, and the step refuses to change a package that was held outside Conn3x. The value is null if only some of the packages are held.",
  }),
  automatic: bool({
    computed: true,
    observed: true,
    follows: ["state"],
    description:
      "Whether the package is marked as automatically installed, which allows `apt-get autoremove` to remove it once no other package depends on it. It is `false` after an apply, even for a package that was already present.",
  }),
  allow_removal: stringList({
    optional: true,
    hostEffect: false,
    description:
      'The names of other packages that the step may remove, because they depend on a package that is being removed or conflict with one that is being installed. The wildcards `*` and `?` are supported, so `["*"]` allows all packages. Packages that other steps of the circuit remove need not be listed.',
    check: checkPatterns,
  }),
  install_recommends: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether an installation includes the recommended packages. It applies only to apt. Defaults to the host's `APT::Install-Recommends` option.",
  }),
  start_services: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether an installation may start services. Set it to `false` so that a service does not run with its stock configuration, and start it with a `service` step after you have configured it. This also covers the services of dependencies. It applies only to apt. Defaults to `true`.",
  }),
  default_release: string({
    optional: true,
    hostEffect: false,
    description:
      "The release whose versions an installation prefers, such as `bookworm-backports`. It applies only to apt. Defaults to the host's `APT::Default-Release` option.",
    check: (release, show) =>
      /^\w[\w.+*/-]*$/.test(release)
        ? undefined
        : `must be the name of a release, such as "bookworm-backports"${show(`, not "${release}"`)}`,
  }),
  removed_earlier: stringList({
    optional: true,
    internal: { from: "other_steps" },
    hostEffect: false,
    permissionOnly: true,
    description:
      "The names of the packages that are removed by earlier steps in the circuit. The plan fails if this step cannot install its packages without one of them. Conn3x sets this value automatically when it compiles the circuit.",
    // Never show a diff for this attribute, because changing it does not affect the host.
    equivalent: () => true,
  }),
  removed_later: stringList({
    optional: true,
    internal: { from: "other_steps" },
    hostEffect: false,
    permissionOnly: true,
    description:
      "The names of the packages that are removed by later steps in the circuit. This step is allowed to remove them as a side effect. Conn3x sets this value automatically when it compiles the circuit.",
    // Never show a diff for this attribute. It only permits removals, so changing it alone does not affect the host.
    equivalent: () => true,
  }),
  ...managerOptions,
  ...upgradeAttributes,
  on_remove: onRemoveKeepByDefault("the packages are uninstalled"),
};
