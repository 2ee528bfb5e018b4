/** @module Declares the settings of `conn3x_python_environment`. */

import {
  absolutePath,
  bool,
  driftList,
  each,
  hostPath,
  isSameSet,
  matching,
  onRemove,
  rejectUrlCredentials,
  type Show,
  stepTriggers,
  string,
  stringList,
  stringMap,
} from "../../framework/index.ts";
import { asDirectoryOwner, directoryOwnerSetting, programDirectoryRoles } from "../shared/run-as-owner.ts";
import { timeout, toLocalPath } from "../shared/settings.ts";
import { checkRequirement, parseRequirementUrl } from "./requirement.ts";

/** Returns the project name of a requirement (PEP 508), normalised according to PEP 503. */
export const parseProjectName = (requirement: string): string =>
  /^[\w.-]*/
    .exec(requirement)![0]
    .toLowerCase()
    .replace(/[-_.]+/g, "-");

const checkLocation = (url: string, show: Show) =>
  rejectUrlCredentials(url, "store the credentials in the owner's .netrc file instead") ??
  matching(/^(\w+:\/)?\/\S+$/, "a URL or an absolute path")(url, show);

/** Returns the paths on the host among paths and URLs. */
const selectLocalPaths = (locations: string | readonly string[]): readonly string[] =>
  [locations].flat().flatMap((location) => toLocalPath(location) ?? []);

const codeRole = { role: "executed", ...asDirectoryOwner, select: selectLocalPaths } as const;

/** The settings that select the packages to install. */
export const requirementSettings = ["packages", "requirements_file", "triggers"] as const;

/** The settings that make the apply run pip if one of them changes. */
export const installSettings = [...requirementSettings, "python", "system_site_packages", "owner"] as const;

export const environmentSettings = {
  path: {
    ...absolutePath({ fills: true }, programDirectoryRoles(["bin", "lib"])),
    inheritsHostValue: true,
  } as const,
  packages: stringList({
    optional: true,
    description:
      "The packages to install, such as `gunicorn`, `django>=5,<6` or `shop @ file:///srv/shop`. Each element is one PEP 508 requirement, optionally followed by `--hash`. Put any other pip options in `requirements_file`. An installed package that already satisfies its requirement is not upgraded. A package that you remove from the list is uninstalled, unless another package depends on it.",
    check: each(checkRequirement),
    equivalent: isSameSet,
    hostPath: {
      ...codeRole,
      select: (packages: readonly string[]) =>
        selectLocalPaths(packages.flatMap((one) => parseRequirementUrl(one) ?? [])),
    },
  }),
  requirements_file: string({
    optional: true,
    description:
      "The path of a `requirements.txt` file on the host. A change to the content of this file, or of a file that it includes with `-r` or `-c`, is reported as drift. If an earlier step writes the file, add its `revision` to `triggers` to install the new requirements in the same run.",
    check: hostPath,
    hostPath: codeRole,
  }),
  triggers: stepTriggers,
  python: string({
    optional: true,
    default: "python3",
    description:
      "The name or absolute path of the Python interpreter. Switching to a different interpreter rebuilds the environment. Defaults to `python3`.",
    check: matching(/^(\/.+|\w[\w.-]*)$/, "the name or the absolute path of a program"),
    hostPath: codeRole,
  }),
  system_site_packages: bool({
    optional: true,
    default: false,
    description: "Whether the environment can also import the system's site packages. Defaults to `false`.",
  }),
  index_url: string({
    optional: true,
    hostEffect: false,
    description: "The URL of the package index. Defaults to the index in pip's configuration on the host.",
    check: checkLocation,
    hostPath: codeRole,
  }),
  find_links: stringList({
    optional: true,
    hostEffect: false,
    description:
      "URLs or directories on the host in which pip searches for wheels. If set, pip uses a package index only if `index_url` is also set.",
    check: each(checkLocation),
    hostPath: codeRole,
  }),
  owner: directoryOwnerSetting("pip"),
  timeout,
  versions: stringMap({
    computed: true,
    observed: true,
    inheritedIfEqual: installSettings,
    description:
      "The versions of all packages in the environment after the last apply, keyed by normalised package name.",
  }),
  differing: driftList(["path"], "The changes to the environment since the last apply."),
  on_remove: onRemove,
};

export type PythonEnvironmentSettings = typeof environmentSettings;
