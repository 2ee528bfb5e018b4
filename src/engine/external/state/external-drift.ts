/**
 * @module Detects drift with an external engine by comparing the hosts with the last applied state. As with the
 * embedded engine, the state is neither locked nor written.
 */

import { type Provider, type ReadResponse, upgradeState } from "../../../core/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../../diagnostics/diagnostic.ts";
import type { UnmanagedCheckRequest } from "../../../survey/report/host-findings.ts";
import { type InstanceKey, instanceAddress } from "../../../values/address.ts";
import { findSensitivePaths, withoutConcealedMarks } from "../../../values/schema/sensitive-paths.ts";
import type { Value } from "../../../values/value.ts";
import { valueKey } from "../../../values/value-lookup-key.ts";
import { buildDriftPlan } from "../../embedded/detect-drift.ts";
import type { LoadedConfiguration } from "../../evaluate/load-configuration.ts";
import type { InstanceIdentity } from "../../evaluate/resources/instance-identity.ts";
import type { VariableInput } from "../../evaluate/variables/input-value.ts";
import type { SurveySources } from "../../inspect/survey-hosts.ts";
import type { RefreshedInstance } from "../../plan/stored/refresh.ts";
import { narrowPlan, type Plan } from "../../plan.ts";
import type { RunFilterOptions } from "../../select/selection-options.ts";
import { readState } from "../../state/read-state.ts";
import { readSensitivePaths } from "../../state/sensitive-paths.ts";
import type { StateBackend } from "../../state/state-backend.ts";
import { createSubjectResolver, type InstanceIdentityResolver } from "../plan/instance-identities.ts";
import { resolveSelection } from "../plan/resolve-selection.ts";
import { withoutClaimedWarnings } from "../plan/review-engine-plan.ts";
import { lazyKnownConfiguration } from "../plan/static-configuration.ts";
import type { TargetAddresses } from "../plan/targets.ts";
import type { EngineExecutable } from "../program/engine-executable.ts";
import { type EngineSessionOptions, openSession } from "../program/engine-session.ts";
import { compileFiles } from "../program/prepare-working-directory.ts";
import { createProviderLog, type ProviderSideChannel } from "../provider/provider-side-channel.ts";
import { runEnginePlan, type SharedEngineCommandSettings } from "../run/run-engine.ts";
import { findJournal, readStateText } from "./external-state.ts";
import {
  createMoveResolver,
  createReadLoginResolver,
  type RefreshSshResolverFactory,
} from "./instance-ssh-settings.ts";
import { type EngineStateInstance, parseStateInstances } from "./state-instances.ts";

/**
 * The options for drift detection. Filters such as `-limit` restrict it to the matching instances and their
 * dependencies.
 */
export interface ExternalDriftOptions
  extends EngineSessionOptions,
    SharedEngineCommandSettings,
    RunFilterOptions {
  /** The variable values, lowest precedence first. */
  readonly inputs: readonly VariableInput[];
  /** Set if a drift check also surveys its hosts for unmanaged objects. */
  readonly survey?: UnmanagedCheckRequest | undefined;
}

export interface ExternalDriftResult {
  readonly plan: Plan | undefined;
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * Detects drift by running a refresh-only plan with the engine.
 *
 * @returns the diagnostics and a plan whose changes describe the drift. The plan is undefined if there were errors.
 */
export async function detectDriftWithEngine(options: ExternalDriftOptions): Promise<ExternalDriftResult> {
  const { configuration, statePath } = options;
  const { backend, diagnostics: problems } = await findJournal({ configuration, statePath });
  if (backend !== undefined) return { plan: undefined, diagnostics: [leftoverJournalError(backend)] };
  if (hasErrors(problems)) return { plan: undefined, diagnostics: problems };
  const prepare = () => compileFiles(configuration, options.inputs);
  const log = createProviderLog();
  const reads = new Map<string, ReadResponse>();
  const known = lazyKnownConfiguration(configuration, options.inputs);
  const logins: RefreshSshResolverFactory = (stored) =>
    createReadLoginResolver(known().loaded, false)(stored);
  // The engine opens several providers, and only those that read hosts are configured with the logins.
  let reader: SurveySources["provider"] = {};
  const wrapProvider = (provider: Provider): Provider => ({
    ...provider,
    readResource(request) {
      reader = provider;
      return provider.readResource({ ...request, isFinal: true });
    },
  });
  const setup = {
    prepare,
    reads: true,
    logins,
    wrapProvider,
    log: withReadRecording(log, reads),
  };
  const opened = await openSession(options, setup);
  if (opened.session === undefined) return { plan: undefined, diagnostics: opened.problems };
  await using session = opened.session;
  const selection = await resolveSelection(session, known, { ...options, mode: "refresh-only" }, "unlocked");
  if (hasErrors(selection.problems)) return { plan: undefined, diagnostics: selection.problems };
  const targets = selection.targets?.targets;
  const planOptions = { mode: "refresh-only", refresh: true, replace: [], targets } as const;
  const ignored = (): void => undefined;
  const streamed = await runEnginePlan(
    session.engine,
    session.file("plan"),
    planOptions,
    options,
    ignored,
    "unlocked",
  );
  const { diagnostics } = streamed;
  if (streamed.status !== 0) return { plan: undefined, diagnostics };
  const { loaded } = known();
  const { stored, problem } = await readStoredInstances(session.engine.program, options);
  if (problem !== undefined) return { plan: undefined, diagnostics: [...diagnostics, problem] };
  const context = { loaded, subjects: createSubjectResolver(configuration), log, reads };
  const { meant, isMissing } = selectStoredInstances(stored, loaded, selection.targets);
  const plan = await buildDriftPlan(groupRefreshedInstances(meant, context), loaded, isMissing, diagnostics);
  const shown = { ...plan, diagnostics: withoutClaimedWarnings(plan.diagnostics, plan) };
  const result = {
    plan: narrowPlan(shown, selection.targets?.coverage, () => true),
    diagnostics: withoutClaimedWarnings(diagnostics, plan),
  };
  if (options.survey === undefined) return result;
  const { surveyHosts } = await import("../../inspect/survey-hosts.ts");
  const withLogins = { ...context, findLogin: logins(stored) };
  const surveyed = await surveyHosts(result.plan, options.survey, {
    loaded,
    provider: reader,
    selected: groupRefreshedInstances(meant, withLogins),
    stored: groupRefreshedInstances(stored, withLogins),
  });
  const all = [...result.diagnostics, ...surveyed.diagnostics];
  return { plan: hasErrors(all) ? undefined : { ...surveyed.plan, diagnostics: all }, diagnostics: all };
}

/**
 * Wraps the recorder of provider calls so that it also captures the result of each resource read.
 * @param reads receives the responses, keyed by resource type and prior state
 */
function withReadRecording(log: ProviderSideChannel, reads: Map<string, ReadResponse>): ProviderSideChannel {
  return {
    ...log,
    watch(provider): Provider {
      const watched = log.watch(provider);
      return {
        ...watched,
        async readResource(request) {
          const response = await watched.readResource(request);
          reads.set(readKey(request.type, request.current), response);
          return response;
        },
      };
    },
  };
}

const readKey = (type: string, stored: Value): string => `${type} ${valueKey(stored)}`;

type StoredInstancesResult =
  | { readonly stored: readonly EngineStateInstance[]; readonly problem?: undefined }
  | { readonly stored?: undefined; readonly problem: Diagnostic };

/**
 * Reads the resource instances from the state. An unreadable state is reported as an error, because an empty result
 * would look like "no drift".
 */
async function readStoredInstances(
  program: EngineExecutable,
  options: EngineSessionOptions,
): Promise<StoredInstancesResult> {
  const { text, problem: unread } = await readStateText({ ...options, program });
  if (unread !== undefined) return { problem: unread };
  const { problem } = readState(text, options.statePath ?? `Output of ${program.path} state pull`);
  return problem === undefined ? { stored: parseStateInstances(text) } : { problem };
}

/**
 * Filters the instances in the state by options such as `-limit` and `-step`. Also returns a predicate that applies the
 * same filter to instances that are not in the state. Addresses are compared after applying `moved` blocks.
 */
function selectStoredInstances(
  stored: readonly EngineStateInstance[],
  loaded: LoadedConfiguration,
  targets: TargetAddresses | undefined,
) {
  const now = createMoveResolver(stored, loaded);
  const addressOf = (one: EngineStateInstance): string => {
    const { resource, key } = now(one);
    return instanceAddress(resource, key);
  };
  const isChosen = (address: string): boolean => targets?.includes(address) ?? true;
  const addresses = new Set(stored.map(addressOf));
  return {
    meant: stored.filter((one) => isChosen(addressOf(one))),
    isMissing: (_: string, { address }: InstanceIdentity) => !addresses.has(address) && isChosen(address),
  };
}

interface RefreshContext {
  readonly loaded: LoadedConfiguration;
  readonly subjects: InstanceIdentityResolver;
  readonly log: ProviderSideChannel;
  readonly reads: ReadonlyMap<string, ReadResponse>;
  /** Returns the configured login of an instance. By default, instances have none. */
  readonly findLogin?: ReturnType<RefreshSshResolverFactory>;
}

function groupRefreshedInstances(
  instances: readonly EngineStateInstance[],
  context: RefreshContext,
): ReadonlyMap<string, ReadonlyMap<InstanceKey, RefreshedInstance>> {
  const all = new Map<string, Map<InstanceKey, RefreshedInstance>>();
  for (const instance of instances) {
    if (instance.deposed !== undefined) continue;
    const refreshed = buildRefreshedInstance(instance, context);
    if (refreshed === undefined) continue;
    const resource = all.getOrInsertComputed(instance.resource, () => new Map());
    resource.set(instance.key, refreshed);
  }
  return all;
}

function buildRefreshedInstance(
  instance: EngineStateInstance,
  { loaded, subjects, log, reads, findLogin }: RefreshContext,
): RefreshedInstance | undefined {
  const { type: typeName, resource, name, key, ...stored } = instance;
  const type = loaded.types.get(typeName);
  const before = type && upgradeState(typeName, type.schema, stored.schemaVersion, stored.attributes).value;
  if (type === undefined || before === undefined) return undefined;
  const subject = subjects({ address: instanceAddress(resource, key), type: typeName, name, key });
  const read = reads.get(readKey(typeName, before));
  return {
    subject,
    resource,
    key,
    type,
    stored: { tainted: false, ...stored, key, dependencies: [], createBeforeDestroy: false },
    before,
    object: read?.state ?? before,
    ...(read && log.differences(typeName, read.state)),
    contents: read?.contents,
    ...(read?.isRestored && { isRestored: true }),
    private: read?.private ?? stored.private,
    login: findLogin?.(instance, before)?.login,
    marks: [
      ...withoutConcealedMarks(type.schema, readSensitivePaths(stored.sensitivePaths)),
      ...findSensitivePaths(type, before),
    ],
    movedFrom: undefined,
    // Flag the instance as unchecked if its refresh failed or the engine never refreshed it.
    unread: log.wasUnread(typeName, before) || (read === undefined && subject.role !== "handler"),
    ...(log.wasUnread(typeName, before) ? { unreached: true } : {}),
    changed: false,
  };
}

const leftoverJournalError = ({ journal }: StateBackend): Diagnostic =>
  errorDiagnostic(
    "run-in-progress",
    "Another run is in progress or was interrupted",
    `Another run has recorded changes in ${journal.name} that are not in the state yet, and external engines cannot read a journal. Wait for that run to finish. If it was interrupted, run "conn3x plan" with the same -engine option to merge the journal into the state.`,
  );
