/**
 * @module Settings of `conn3x_python_environment`.
 */

import {
  absolutePath,
  bool,
  driftList,
  each,
  hostPath,
  matching,
  onRemove,
  type Show,
  sameSet,
  stepTriggers,
  string,
  stringList,
  stringMap,
  withoutPassword,
} from "../../framework/index.ts";
import { directoryOwner } from "../shared/as-owner.ts";
import { timeout } from "../shared/settings.ts";
import { checkRequirement } from "./requirement.ts";

/** The project that a requirement (PEP 508) names, normalised (PEP 503). */
export const projectOf = (requirement: string): string =>
  /^[\w.-]*/
    .exec(requirement)![0]
    .toLowerCase()
    .replace(/[-_.]+/g, "-");

const location = (url: string, show: Show) =>
  withoutPassword(url, "put it into the owner's .netrc") ??
  matching(/^(\w+:\/)?\/\S+$/, "a URL or an absolute path")(url, show);

export const environmentSettings = {
  path: {
    ...absolutePath(() => ({ what: "directory", followsLinks: true, fills: true })),
    inheritsHostValue: true,
  } as const,
  packages: stringList({
    optional: true,
    description:
      "Requirements as pip takes them: `gunicorn`, `django>=5,<6`, `shop @ file:///srv/shop`. Each element is one PEP 508 requirement, optionally with `--hash`; other options of pip belong in `requirements_file`. What satisfies one is not upgraded. A package that is dropped from the list is uninstalled, unless another one needs it.",
    check: each(checkRequirement),
    equivalent: sameSet,
  }),
  requirements_file: string({
    optional: true,
    description:
      "Path on the host of a `requirements.txt`. A change of it, or of a file that it includes with `-r` or `-c`, is drift; if an earlier step writes it, put that step's `revision` into `triggers`, so that it is installed in the same run. The file, and the files and directories that it refers to, must be writable only by root and the environment's owner. In a shared directory such as `/tmp`, it must name projects and wheels by absolute paths.",
    check: hostPath,
  }),
  triggers: stepTriggers,
  python: string({
    optional: true,
    default: "python3",
    description:
      "The interpreter, by name or path. With another one the environment is built anew. Default `python3`.",
    check: matching(/^(\/.+|\w[\w.-]*)$/, "the name or the absolute path of a program"),
  }),
  system_site_packages: bool({
    optional: true,
    default: false,
    description: "Whether the system's packages can be imported, too. Default false.",
  }),
  index_url: string({
    optional: true,
    hostEffect: false,
    description: "The package index. Default: as pip is configured on the host.",
    check: location,
  }),
  find_links: stringList({
    optional: true,
    hostEffect: false,
    description:
      "Directories on the host, or URLs, with wheels. Unless `index_url` is set as well, no index is asked.",
    check: each(location),
  }),
  owner: directoryOwner("pip"),
  timeout,
  versions: stringMap({
    computed: true,
    observed: true,
    description: "The versions of all packages after the last apply, by normalised name.",
  }),
  differing: driftList(["path"], "What has changed in the environment since then."),
  on_remove: onRemove,
};

export type EnvironmentSettings = typeof environmentSettings;
