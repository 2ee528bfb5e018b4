/**
 * @module Defines `conn3x_ansible`, which runs an existing Ansible role from the controller.
 *
 * It avoids these problems of similar tools:
 * - A secret variable appears in the arguments of `ansible-playbook` or in a temporary file.
 * - A value that comes from a host is evaluated as a template on the controller.
 * - An edit of the role's files does not run it again, or every apply does.
 * - Host key checking is switched off.
 */

import {
  type ApplyRequest,
  type CheckRequest,
  computeSha256,
  type Diagnostic,
  defineStep,
  definiteValue,
  describeRoleFailure,
  excerpt,
  type FactQuery,
  hasUnknown,
  isPlainObject,
  isPlanRead,
  knownStrings,
  type ModifyRequest,
  type Operation,
  type Planned,
  parseRoleResult,
  persistentErrorAt,
  type RoleRequest,
  type RoleResult,
  raw,
  runsWhenChanged,
  warningAt,
} from "../../framework/index.ts";
import { type AnsibleSettings, ansibleSettings } from "./schema.ts";

/** The result of the role's check mode, if it has run. */
interface RoleFacts {
  readonly checked?: RoleResult;
}

/** A role has nothing on the host that a script could read. The query only shows that the host is reachable. */
const emptyQuery: FactQuery<RoleFacts, null, Planned<AnsibleSettings>> = {
  subject: () => null,
  buildScript: () => raw(""),
  parse: (_, subjects) => subjects.map(() => ({ state: "present", facts: {} })),
};

const condition = runsWhenChanged(ansibleSettings, []);

export const ansibleKind = defineStep({
  name: "ansible",
  description:
    "Runs an existing Ansible role with your own `ansible-playbook` and the login of the step. The role runs once, and again whenever its files, its variables or `triggers` change, or its last run did not succeed. After the first successful run, handlers are notified only if a task reports a change. This kind is a [preview](../../compatibility.md#previews), and has [limits](../ansible-roles.md): it removes and restores nothing, detects no conflicts, has no lockout protection, and runs for one host at a time.",
  example: `step "monitoring" {
  ansible {
    role = "./roles/monitoring"
    vars = { port = 9100 }
  }
}`,
  settings: ansibleSettings,
  inImage: "refuse",
  occupies: {
    id: { from: ["role"], format: ({ settings: { role } }) => String(role) },
    // Two roles on one host would compete for its package manager and its files.
    lock: () => "ansible",
  },
  read: {
    query: emptyQuery,
    followUp: {
      buildProbe({ settings, purpose }) {
        const isPreview = isPlanRead(purpose);
        if (settings.check !== true || !(isPreview || purpose === "refresh")) return undefined;
        if (condition.decisive.some((name) => name !== "triggers" && hasUnknown(settings[name])))
          return undefined;
        return { type: "role", request: toRequest(settings, true), isPreview };
      },
      parse: ({ response }) => ({ checked: parseRoleResult(response) }),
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
        })),
    },
  },
  plan: {
    modify: planRun,
    check: checkLogin,
    sideEffects: ({ facts, prior }) => ({
      text: previewTasks(facts, knownStrings(prior?.pending_tasks)),
    }),
  },
  apply: (request): readonly Operation[] =>
    hasToRun(request) ? [{ do: "role", request: toRequest(request.desired, false) }] : [],
  display: { title: ({ settings }) => String(settings.role) },
  execution: {
    result: ({ responses: [response], changing }) => ({
      attributes: {},
      // The run that failed may have made the changes, and has not notified the handlers (rule C5).
      changed:
        changing?.isUnfinished === true ||
        (response !== undefined && parseRoleResult(response).changed.length > 0),
    }),
  },
});

const toRequest = (settings: Planned<AnsibleSettings>, isCheck: boolean): RoleRequest => ({
  role: String(settings.role),
  inventory: definiteValue(settings.inventory) ?? null,
  host: definiteValue(settings.host_name) ?? null,
  groups: knownStrings(settings.host_groups),
  hostVars: isPlainObject(settings.host_vars) ? settings.host_vars : {},
  vars: isPlainObject(settings.vars) ? settings.vars : {},
  secretVars: Object.fromEntries(
    Object.entries(settings.secret_vars ?? {}).filter(([, value]) => typeof value === "string"),
  ),
  forcesHandlers: settings.force_handlers === true,
  isCheck,
});

/** Plans the repair of the tasks that the refresh has found. */
function planRun(request: ModifyRequest<AnsibleSettings>): void {
  planHash(request);
  request.diff.setNew("pending_tasks", []);
}

function planHash({ diff, localFiles }: ModifyRequest<AnsibleSettings>): void {
  const settings = (["role", "inventory"] as const).filter((name) => diff.get(name) !== null);
  if (!settings.every((name) => diff.isKnown(name))) {
    diff.setNewComputed("sha256");
    return;
  }
  const hashes = settings.map((name) => {
    const files = localFiles.get(String(diff.get(name)))!;
    if (files.state === "file") return files.sha256;
    diff.veto(name, "ansible-load-failed", "Failed to load the Ansible role or inventory", files.why);
    return "";
  });
  diff.setNew("sha256", computeSha256(Buffer.from(hashes.join())));
}

function hasToRun(request: ApplyRequest<AnsibleSettings, RoleFacts>): boolean {
  const { desired, prior } = request;
  return (
    condition.hasToRun(request) ||
    desired.sha256 !== prior?.sha256 ||
    knownStrings(prior?.pending_tasks).length > knownStrings(desired.pending_tasks).length
  );
}

function checkLogin({ context }: CheckRequest<AnsibleSettings, RoleFacts>): readonly Diagnostic[] {
  const detail =
    "Ansible connects to the host itself, and cannot use exec_command. Give this step an ssh block with an address.";
  return context?.usesExecCommand
    ? [persistentErrorAt("role", "ansible-login-unsupported", "Unsupported login for Ansible", detail)]
    : [];
}

function warnOfFailedCheck({ checked }: RoleFacts): readonly Diagnostic[] {
  if (checked?.failure === undefined) return [];
  // A task's message may quote a sensitive variable, whose stored value is no longer known to be sensitive.
  const { task, message } = checked.failure;
  const failure = {
    ...checked.failure,
    message: task === undefined ? message : "To see its message, run the role with ansible-playbook --check.",
  };
  const detail = `${describeRoleFailure(failure)}\nIf the role does not support check mode, remove check = true.`;
  return [warningAt("check", "ansible-check-failed", "Failed to check the role for drift", detail)];
}

/**
 * Lists the tasks of a role that has to run anyway. Most roles fail in check mode until they have run once.
 *
 * @param listed the tasks that the plan already shows as drift
 */
function previewTasks({ checked }: RoleFacts, listed: readonly string[]): readonly string[] {
  const { changed = [], failure } = checked ?? {};
  const tasks = changed
    .filter((task) => !listed.includes(task))
    .map((task) => `runs the task ${excerpt(task)}`);
  if (failure === undefined) return tasks;
  return [
    ...tasks,
    `preview incomplete: check mode failed${failure.task ? ` at ${excerpt(failure.task)}` : ""}`,
  ];
}
