/**
 * @module Defines `conn3x_command`, which runs a user's command once, and again whenever its settings or triggers
 * change.
 *
 * It avoids these bugs of similar tools:
 * - A background child process makes the run hang (pyinfra-dev/pyinfra#947).
 * - Secrets appear in the process list or in an error message.
 * - The command runs again in every apply.
 * - No error is reported if the command never creates the path in `creates`.
 */

import {
  type ApplyRequest,
  type ApplyResult,
  asOptional,
  claimPath,
  compileRegexp,
  defineStep,
  definiteValue,
  type Operation,
  type ResultRequest,
  requireAccounts,
  runsWhenChanged,
} from "../../framework/index.ts";
import { configuredCommand, runCommand, toResultAttributes, truncateToTail } from "./operation.ts";
import { commandTitle, describeRunConditions } from "./plan-title.ts";
import {
  canRun,
  conditionQuery,
  conditionScripts,
  explainUnmetConditions,
  isDone,
  isSatisfied,
  type RunConditionResults,
} from "./run-conditions.ts";
import { type CommandStepSettings, commandStepSettings } from "./schema.ts";
import { checkCommand, checkStoredOutput } from "./validate-settings.ts";

const condition = runsWhenChanged(commandStepSettings, [
  "stdout",
  "sensitive_stdout",
  "stderr",
  "exit_code",
  "ran",
]);

export const commandKind = defineStep({
  name: "command",
  description:
    "Runs a command once, and again whenever its settings or `triggers` change. With `creates` or `unless`, the command also runs again if the `creates` path is missing or the `unless` check fails. Removing the step does not change the host.",
  example: `step "database" {
  command {
    run     = "createdb app"
    user    = "postgres"
    creates = "/var/lib/postgresql/app.created"
  }
}`,
  settings: commandStepSettings,
  validate: (request) => [...checkCommand(request), ...checkStoredOutput(request)],
  occupies: {
    id: {
      from: ["creates"],
      format: ({ settings: { creates } }) => (creates === null ? "command" : `command for ${creates}`),
    },
    claims: ({ settings }) => [
      ...claimPath(settings.creates, { role: "creates-if-missing", followsLinks: true, setting: "creates" }),
      ...requireAccounts(settings, "user", "user").map(asOptional),
    ],
  },
  read: {
    query: conditionQuery,
    followUp: conditionScripts,
    exists: isSatisfied,
    values: () => ({}),
    onFailure({ settings, failure, phase }) {
      if (phase !== "apply") return [];
      const cause = failure.state === "absent" ? "was not found" : failure.why;
      const detail = `On the host, ${definiteValue(settings.creates) ?? "the command's condition"} ${cause}.`;
      return [{ do: "refuse", code: "command-blocked", summary: "Cannot run the command", detail }];
    },
  },
  plan: {
    modify(request) {
      const { diff } = request;
      const conditions = ["creates", "unless"] as const;
      // Without its run condition, a command whose work is done would otherwise look like one that `only_if` has postponed.
      const isConfirmed =
        diff.prior("only_if") === null && conditions.some((name) => diff.prior(name) !== null);
      if (isConfirmed && diff.prior("ran") === false && conditions.every((name) => diff.get(name) === null))
        diff.setNew("ran", true);
      condition.modifyPlan(request);
    },
    // The user account is optional at plan time, because `creates`, `unless` or `only_if` may skip the command.
  },
  apply: runUnlessSkipped,
  display: { title: commandTitle, condition: describeRunConditions },
  execution: {
    result: recordOutput,
    explainMismatch: ({ after }) =>
      after.state === "present" ? explainUnmetConditions(after.facts) : undefined,
  },
});

function runUnlessSkipped(
  request: ApplyRequest<CommandStepSettings, RunConditionResults>,
): readonly Operation[] {
  const { desired, facts, isSet, prior } = request;
  if (isDone(facts) !== true && canRun(facts))
    return condition.hasToRun(request)
      ? [
          {
            ...runCommand(configuredCommand(desired, isSet)),
            ...(desired.stderr_warning && { warns: desired.stderr_warning }),
          },
        ]
      : [];
  if (desired.store_sensitive_stdout !== true || typeof prior?.sensitive_stdout === "string") return [];
  // A null secret counts as an omitted setting, and no plan would show that it is missing.
  const cause = facts.created ? "creates" : facts.unless === 0 ? "unless" : "only_if";
  const detail = `"${cause}" skips the command, and a new or replaced step has no output of an earlier run, so "sensitive_stdout" would be null. If the command can safely run now, remove "${cause}". Otherwise, remove "store_sensitive_stdout" and read the value with a sensitive query or read_file step.`;
  return [{ do: "refuse", code: "command-blocked", summary: "Cannot run the command", detail }];
}

function recordOutput({
  settings,
  prior,
  responses: [response],
  changing,
}: ResultRequest<CommandStepSettings>): ApplyResult<CommandStepSettings> {
  const storesSecret = settings.store_sensitive_stdout === true;
  if (response === undefined) {
    const { stdout = null, stderr = null, exit_code = null } = prior ?? {};
    // Without `creates` or `unless`, only `ran` shows a later refresh that `only_if` has postponed a run.
    const isPostponed =
      settings.only_if !== null &&
      (settings.creates ?? settings.unless) === null &&
      condition.hasToRun({ desired: settings, prior, changing });
    const ran = prior?.ran === true && !isPostponed;
    const sensitive_stdout = storesSecret ? (prior?.sensitive_stdout ?? null) : null;
    return { attributes: { stdout, sensitive_stdout, stderr, exit_code, ran }, changed: true };
  }
  const { changed_when: pattern } = settings;
  const output = response.stdout.toString("utf8");
  // The discarded part of the output may have matched, and a handler must not be lost.
  const changed = pattern === null || response.truncated === true || compileRegexp(pattern).test(output);
  const sensitive_stdout = storesSecret ? truncateToTail(output) : null;
  return { attributes: { ...toResultAttributes(settings, response), sensitive_stdout }, changed };
}
