/**
 * @module `conn3x_python_environment`: a virtual environment with packages.
 *
 * Faults of Ansible's `pip` and its like that it avoids (test/e2e/software/python.test.ts): "changed" on every run for a range or
 * a name in another spelling; a dropped package stays; an environment whose interpreter is gone counts as fine; root's files
 * in a user's environment, and that user's code run as root.
 *
 * Reported in ansible/ansible#76607.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { script } from "../../../host/shell/script.ts";
import type { ResourceDiff } from "../../../revision/resource-diff.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { changesAny, driftDetails, shortened } from "../../framework/drift-list.ts";
import type { StepKind } from "../../framework/kind.ts";
import { guarded, obstacle } from "../../framework/obstacles.ts";
import { type Operation, reportKept } from "../../framework/operation.ts";
import { inTheWay } from "../../framework/paths/in-the-way.ts";
import { importPath, namedOwners, pathId, resolvedPathId, setting } from "../../framework/paths/settings.ts";
import { entriesOf, stringsOf } from "../../framework/plain-settings.ts";
import { otherOwner, otherOwnerWarning, runAsOwner } from "../shared/as-owner.ts";
import { isEdited, timeoutOf } from "../shared/settings.ts";
import { type EnvironmentFacts, type EnvironmentSubject, environmentFacts } from "./facts.ts";
import { type EnvironmentChange, emptyEnvironment, installEnvironment } from "./install.ts";
import { projectOf, pythonEnvironmentSchema } from "./schema.ts";

const exists = ({ condition }: EnvironmentFacts): boolean =>
  condition === "working" || condition === "broken";

export const pythonEnvironmentKind: StepKind<EnvironmentFacts, EnvironmentSubject> = {
  role: "step",
  name: "python_environment",
  type: "conn3x_python_environment",
  example: `step "venv" {
  python_environment {
    path     = "/opt/shop/venv"
    packages = ["gunicorn==23.0.0", "django>=5,<6"]
  }
}`,
  schema: pythonEnvironmentSchema,
  id: resolvedPathId,
  shown: { details: driftDetails("differing") },
  imported: importPath,
  facts: environmentFacts,
  isOurs: exists,
  observe: (facts, object) => ({
    ...object,
    versions: object.versions ?? Object.fromEntries(facts.versions),
    differing: shortened(differences(facts, object)),
  }),
  plan: planEnvironment,
  needs: namedOwners,
  asFound: ["path"],
  exclusive: pathId.of,
  ...guarded<EnvironmentFacts>({
    noun: "environment",
    obstacles,
    planCheck: (want, { owner }) => otherOwnerWarning(want, owner),
    operate: operateEnvironment,
    remove: removeEnvironment,
  }),
};

const differences = (
  { condition, versions, hasNewerRequirements, owner }: EnvironmentFacts,
  object: PlainObject,
): readonly string[] => [
  ...otherOwner(object, owner),
  ...(condition === "broken" ? ["the interpreter is gone or of another version"] : []),
  ...(hasNewerRequirements ? ["the requirements file has changed"] : []),
  ...entriesOf(object.versions)
    .filter(([name, version]) => versions.get(name) !== version)
    .map(([name, version]) => `${name} is ${versions.get(name) ?? "missing"}, was ${version}`),
];

const requirementSettings = ["packages", "requirements_file", "triggers"];

/** Unknown `versions` are what makes an apply run pip. */
function planEnvironment(diff: ResourceDiff): void {
  const hasDrifted = stringsOf(diff.prior("differing")).length > 0 && !diff.isTheirs("path");
  if (!hasDrifted && !changesAny(diff, [...requirementSettings, "python", "system_site_packages", "owner"]))
    return;
  diff.setNew("differing", []);
  diff.setNewComputed("versions");
}

const pythonOf = (object: PlainObject): string => setting(object, "python") ?? "python3";

function obstacles(
  object: PlainObject,
  { condition, otherInterpreters }: EnvironmentFacts,
): readonly Diagnostic[] {
  if (condition === "occupied")
    return [inTheWay(`${String(object.path)} is neither a virtual environment nor an empty directory`)];
  if (otherInterpreters === undefined || (object.python !== null && typeof object.python !== "string"))
    return [];
  const others = otherInterpreters.length === 0 ? "" : `, but ${otherInterpreters.join(", ")}`;
  return [
    obstacle(
      "python",
      "interpreter-not-found",
      "No such interpreter",
      `The host has no ${pythonOf(object)}${others}. Install it in an earlier step; on Debian the package is python3-venv.`,
    ),
  ];
}

function venvChange(
  want: PlainObject,
  { condition }: EnvironmentFacts,
  prior: PlainObject | undefined,
): EnvironmentChange["venv"] {
  if (condition === "absent") return "create";
  if (condition === "broken") return "rebuild";
  if (prior !== undefined && pythonOf(prior) !== pythonOf(want)) return "switch";
  return isEdited(want, prior, ["system_site_packages"]) ? "configure" : "keep";
}

function operateEnvironment(
  want: PlainObject,
  facts: EnvironmentFacts,
  prior?: PlainObject,
): readonly Operation[] {
  const path = String(want.path);
  if (
    exists(facts) &&
    want.versions !== null &&
    (want.differing === null || differences(facts, want).length === 0)
  )
    return [];
  const venv = venvChange(want, facts, prior);
  const wanted = new Set(["pip", ...stringsOf(want.packages).map(projectOf)]);
  const isRepair =
    venv === "keep" && !facts.hasNewerRequirements && !isEdited(want, prior, requirementSettings);
  const change = {
    venv,
    uninstall: stringsOf(prior?.packages)
      .map(projectOf)
      .filter((name) => !wanted.has(name)),
    constraints: isRepair ? entriesOf(prior?.versions).map(([name, version]) => `${name}==${version}`) : [],
  };
  const install = runAsOwner(want, installEnvironment(want, change));
  return [
    {
      do: "script",
      script: install,
      purpose: `set up the environment ${path}`,
      own: true,
      timeout: timeoutOf(want),
      work: `pip ${path}`,
    },
  ];
}

function removeEnvironment(prior: PlainObject, facts: EnvironmentFacts): readonly Operation[] {
  const path = String(prior.path);
  if (!exists(facts)) return [];
  const remove = script`${runAsOwner({ path }, emptyEnvironment)}
name=\${PWD##*/}
# shellcheck disable=SC2015 # The directory is kept if either command fails.
cd -P .. && rmdir -- "./$name" 2>/dev/null || ${reportKept}`;
  return [
    {
      do: "script",
      script: remove,
      purpose: `remove the environment ${path}`,
      own: true,
      work: `pip ${path}`,
    },
  ];
}
