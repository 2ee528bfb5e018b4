/**
 * @module Defines `conn3x_custom`, which provides plans and drift detection for any object that a script can read.
 *
 * It avoids these problems of `shell` with `changed_when`, `exec` with `unless`, and `cmd.run`:
 * - A check that fails with an error, such as a missing tool, counts as "not done" and triggers the change.
 * - A script that succeeds but has no effect reports "changed" on every run.
 * - A dry run shows no diff.
 * - Reordered JSON keys or a timestamp in the JSON count as a change.
 *
 * Reported in saltstack/salt#15350.
 */

import {
  type ApplyRequest,
  defineStep,
  errorAt,
  knownEntries,
  knownSettings,
  nameImport,
  type Operation,
  type PartialValues,
  type Planned,
  type Problems,
  type ReadResult,
  reportReadFailure,
  requireAccounts,
  type Stored,
  type ValidateRequest,
  warnOfUnexpandedVariables,
} from "../../framework/index.ts";
import { buildInvocation } from "../command/invocation.ts";
import { type CommandRunSettings, runCommand } from "../command/operation.ts";
import { createResultMasker } from "../command/secrets.ts";
import { listCertbotRenewals } from "./certbot-renewals.ts";
import { checkComparison, createComparison } from "./comparison.ts";
import { defineScriptQuery, formatReadOutput, type ReadScriptResult, toReadFailure } from "./read-scripts.ts";
import { type CustomResourceSettings, customSettings, scriptSettingNames } from "./schema.ts";

/** The output of the `read` script in its original and canonical forms, or null if the object does not exist. */
type ReadScriptFacts = { readonly printed: string; readonly canonical: string } | null;

const readSettings = [
  "name",
  "read",
  "compare",
  "ignore",
  "sensitive",
  "secret_intact",
  ...scriptSettingNames,
] as const;

type CustomResourceQueryKey = Pick<Stored<CustomResourceSettings>, (typeof readSettings)[number]>;

export const customKind = defineStep({
  name: "custom",
  description:
    "Manages an object with your own scripts, including plans and drift detection. The scripts run with `/bin/sh` and receive the object's name in `$CONN3X_NAME`. Scripts that make changes also receive the desired state in `$CONN3X_WANT` and the current state in `$CONN3X_PRESENT`. Each of these two variables is limited to 100 kB. See the [worked examples](../../guides/extending.md#write-a-custom-step). To import an object, use its name as the ID. Conn3x does not read an imported object until the next apply.",
  example: `step "default_target" {
  custom {
    name   = "default target"
    read   = "systemctl get-default"
    want   = "multi-user.target"
    update = "systemctl set-default $CONN3X_WANT"
  }
}`,
  settings: customSettings,
  validate: (request) => [
    ...(validateScripts(request) ?? []),
    ...warnOfUnexpandedVariables(request.config.environment),
  ],
  occupies: {
    id: { from: ["name"], format: ({ settings }) => settings.name },
    claims: ({ settings }) => requireAccounts(settings, "user", "user"),
    renewals: ({ settings }) => listCertbotRenewals(settings.name),
  },
  read: {
    query: defineScriptQuery<ReadScriptFacts, CustomResourceQueryKey, Planned<CustomResourceSettings>>({
      subject: (settings) => knownSettings(settings, readSettings),
      // An imported resource does not have a `read` script yet, so run the no-op `:` and treat it as existing until the
      // first apply.
      script: (subject) => buildInvocation(toCommand(subject), subject.read ?? ":"),
      interpret: interpretReadResult,
    }),
    exists: ({ facts }) => facts !== null,
    values: ({ facts, settings }) => observe(facts, settings),
    secret: ({ facts }) => ({ fingerprint: facts?.canonical }),
    onFailure: reportReadFailure("object"),
  },
  plan: {
    // The read for this check lets the plan of an update report a failed read or a refusal.
    check: () => [],
  },
  apply: createOrUpdate,
  delete: ({ prior, facts }) =>
    facts === null || prior.delete === null ? [] : [runScript(prior, "delete", "", facts.printed)],
  import: nameImport,
  display: {
    removal: ({ settings }) =>
      settings.delete === null ? "stays on the host because it has no delete script" : undefined,
  },
  execution: {
    explainMismatch: ({ settings, after, hidesValues }) => explainMismatch(settings, after, hidesValues),
  },
});

function validateScripts({ config }: ValidateRequest<CustomResourceSettings>): Problems {
  if (config.create === null && config.update === null)
    return [
      errorAt(
        "create",
        "missing-argument",
        "Missing script",
        'Set "create", "update" or both. Conn3x needs one of these scripts to bring the object into the desired state.',
      ),
    ];
  if (config.on_remove === "delete" && config.delete === null)
    return [
      errorAt(
        "on_remove",
        "missing-argument",
        "Missing script",
        'on_remove = "delete" requires a script that deletes the object. Add a "delete" script, or remove "on_remove".',
      ),
    ];
  if (typeof config.secret_want === "string" && config.compare === "json_subset") {
    const detail =
      'A subset comparison cannot be used with secret_want, because the secret is not stored and a refresh cannot determine which keys to compare. Set compare = "json", and add the keys that should not be compared to "ignore".';
    return [errorAt("compare", "partial-secret-comparison", "Unsupported comparison for a secret", detail)];
  }
  return checkComparison(config, config.secret_want === null ? "want" : "secret_want");
}

/**
 * The maximum size in bytes of `$CONN3X_WANT` and `$CONN3X_PRESENT`. On Linux, execve(2) fails if an environment
 * variable exceeds 128 KiB.
 */
const maxVariableBytes = 100_000;

/**
 * Returns the command settings for running a read, create, update or delete script of a `conn3x_custom` step.
 *
 * @param states additional environment variables. Values larger than {@link maxVariableBytes} are omitted.
 */
function toCommand(
  subject: CustomResourceQueryKey,
  states: Readonly<Record<string, string>> = {},
): CommandRunSettings {
  const { name, environment, secret_environment, cwd, user, timeout, sensitive, secret_intact } = subject;
  const variables = Object.entries(states).filter(([, text]) => Buffer.byteLength(text) <= maxVariableBytes);
  return {
    secret_environment,
    cwd,
    user,
    timeout,
    sensitive: sensitive === true || secret_intact !== null,
    environment: Object.fromEntries([...knownEntries(environment), ["CONN3X_NAME", name], ...variables]),
  };
}

function interpretReadResult(
  result: ReadScriptResult,
  settings: CustomResourceQueryKey,
): ReadResult<ReadScriptFacts> {
  const { status, stdout: printed } = result;
  if (status === 1) return { state: "present", facts: null };
  if (status !== 0) return toReadFailure("the read script", result, toCommand(settings));
  if (printed.includes("\0"))
    return {
      state: "unreadable",
      why: "could not be read: the read script printed binary data. Pipe its output through base64",
    };
  return { state: "present", facts: { printed, canonical: createComparison(settings).canonical(printed) } };
}

function observe(
  facts: ReadScriptFacts,
  settings: Stored<CustomResourceSettings>,
): PartialValues<CustomResourceSettings> {
  const wanted = settings.want ?? settings.secret_want;
  if (facts === null || wanted === null) return {};
  const observedState = createComparison(settings).observed(wanted, facts.printed);
  if (settings.want === null) return { secret_intact: observedState === wanted };
  return observedState === wanted ? {} : { want: createResultMasker(settings)(observedState) };
}

function createOrUpdate({
  desired,
  facts,
}: ApplyRequest<CustomResourceSettings, ReadScriptFacts>): readonly Operation[] {
  const wanted = desired.want ?? desired.secret_want;
  if (facts === null)
    return [runScript(desired, desired.create === null ? "update" : "create", wanted ?? "", "")];
  const { observed, written } = createComparison(desired);
  if (wanted === null || observed(wanted, facts.printed) === wanted) return [];
  return [
    runScript(
      desired,
      desired.update === null ? "create" : "update",
      written(wanted, facts.printed),
      facts.printed,
    ),
  ];
}

function runScript(
  settings: Stored<CustomResourceSettings>,
  action: "create" | "update" | "delete",
  wanted: string,
  present: string,
): Operation {
  const text = { run: settings[action] };
  const states = { CONN3X_WANT: wanted, CONN3X_PRESENT: present.replace(/\n$/, "") };
  return {
    ...runCommand({ ...toCommand(settings, states), ...text }),
    // The logged script omits the desired and current states, because logs must not contain data from the host.
    written: runCommand({ ...toCommand(settings), ...text }).written,
    stdin: Buffer.from(action === "delete" ? present : wanted),
    purpose: `run the ${action} script`,
    subject: `the ${action} script`,
  };
}

function explainMismatch(
  settings: Stored<CustomResourceSettings>,
  after: ReadResult<ReadScriptFacts>,
  hidesValues: boolean,
): string {
  const rule =
    "After the create or update script has run, the read script must exit with status 0 and print the desired state.";
  const wanted = settings.want ?? settings.secret_want;
  if (after.state !== "present" || after.facts === null || wanted === null) return rule;
  const printed = createComparison(settings).observed(wanted, after.facts.printed);
  if (printed.trim() === "") return `${rule} It printed nothing.`;
  const secrets = hidesValues ? { sensitive: true } : toCommand(settings);
  return `${rule} It printed:\n${formatReadOutput(printed, secrets)}`;
}
