/**
 * @module Defines `conn3x_ansible`, which runs an existing Ansible playbook or role from the controller.
 *
 * It avoids these problems of similar tools:
 * - A secret variable appears in the arguments of `ansible-playbook` or in a temporary file.
 * - A value that comes from a host is evaluated as a template on the controller.
 * - An edit of the project's files does not run it again, or every apply does.
 * - Host key checking is switched off.
 */

import {
  type AnsibleOutcome,
  type AnsibleRequest,
  type ApplyRequest,
  type CheckRequest,
  combinedInputs,
  type Diagnostic,
  defineStep,
  definiteValue,
  describeAnsibleFailure,
  errorAt,
  excerpt,
  type FactQuery,
  hasUnknown,
  isPlainObject,
  isPlanRead,
  knownStrings,
  type LocalFile,
  type ModifyRequest,
  type Operation,
  type Planned,
  parseAnsibleResult,
  persistentErrorAt,
  raw,
  runsWhenChanged,
  type ValidateRequest,
  warningAt,
} from "../../framework/index.ts";
import { type AnsibleSettings, ansibleSettings } from "./schema.ts";

/** The result of check mode, if it has run. */
interface AnsibleFacts {
  readonly checked?: AnsibleOutcome;
}

/** The step has nothing on the host that a script could read. The query only shows that the host is reachable. */
const emptyQuery: FactQuery<AnsibleFacts, null, Planned<AnsibleSettings>> = {
  subject: () => null,
  buildScript: () => raw(""),
  parse: (_, subjects) => subjects.map(() => ({ state: "present", facts: {} })),
};

const condition = runsWhenChanged(ansibleSettings, []);

export const ansibleKind = defineStep({
  name: "ansible",
  description:
    "Runs an existing Ansible playbook or role with your own `ansible-playbook` and the login of the step. It runs once, and again whenever its files, its variables or `triggers` change, or its last run did not succeed. This kind is a [preview](../../compatibility.md#previews), and has [limits](../ansible.md#limits-of-the-step): it removes and restores nothing, detects no conflicts, and has no lockout protection.",
  example: `step "site" {
  ansible {
    playbook  = "../ansible/site.yml"
    inventory = "../ansible/hosts"
  }
}`,
  settings: ansibleSettings,
  validate: checkSettings,
  inImage: "refuse",
  occupies: {
    id: { from: ["playbook", "role"], format: ({ settings }) => String(settings.playbook ?? settings.role) },
  },
  read: {
    query: emptyQuery,
    followUp: {
      buildProbe({ settings, purpose }) {
        const isPreview = isPlanRead(purpose);
        if (settings.check !== true || !(isPreview || purpose === "refresh")) return undefined;
        if (condition.decisive.some((name) => name !== "triggers" && hasUnknown(settings[name])))
          return undefined;
        return { type: "ansible", request: toRequest(settings, true), isPreview };
      },
      parse: ({ response }) => ({ checked: parseAnsibleResult(response) }),
    },
    exists: () => "empty",
    values: ({ facts: { checked } }) => ({
      pending_tasks: checked?.failure ? [] : [...(checked?.changed ?? [])],
    }),
    warnings: ({ facts }) => warnOfFailedCheck(facts),
    differences: {
      pending_tasks: ({ found }) =>
        knownStrings(found.pending_tasks).map((task) => ({
          text: `The task ${excerpt(task)} would change the host.`,
          // Check mode cannot tell an edit of the project from a change on the host.
          cause: "differs from Ansible's tasks",
        })),
    },
  },
  plan: {
    modify: planRun,
    check: checkLogin,
    sideEffects({ facts, prior, planned, localFiles }) {
      const runs = isPlannedToRun(planned);
      const tasks = previewTasks(facts, knownStrings(prior?.pending_tasks), runs);
      return { text: [...describeChangedFiles(localFiles?.get(combinedInputs)), ...tasks] };
    },
  },
  apply(request): readonly Operation[] {
    const [{ desired }, isNeeded] = [request, hasToRun(request)];
    return isNeeded || isPlannedToRun(desired)
      ? [{ do: "ansible", sha256: String(desired.sha256), request: toRequest(desired, false), isNeeded }]
      : [];
  },
  display: { title: ({ settings }) => String(settings.playbook ?? settings.role) },
  execution: {
    sharedRun: ({ playbook, host_name, independent_hosts }) =>
      playbook === null || independent_hosts === true ? undefined : { run: playbook, host: host_name },
    storedInputs: (prior) => ({
      sha256: prior.sha256,
      fingerprints: prior.file_hashes,
      others: knownStrings(prior.other_inputs),
      othersHash: prior.other_inputs_hash,
    }),
    result({ responses: [response], prior, changing }) {
      const { changed = [], otherInputs, otherInputsHash } = response ? parseAnsibleResult(response) : {};
      return {
        attributes: {
          other_inputs: [...(otherInputs ?? knownStrings(prior?.other_inputs))],
          other_inputs_hash: otherInputsHash ?? prior?.other_inputs_hash ?? "",
        },
        // The run that failed may have made the changes, and has not notified the handlers (rule C5).
        changed: changing?.isUnfinished === true || changed.length > 0,
      };
    },
  },
});

const toRequest = (settings: Planned<AnsibleSettings>, isCheck: boolean): AnsibleRequest => ({
  playbook: definiteValue(settings.playbook) ?? null,
  role: definiteValue(settings.role) ?? null,
  directory: definiteValue(settings.directory) ?? null,
  inventory: definiteValue(settings.inventory) ?? null,
  host: definiteValue(settings.host_name) ?? null,
  groups: knownStrings(settings.host_groups),
  hostVars: isPlainObject(settings.host_vars) ? settings.host_vars : {},
  vars: isPlainObject(settings.vars) ? settings.vars : {},
  secretVars: Object.fromEntries(
    Object.entries(settings.secret_vars ?? {}).filter(([, value]) => typeof value === "string"),
  ),
  tags: knownStrings(settings.tags),
  skippedTags: knownStrings(settings.skip_tags),
  factHosts: definiteValue(settings.gather_facts_from) ?? null,
  forcesHandlers: settings.force_handlers === true,
  isIndependent: settings.playbook === null || settings.independent_hosts === true,
  isCheck,
});

/** Plans the hashes of the files, and the repair of the tasks that the refresh has found. */
function planRun({ diff, localFiles }: ModifyRequest<AnsibleSettings>): void {
  const files = localFiles.get(combinedInputs);
  diff.setNew("pending_tasks", []);
  if (files?.state === "unreadable") {
    const setting = diff.get("playbook") === null ? "role" : "playbook";
    diff.veto(setting, "ansible-load-failed", "Failed to load the Ansible project", files.why);
    return;
  }
  if (files === undefined) diff.setNewComputed("sha256");
  else diff.setNew("sha256", files.sha256);
  const runs =
    diff.isUnfinished ||
    diff.hasChange("sha256") ||
    knownStrings(diff.prior("pending_tasks")).length > 0 ||
    files!.project!.changedInputs.length > 0 ||
    condition.decisive.some(
      (name) => diff.isRewritten(name) || (name !== "secret_vars" && diff.hasEffectiveChange(name)),
    );
  for (const name of ["file_hashes", "other_inputs", "other_inputs_hash"] as const)
    if (runs) diff.setNewComputed(name);
    else diff.clear(name);
  if (runs && files) diff.setNew("file_hashes", files.project!.fingerprints);
}

/** Checks whether `planRun` has left the results of a run unknown. An object from an earlier release has no hashes. */
const isPlannedToRun = ({ file_hashes, other_inputs }: Planned<AnsibleSettings>): boolean =>
  file_hashes !== null && !Array.isArray(other_inputs);

function describeChangedFiles(files: LocalFile | undefined): readonly string[] {
  const { changedFiles = [], changedInputs = [] } = (files?.state === "file" && files.project) || {};
  const others = `reads ${changedInputs.length > 1 ? "a changed input among" : "the changed input"} ${changedInputs.join(", ")}`;
  return [
    ...changedFiles.map((name) => `reads the changed file ${name}`),
    ...(changedInputs.length > 0 ? [others] : []),
  ];
}

function checkSettings({ config }: ValidateRequest<AnsibleSettings>): readonly Diagnostic[] {
  if (config.playbook === null && config.role === null)
    return [
      errorAt("playbook", "missing-setting", 'Missing setting "playbook"', 'Set "playbook" or "role".'),
    ];
  const name = (["host_groups", "host_vars"] as const).find((one) => config[one] !== null);
  const detail = `A playbook reads the groups and variables of its host from the inventory. Remove ${name}, or use vars.`;
  return name && config.role === null
    ? [errorAt(name, "conflicting-settings", "Conflicting settings", detail)]
    : [];
}

function hasToRun(request: ApplyRequest<AnsibleSettings, AnsibleFacts>): boolean {
  const { desired, prior } = request;
  return (
    condition.hasToRun(request) ||
    desired.sha256 !== prior?.sha256 ||
    knownStrings(prior?.pending_tasks).length > knownStrings(desired.pending_tasks).length
  );
}

function checkLogin({
  context,
  planned,
}: CheckRequest<AnsibleSettings, AnsibleFacts>): readonly Diagnostic[] {
  const detail =
    "Ansible connects to the host itself, and cannot use exec_command. Give this step an ssh block with an address.";
  return context?.usesExecCommand
    ? [
        persistentErrorAt(
          planned.role === null ? "playbook" : "role",
          "ansible-login-unsupported",
          "Unsupported login for Ansible",
          detail,
        ),
      ]
    : [];
}

function warnOfFailedCheck({ checked }: AnsibleFacts): readonly Diagnostic[] {
  if (checked?.failure === undefined) return [];
  // A task's message may quote a sensitive variable, whose stored value is no longer known to be sensitive.
  const { task, message } = checked.failure;
  const failure = {
    ...checked.failure,
    message: task === undefined ? message : "To see its message, run ansible-playbook --check.",
  };
  const detail = `${describeAnsibleFailure(failure)}\nIf the task does not support check mode, remove check = true.`;
  return [warningAt("check", "ansible-check-failed", "Failed to check for drift with Ansible", detail)];
}

/**
 * Lists the tasks that check mode has found. Most roles fail in check mode until they have run once.
 *
 * @param listed the tasks that the plan already shows as drift
 * @param runs false if the plan only turns `check` on
 */
function previewTasks(
  { checked }: AnsibleFacts,
  listed: readonly string[],
  runs: boolean,
): readonly string[] {
  const { changed = [], failure } = checked ?? {};
  const tasks = changed
    .filter((task) => !listed.includes(task))
    .map((task) =>
      runs ? `runs the task ${excerpt(task)}` : `leaves the task ${excerpt(task)} to the next apply`,
    );
  if (failure === undefined) return tasks;
  return [
    ...tasks,
    `preview incomplete: check mode failed${failure.task ? ` at ${excerpt(failure.task)}` : ""}`,
  ];
}
