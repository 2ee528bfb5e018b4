/**
 * @module Defines `conn3x_python_environment`, which manages a Python virtual environment and its packages.
 *
 * It avoids these bugs of Ansible's `pip` module and similar tools (ansible/ansible#76607; see
 * test/e2e/software/python.test.ts):
 * - A version range or an alternative spelling of a name is reported as changed on every run.
 * - A package that is removed from the list stays installed.
 * - An environment whose interpreter is missing counts as up to date.
 * - Root creates files in a user's environment, and runs that user's code.
 */

import {
  type ApplyRequest,
  claimPath,
  claimSettings,
  claimUnlistedFiles,
  type DeleteRequest,
  defineStep,
  describeEach,
  errorAt,
  getPathKey,
  hasAnyChange,
  isKeptDirectory,
  knownEntries,
  listRevertedDrift,
  type ModifyRequest,
  needEmptyDirectory,
  type Operation,
  type PreconditionRequest,
  type Problems,
  pathConflictWarning,
  pathImport,
  pathLock,
  realPathId,
  reportKept,
  reportReadFailure,
  requireOwnerAndGroup,
  type Stored,
  script,
  truncateDriftList,
  Unknown,
} from "../../framework/index.ts";
import { describeOwnerMismatch, runAsOwner, warnAboutOwner } from "../shared/run-as-owner.ts";
import { getTimeout, isEdited } from "../shared/settings.ts";
import { environmentFacts, type VirtualenvFacts } from "./facts.ts";
import { emptyEnvironment, installEnvironment, type VirtualenvChange } from "./install.ts";
import { findChangedSources } from "./reinstall.ts";
import {
  environmentSettings,
  installSettings,
  type PythonEnvironmentSettings,
  parseProjectName,
  requirementSettings,
} from "./schema.ts";

const exists = ({ condition }: VirtualenvFacts): boolean => condition === "working" || condition === "broken";

export const pythonEnvironmentKind = defineStep({
  name: "python_environment",
  description:
    "Manages a Python virtual environment and installs packages into it with pip. The step records the installed versions. It reports drift if a package is removed or replaced on the host, or if a system upgrade removes the interpreter. Packages that are added outside Conn3x are ignored. A plan does not run Python and needs no network access. If the environment's owner is root or the login, only trusted users may be able to modify the environment, its interpreter, and any local paths that pip installs from. The plan checks the paths in the settings, and the apply also checks the paths that their files refer to.",
  example: `step "venv" {
  python_environment {
    path     = "/opt/shop/venv"
    packages = ["gunicorn==23.0.0", "django>=5,<6"]
  }
}`,
  settings: environmentSettings,
  occupies: {
    id: realPathId,
    lock: pathLock,
    claims: ({ settings, realNames, isNew }) => [
      ...claimSettings(getPathKey("virtual environment", settings.path, realNames), {
        packages: settings.packages,
        requirements_file: settings.requirements_file,
        python: settings.python,
        system_site_packages: settings.system_site_packages,
        owner: settings.owner ?? undefined,
      }),
      ...claimPath(settings.path, { type: "directory", followsLinks: true }),
      claimUnlistedFiles(settings.path, "virtual environment", "path"),
      ...(isNew ? [needEmptyDirectory(settings.path)] : []),
      ...requireOwnerAndGroup(settings),
    ],
  },
  read: {
    query: environmentFacts,
    exists: ({ facts }) => exists(facts),
    values: ({ facts, settings }) => ({
      versions: settings.versions ?? Object.fromEntries(facts.versions),
      differing: truncateDriftList(listDrift(facts, settings)),
    }),
    differences: {
      versions: () => [{ text: "The installed packages have changed." }],
      differing: ({ found }) =>
        describeEach(
          found.differing,
          (change) => `The environment has changed: ${change}.`,
          "The environment has changed.",
        ),
    },
    onFailure: reportReadFailure("virtual environment"),
  },
  preconditions: checkPathAndInterpreter,
  plan: {
    modify: planEnvironment,
    check: ({ planned, facts, meetsPreconditions }) =>
      meetsPreconditions ? warnAboutOwner(planned, facts.owner) : [],
    sideEffects: ({ facts }) => ({
      text: [],
      keepsVersions: facts.condition === "working" && !facts.hasChangedRequirements,
    }),
  },
  publicSettings: { names: ["index_url", "find_links"], place: "the arguments of pip" },
  apply: applyEnvironment,
  delete: deleteEnvironment,
  import: pathImport,
  display: { details: ({ before, after }) => listRevertedDrift(before.differing, after.differing) },
});

const listDrift = (
  { condition, versions, hasChangedRequirements, owner }: VirtualenvFacts,
  settings: Pick<Stored<PythonEnvironmentSettings>, "owner" | "versions">,
): readonly string[] => [
  ...describeOwnerMismatch(settings.owner, owner),
  ...(condition === "broken" ? ["the interpreter is missing or has a different version"] : []),
  ...(hasChangedRequirements ? ["the requirements file has changed"] : []),
  ...knownEntries(settings.versions)
    .filter(([name, version]) => versions.get(name) !== version)
    .map(([name, version]) =>
      versions.has(name)
        ? `the version of ${name} is ${versions.get(name)} instead of ${version}`
        : `${name} ${version} is no longer installed`,
    ),
];

/** Marks `versions` as "known after apply" if the apply has to run pip. */
function planEnvironment({ diff }: ModifyRequest<PythonEnvironmentSettings>): void {
  const hasDrifted = (diff.prior("differing") ?? []).length > 0 && !diff.isIgnored("path");
  if (!hasDrifted && !hasAnyChange(diff, installSettings)) return;
  diff.setNew("differing", []);
  diff.setNewComputed("versions");
}

function checkPathAndInterpreter({
  planned: { path, python },
  facts: { condition, otherInterpreters },
}: PreconditionRequest<PythonEnvironmentSettings, VirtualenvFacts>): Problems {
  if (condition === "occupied")
    return [pathConflictWarning(`${path} is neither a virtual environment nor an empty directory`)];
  if (otherInterpreters === undefined || python instanceof Unknown) return [];
  const others = otherInterpreters.length === 0 ? "" : ` The host has ${otherInterpreters.join(", ")}.`;
  return [
    errorAt(
      "python",
      "interpreter-not-found",
      "Python interpreter not found",
      `The interpreter ${python} is not installed.${others} Install ${python} in an earlier step, or change the python setting. To use python3 on Debian, install the python3-venv package.`,
    ),
  ];
}

function chooseVenvChange(
  request: ApplyRequest<PythonEnvironmentSettings, VirtualenvFacts>,
): VirtualenvChange["venv"] {
  const {
    desired,
    prior,
    facts: { condition },
  } = request;
  if (condition === "absent") return "create";
  if (condition === "broken") return "rebuild";
  if (prior !== undefined && prior.python !== desired.python) return "switch";
  return isEdited(request, ["system_site_packages"]) ? "configure" : "keep";
}

function applyEnvironment(
  request: ApplyRequest<PythonEnvironmentSettings, VirtualenvFacts>,
): readonly Operation[] {
  const { desired, prior, facts } = request;
  const { path } = desired;
  if (
    exists(facts) &&
    desired.versions !== null &&
    (desired.differing === null || listDrift(facts, desired).length === 0)
  )
    return [];
  const venv = chooseVenvChange(request);
  const wanted = new Set(["pip", ...(desired.packages ?? []).map(parseProjectName)]);
  const isRepair =
    venv === "keep" && !facts.hasChangedRequirements && !isEdited(request, requirementSettings);
  const keepsPackages = venv !== "create" && venv !== "rebuild";
  const isTriggered = isEdited(request, ["triggers"]);
  const change = {
    venv,
    reinstall: keepsPackages
      ? findChangedSources(desired.packages ?? [], prior?.packages ?? [], isTriggered)
      : [],
    reinstallsFileUrls:
      keepsPackages &&
      (isTriggered || facts.hasChangedRequirements || isEdited(request, ["requirements_file"])),
    uninstall: (prior?.packages ?? []).map(parseProjectName).filter((name) => !wanted.has(name)),
    constraints: isRepair
      ? knownEntries(prior?.versions).map(([name, version]) => `${name}==${version}`)
      : [],
  };
  const install = runAsOwner(desired, installEnvironment(desired, change));
  return [
    {
      do: "script",
      script: install,
      purpose: `set up the environment ${path}`,
      dedicatedChannel: true,
      timeout: getTimeout(desired),
      work: `pip ${path}`,
    },
  ];
}

function deleteEnvironment({
  prior: { path, owner, on_remove },
  facts,
  ownership,
}: DeleteRequest<PythonEnvironmentSettings, VirtualenvFacts>): readonly Operation[] {
  if (!exists(facts)) return [];
  const removeDirectory = script`name=\${PWD##*/}
# shellcheck disable=SC2015 # The directory is kept if either command fails.
cd -P .. && rmdir -- "./$name" 2>/dev/null || ${reportKept}`;
  const ownsDirectory = on_remove === "delete" || !isKeptDirectory(ownership, path);
  const hasOwner = describeOwnerMismatch(owner, facts.owner).length === 0;
  const remove = script`${runAsOwner({ path, owner: hasOwner ? owner : null }, emptyEnvironment)}
${ownsDirectory ? removeDirectory : script`c3x_is_empty || ${reportKept}`}`;
  return [
    {
      do: "script",
      script: remove,
      purpose: `remove the environment ${path}`,
      dedicatedChannel: true,
      work: `pip ${path}`,
    },
  ];
}
