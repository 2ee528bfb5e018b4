/**
 * @module Runs the engine's `plan` and `apply`.
 */

import type { Configuration } from "../../../compiler/index.ts";
import { keepObject, plansAdoption, providerSchema, removesObject } from "../../../core/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { writeFileSync } from "../../../platform/files/write.ts";
import type { Json } from "../../../values/json/json-tree.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { schemaMarks } from "../../../values/schema/sensitive-parts.ts";
import { isNull, nullValue } from "../../../values/value.ts";
import { holdsSecrets } from "../../apply/acting.ts";
import type { Loaded } from "../../evaluate/load.ts";
import type { VariableInput } from "../../evaluate/variables/input-value.ts";
import type { EventSink } from "../../event.ts";
import { isPlan } from "../../json/plan-values.ts";
import type { Coverage, Plan } from "../../plan.ts";
import type { SelectionNames } from "../../select/names.ts";
import { buildPlan } from "../plan/build-plan.ts";
import { planParts } from "../plan/plan-facts.ts";
import { isOurType, resourceOf, subjectsOf } from "../plan/subjects.ts";
import { plainComplaint } from "../program/complaint.ts";
import { parsedPart } from "../program/engine-process.ts";
import type { ProgramRunner, Streamed } from "../program/program-runner.ts";
import type { SessionOptions } from "../program/session.ts";
import type { ProviderLog } from "../provider/provider-log.ts";
import { type StoredLogins, storedLogins } from "../state/stored-logins.ts";

/** The input of a plan. */
export interface Wanted {
  readonly mode: Plan["mode"];
  readonly refresh: boolean;
  /** Addresses of instances to be replaced whatever they are like. */
  readonly replace: readonly string[];
  /** Addresses; undefined: everything. */
  readonly targets: readonly string[] | undefined;
}

/** What all of the engine's commands in a run share. */
export interface RunSettings {
  readonly configuration: Configuration;
  /** `-var` and `-var-file` as given: the engine finds all other values of variables itself. */
  readonly variables: readonly { readonly name: string; readonly value: string }[];
  /** Undefined: where the engine has it. */
  readonly statePath: string | undefined;
  /** Milliseconds. */
  readonly lockTimeout: number;
  readonly parallelism: number;
}

/**
 * @param file that the plan goes to
 * @param lock whether the state is locked meanwhile
 */
export async function enginePlan(
  engine: ProgramRunner,
  file: string,
  wanted: Wanted,
  settings: RunSettings,
  events: EventSink,
  lock: "locked" | "unlocked" = "locked",
): Promise<Streamed> {
  const { mode, refresh, replace, targets = [] } = wanted;
  const args = [
    "plan",
    "-input=false",
    "-json",
    `-out=${file}`,
    ...(mode === "destroy" ? ["-destroy"] : mode === "refresh-only" ? ["-refresh-only"] : []),
    ...(refresh ? [] : ["-refresh=false"]),
    ...replace.map((address) => `-replace=${address}`),
    ...targetArguments(engine.program, file, targets),
    ...variableArguments(settings),
    ...(lock === "locked" ? [] : ["-lock=false"]),
    ...commonArguments(settings),
  ];
  const streamed = await engine.stream(args, events);
  return streamed.status === notStarted && targets.length > 0
    ? { ...streamed, diagnostics: [...streamed.diagnostics, perhapsTooMany(engine.program, targets)] }
    : streamed;
}

/** Exit status of what the system could not start. */
const notStarted = 127;

const perhapsTooMany = ({ product }: ProgramRunner["program"], targets: readonly string[]): Diagnostic =>
  errorDiagnostic(
    "too-many-targets",
    "Too many targets for the command line",
    `${product} accepts targets only on its command line, and ${targets.length} addresses may exceed the operating system's length limit. Use smaller batches, select fewer instances, or use OpenTofu, which reads targets from a file.`,
  );

/**
 * A batch may have more instances than the system takes arguments.
 * Source: https://opentofu.org/docs/cli/commands/plan/, `-target-file`; Terraform has none
 */
function targetArguments(
  { product }: ProgramRunner["program"],
  file: string,
  targets: readonly string[],
): readonly string[] {
  if (product !== "OpenTofu" || targets.length === 0) return targets.map((address) => `-target=${address}`);
  const path = `${file}.targets`;
  writeFileSync(path, targets.map((address) => `${address}\n`).join(""), { mode: 0o600 });
  return [`-target-file=${path}`];
}

/** `-var` and `-var-file`. */
export const variableArguments = ({ variables }: Pick<RunSettings, "variables">): readonly string[] =>
  variables.map(({ name, value }) => `-${name}=${value}`);

export const engineApply = (
  engine: ProgramRunner,
  file: string,
  settings: RunSettings,
  events: EventSink,
): Promise<Streamed> =>
  engine.stream(
    ["apply", "-input=false", "-json", ...ephemeralAgain(settings), ...commonArguments(settings), file],
    events,
  );

/** No plan has values of ephemeral variables; the others may be given as they are in it. */
const ephemeralAgain = (settings: RunSettings): readonly string[] =>
  [...settings.configuration.variables.values()].some(({ ephemeral }) => ephemeral)
    ? variableArguments(settings)
    : [];

const commonArguments = ({ statePath, lockTimeout, parallelism }: RunSettings): readonly string[] => [
  `-lock-timeout=${lockTimeout}ms`,
  `-parallelism=${parallelism}`,
  ...(statePath === undefined ? [] : [`-state=${statePath}`]),
];

export type PlanJson =
  | { readonly json: Json; readonly problems?: undefined }
  /** Empty when the engine was stopped: who did that knows. */
  | { readonly json?: undefined; readonly problems: readonly Diagnostic[] };

/** What is in a plan file of the engine's, as much as is needed for a plan of ours that was made in the mode. */
export async function planJsonOf(engine: ProgramRunner, file: string, mode: Plan["mode"]): Promise<PlanJson> {
  const { status, stdout, stderr } = await engine.ask(["show", "-json", file]);
  if (engine.isStopped()) return { problems: [] };
  const json = status === 0 ? parsedPart(stdout, planParts(mode)) : undefined;
  if (isPlan(json)) return { json };
  const { product, path } = engine.program;
  const how = status === 0 ? "did not print a plan in a supported format" : `exited with status ${status}`;
  return {
    problems: [
      errorDiagnostic(
        "engine-show-failed",
        `Failed to read the plan from ${product}`,
        `"${path} show -json" ${how}.\n\n${plainComplaint(stderr)}`.trim(),
      ),
    ],
  };
}

export interface PlanFacts {
  readonly mode: Plan["mode"];
  readonly isPartial: boolean;
  readonly coverage?: Coverage | undefined;
  readonly refresh: boolean;
  /** Diagnostics from making it. */
  readonly diagnostics: readonly Diagnostic[];
}

/** The plan as ours, with everything that was reported about it. */
export function planFrom(json: Json, facts: PlanFacts, log: ProviderLog, loaded: Loaded): Plan {
  const plan = buildPlan(json, {
    configured: loaded,
    configuration: loaded.configuration,
    mode: facts.mode,
    schema: providerSchema,
    log,
    subjects: subjectsOf(loaded.configuration),
  });
  holdBackSecrets(plan.changes, log);
  for (const { type, decision, after } of plan.changes)
    if (plansAdoption(decision)) log.adopt(type, unmarkDeep(after).value);
  logInToDelete(plan, log, storedLogins(loaded, facts.mode === "destroy"));
  return {
    ...plan,
    ...(facts.isPartial ? { isPartial: true } : {}),
    ...(facts.coverage === undefined ? {} : { coverage: facts.coverage }),
    changes: withKept(withUnread(plan.changes, facts, log), log),
    diagnostics: [...facts.diagnostics, ...plan.diagnostics],
  };
}

/** What commands and hosts answer may hold what the engine knows to be sensitive. */
function holdBackSecrets(changes: Plan["changes"], log: ProviderLog): void {
  for (const { type, decision, before, after } of changes) {
    const schema = providerSchema.resources.get(type);
    if (schema === undefined || decision.action === "none") continue;
    const [prior, planned] = [unmarkDeep(before), unmarkDeep(after)];
    const known = { sensitive: schemaMarks(schema) };
    if (!holdsSecrets(known, [...prior.paths, ...planned.paths])) continue;
    if (!isNull(before)) log.holdBack(type, prior.value, planned.value);
    // The second half of a replacement is made from nothing.
    if (!isNull(after)) log.holdBack(type, nullValue(planned.value.type), planned.value);
  }
}

/** What is deleted is looked for as it was read: with the login that is configured. */
function logInToDelete({ changes }: Plan, log: ProviderLog, logins: StoredLogins): void {
  for (const change of changes) {
    const { type, key, decision, before } = change;
    const ends = decision.action === "delete" || decision.action === "replace";
    if (!ends || !isOurType(type) || isNull(before)) continue;
    const prior = unmarkDeep(before).value;
    const configured = logins({ resource: resourceOf(change), key }, prior);
    if (configured !== undefined) log.logIn(type, prior, configured.login);
  }
}

/** Says what an earlier plan of the same run, or the one that was saved, found to be kept on its host. */
const withKept = (changes: Plan["changes"], log: ProviderLog): Plan["changes"] =>
  changes.map((change) => {
    const { type, before, decision } = change;
    if (removesObject(change) === "no" || decision.keeps !== undefined) return change;
    const keeps = log.keeps(type, unmarkDeep(before).value);
    return keeps === undefined ? change : { ...change, decision: keepObject(change, keeps) };
  });

/**
 * Says which instances of ours were not read: of what is stored none without a refresh, else those that the provider knows
 * of; of what is to be made those whose host did not answer. A refresh of a part has all that is stored in its plan.
 */
function withUnread(
  changes: Plan["changes"],
  { mode, isPartial, refresh }: PlanFacts,
  log: ProviderLog,
): Plan["changes"] {
  const ofPart = isPartial && mode === "refresh-only";
  return changes.map((change) => {
    const { type, before, after, role } = change;
    if (!isOurType(type) || role === "handler") return change;
    if (isNull(before))
      return log.wasUnread(type, unmarkDeep(after).value)
        ? { ...change, unread: true, unreached: true }
        : change;
    const stored = unmarkDeep(before).value;
    const unread = !refresh || log.wasUnread(type, stored) || (ofPart && !log.wasRead(type, stored));
    const unreached = refresh && log.wasUnread(type, stored) ? { unreached: true } : {};
    return unread ? { ...change, unread, ...unreached } : change;
  });
}

/** The options of a run by an external engine. */
export interface ExternalRunOptions extends SessionOptions, RunSettings, SelectionNames {
  /** Values of variables, for what is evaluated here: how circuits go through their hosts. Lowest precedence first. */
  readonly inputs: readonly VariableInput[];
  readonly mode: Plan["mode"];
  readonly refresh: boolean;
  /** Addresses of instances to be replaced whatever they are like. */
  readonly replace?: readonly string[];
  readonly events: EventSink;
}
