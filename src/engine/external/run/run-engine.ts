/** @module Runs the `plan` and `apply` commands of OpenTofu or Terraform. */

import { barrierType, type Configuration, getBarrierName } from "../../../compiler/index.ts";
import { keepObject, providerSchema, removesObject } from "../../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { writeFileSync } from "../../../platform/files/write.ts";
import { getScheduledAction } from "../../../revision/plan-decision.ts";
import type { Json } from "../../../values/json/json-tree.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { isNull } from "../../../values/value.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { VariableInput } from "../../evaluate/variables/input-value.ts";
import type { EventSink } from "../../event.ts";
import { hasSupportedFormatVersion } from "../../json/plan-values.ts";
import { withMaintenanceReasons } from "../../maintenance/hosts-in-maintenance.ts";
import type { ProcedureMaintenanceStore } from "../../maintenance/procedure-maintenance.ts";
import { checkSkippedReplacements, withRequestedRun } from "../../plan/requested-handlers.ts";
import type { Plan, SelectedStepAndHostCounts } from "../../plan.ts";
import type { RunFilterOptions } from "../../select/selection-options.ts";
import { getResourceAddress } from "../../step-address.ts";
import { buildPlan } from "../plan/build-plan.ts";
import { createSubjectResolver, isConn3xType } from "../plan/instance-identities.ts";
import { selectPlanFields } from "../plan/plan-metadata.ts";
import { withoutClaimedWarnings } from "../plan/review-engine-plan.ts";
import type { EngineCommandRunner, StreamedCommandResult } from "../program/engine-command-runner.ts";
import { parseJsonOutput } from "../program/engine-process.ts";
import type { EngineSession, EngineSessionOptions } from "../program/engine-session.ts";
import { stripErrorFormatting } from "../program/stderr-parser.ts";
import type { ProviderSideChannel } from "../provider/provider-side-channel.ts";
import {
  createStoredLoginResolver,
  type InstanceSshSettingsResolver,
} from "../state/instance-ssh-settings.ts";

/** The options for one invocation of the engine's `plan`. */
export interface EnginePlanOptions {
  readonly mode: Plan["mode"];
  readonly refresh: boolean;
  /** The addresses of the instances to replace even if they are up to date. */
  readonly replace: readonly string[];
  /** The addresses to target, or undefined to plan the whole configuration. */
  readonly targets: readonly string[] | undefined;
}

/** The settings that all engine commands in a run share. */
export interface SharedEngineCommandSettings {
  readonly configuration: Configuration;
  /** The path of the state file, or undefined to use the engine's configured backend. */
  readonly statePath: string | undefined;
  /** The time to wait for the state lock, in milliseconds. */
  readonly lockTimeout: number;
  readonly parallelism: number;
}

/**
 * Runs the engine's `plan` and streams its events.
 *
 * @param file the path to write the plan file to
 * @param lock whether to lock the state while planning
 */
export async function runEnginePlan(
  engine: EngineCommandRunner,
  file: string,
  planOptions: EnginePlanOptions,
  settings: SharedEngineCommandSettings,
  events: EventSink,
  lock: "locked" | "unlocked" = "locked",
): Promise<StreamedCommandResult> {
  const { mode, refresh, replace, targets = [] } = planOptions;
  const args = [
    "plan",
    "-input=false",
    "-json",
    `-out=${file}`,
    ...(mode === "destroy" ? ["-destroy"] : mode === "refresh-only" ? ["-refresh-only"] : []),
    ...(refresh ? [] : ["-refresh=false"]),
    ...[...replace, ...(targets.length > 0 && mode === "normal" ? listRootBarriers(settings) : [])].map(
      (address) => `-replace=${address}`,
    ),
    ...targetArguments(engine.program, file, targets),
    ...engine.variableArguments,
    ...(lock === "locked" ? [] : ["-lock=false"]),
    ...commonArguments(settings),
  ];
  const streamed = await engine.stream(args, events);
  return streamed.status === startFailureStatus && targets.length > 0
    ? { ...streamed, diagnostics: [...streamed.diagnostics, tooManyTargetsError(engine.program, targets)] }
    : streamed;
}

/** A barrier has one instance for all hosts, so a targeted run replaces it in case an earlier run has updated it (rule C23). */
const listRootBarriers = ({ configuration }: SharedEngineCommandSettings): readonly string[] =>
  configuration.circuits
    .flatMap((circuit) => getBarrierName(circuit) ?? [])
    .map((name) => `${barrierType}.${name}`);

/** The exit status that is reported when the OpenTofu or Terraform process could not be started. */
const startFailureStatus = 127;

const tooManyTargetsError = (
  { product }: EngineCommandRunner["program"],
  targets: readonly string[],
): Diagnostic =>
  errorDiagnostic(
    "too-many-targets",
    "Too many targets for the command line",
    `${product} accepts targets only on its command line, and ${targets.length} addresses may exceed the operating system's length limit. Use smaller batches, select fewer instances, or use OpenTofu, which reads targets from a file.`,
  );

/**
 * Returns the `-target` arguments for a plan. There may be too many targets for a command line, so OpenTofu receives
 * them in a file. Terraform does not support this.
 * Source: https://opentofu.org/docs/cli/commands/plan/, `-target-file`
 */
function targetArguments(
  { product }: EngineCommandRunner["program"],
  file: string,
  targets: readonly string[],
): readonly string[] {
  if (product !== "OpenTofu" || targets.length === 0) return targets.map((address) => `-target=${address}`);
  const path = `${file}.targets`;
  writeFileSync(path, targets.map((address) => `${address}\n`).join(""), { mode: 0o600 });
  return [`-target-file=${path}`];
}

/** Runs the engine's `apply` on a plan file and streams its events. */
export const runEngineApply = (
  { attached, engine }: Pick<EngineSession, "attached" | "engine">,
  file: string,
  settings: SharedEngineCommandSettings,
  events: EventSink,
): Promise<StreamedCommandResult> => {
  const options = [...listApplyVariables(engine, settings), ...commonArguments(settings)];
  const { product, version } = engine.program;
  // Since 1.12, OpenTofu fails a destroy that leaves objects behind, although the approved plan has shown them.
  if (product === "OpenTofu" && !version.startsWith("1.11.")) options.push("-suppress-forget-errors");
  return attached.whileApplying(file, () =>
    engine.stream(["apply", "-input=false", "-json", ...options, file], events),
  );
};

/**
 * Returns the `-var` arguments for `apply`. Plan files do not store ephemeral values. OpenTofu also compares the plan with
 * `terraform.tfvars` and the environment, and fails unless the arguments that override them are repeated.
 */
const listApplyVariables = (
  engine: EngineCommandRunner,
  settings: SharedEngineCommandSettings,
): readonly string[] =>
  engine.program.product === "OpenTofu" ||
  [...settings.configuration.variables.values()].some(({ ephemeral }) => ephemeral)
    ? engine.variableArguments
    : [];

const commonArguments = ({
  statePath,
  lockTimeout,
  parallelism,
}: SharedEngineCommandSettings): readonly string[] => [
  `-lock-timeout=${lockTimeout}ms`,
  `-parallelism=${parallelism}`,
  ...(statePath === undefined ? [] : [`-state=${statePath}`]),
];

export type PlanJson =
  | { readonly json: Json; readonly problems?: undefined }
  /** On failure, `problems` is empty if the user interrupted the engine. */
  | { readonly json?: undefined; readonly problems: readonly Diagnostic[] };

/** Runs `show -json` on a plan file and parses the fields that are needed for a plan in the given mode. */
export async function readPlanJson(
  engine: EngineCommandRunner,
  file: string,
  mode: Plan["mode"],
): Promise<PlanJson> {
  const { status, stdout, stderr } = await engine.query(["show", "-json", file]);
  if (engine.isStopped()) return { problems: [] };
  const json = status === 0 ? parseJsonOutput(stdout, selectPlanFields(mode)) : undefined;
  if (hasSupportedFormatVersion(json)) return { json };
  const { product, path } = engine.program;
  if (/schema version \d+ for conn3x_/.test(stripErrorFormatting(stderr).replace(/\s+/g, " ")))
    return { problems: [stateUpgradeError(product)] };
  const how = status === 0 ? "did not print a plan in a supported format" : `exited with status ${status}`;
  return {
    problems: [
      errorDiagnostic(
        "engine-show-failed",
        `Failed to read the plan from ${product}`,
        `"${path} show -json" ${how}.\n\n${stripErrorFormatting(stderr)}`.trim(),
      ),
    ],
  };
}

/** An engine upgrades only the targeted instances, and cannot print a plan whose state has others of an older version. */
const stateUpgradeError = (product: string): Diagnostic =>
  errorDiagnostic(
    "state-upgrade-required",
    "State upgrade required",
    `An earlier version of Conn3x has written the state, and ${product} cannot upgrade it in a run for only some hosts or steps, such as a batch of a rollout. Run "conn3x apply -refresh-only" once with the same engine and no selection. That changes nothing on the hosts. Then repeat this command.`,
  );

/** The properties of a plan that the engine's JSON output does not include. */
export interface PlanMetadata {
  readonly mode: Plan["mode"];
  readonly isPartial: boolean;
  readonly coverage?: SelectedStepAndHostCounts | undefined;
  readonly refresh: boolean;
  /** The diagnostics that were reported during planning. */
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * Converts the engine's JSON plan to a Conn3x plan. As a side effect, it passes the provider the SSH settings to use
 * for deletions.
 */
export function convertEnginePlan(
  json: Json,
  metadata: PlanMetadata,
  log: ProviderSideChannel,
  loaded: LoadedConfiguration,
): Plan {
  const plan = buildPlan(json, {
    configured: loaded,
    configuration: loaded.configuration,
    mode: metadata.mode,
    coverage: metadata.coverage,
    schema: providerSchema,
    log,
    subjects: createSubjectResolver(loaded.configuration),
  });
  const changes = plan.changes.map((change) => {
    const origin = loaded.resources.get(getResourceAddress(change))?.resource.origin;
    const decision = withRequestedRun(change.decision, origin, change.after);
    return decision === change.decision ? change : { ...change, decision };
  });
  recordDeletionLogins(plan, log, createStoredLoginResolver(loaded, metadata.mode === "destroy"));
  return {
    ...plan,
    ...(metadata.isPartial ? { isPartial: true } : {}),
    ...(metadata.coverage === undefined ? {} : { coverage: metadata.coverage }),
    changes: withMaintenanceReasons(markKeptObjects(markUnreadInstances(changes, metadata, log), log)),
    diagnostics: [
      ...withoutClaimedWarnings(metadata.diagnostics, plan),
      ...plan.diagnostics,
      ...checkSkippedReplacements(changes),
    ],
  };
}

/**
 * Records the configured SSH settings for each planned deletion. The delete then connects in the same way as the
 * refresh did, instead of using possibly outdated settings from the state.
 */
function recordDeletionLogins(
  { changes }: Plan,
  log: ProviderSideChannel,
  logins: InstanceSshSettingsResolver,
): void {
  for (const change of changes) {
    const { type, key, decision, before } = change;
    const deletesObject = ["delete", "replace"].includes(getScheduledAction(decision));
    if (!deletesObject || !isConn3xType(type) || isNull(before)) continue;
    const prior = unmarkDeep(before).value;
    const configured = logins({ resource: getResourceAddress(change), key }, prior);
    if (configured !== undefined) log.setDeletionLogin(type, prior, configured.login);
  }
}

/**
 * Marks the deletions that only remove a resource from the state and leave the real object on the host. The list of
 * these resources comes from an earlier plan in this run or from the saved plan file.
 */
const markKeptObjects = (changes: Plan["changes"], log: ProviderSideChannel): Plan["changes"] =>
  changes.map((change) => {
    const { type, before, decision } = change;
    if (removesObject(change) === "no" || decision.keeps !== undefined) return change;
    const keeps = log.keepReason(type, unmarkDeep(before).value);
    return keeps === undefined ? change : { ...change, decision: keepObject(change, keeps) };
  });

/**
 * Sets the `unread` flag on each instance that the plan did not check against its host. This happens if:
 *
 * - the refresh was disabled or failed for an existing instance
 * - the host of a new instance was unreachable
 * - a targeted refresh-only plan skipped the instance
 */
function markUnreadInstances(
  changes: Plan["changes"],
  { mode, isPartial, refresh }: PlanMetadata,
  log: ProviderSideChannel,
): Plan["changes"] {
  const isPartialRefresh = isPartial && mode === "refresh-only";
  return changes.map((change) => {
    const { type, before, after, role } = change;
    if (!isConn3xType(type) || role === "handler") return change;
    if (isNull(before))
      return log.wasUnread(type, unmarkDeep(after).value)
        ? { ...change, unread: true, unreached: true }
        : change;
    const stored = unmarkDeep(before).value;
    const unread =
      !refresh || log.wasUnread(type, stored) || (isPartialRefresh && !log.wasRead(type, stored));
    const unreached = refresh && log.wasUnread(type, stored) ? { unreached: true } : {};
    return unread ? { ...change, unread, ...unreached } : change;
  });
}

/** The options for a plan and apply that use OpenTofu or Terraform instead of the embedded engine. */
export interface ExternalRunOptions
  extends EngineSessionOptions,
    SharedEngineCommandSettings,
    RunFilterOptions {
  /**
   * The input variable values, lowest precedence first. Conn3x needs them to evaluate host lists and batch sizes
   * itself.
   */
  readonly inputs: readonly VariableInput[];
  readonly mode: Plan["mode"];
  readonly refresh: boolean;
  /** The addresses of the instances to replace even if they are up to date. */
  readonly replace?: readonly string[];
  /** Whether to record handlers and commands as done on hosts that are already configured (`-adopt`). */
  readonly adopts?: boolean | undefined;
  /** Whether frozen hosts are changed like any other (`-include-frozen`). */
  readonly includesFrozen?: boolean | undefined;
  readonly events: EventSink;
  /** The record of the hosts that procedures have left in maintenance, if there is one. */
  readonly procedureMaintenance?: ProcedureMaintenanceStore | undefined;
}
