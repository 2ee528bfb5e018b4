/** @module Surveys the hosts of a drift check for unmanaged objects. All engines and the workers of a fleet share it. */

import { getEffectiveUser, hostError, hostWarning, isDelegated, type Provider } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import { getDeclaredRoute } from "../../host/login/index.ts";
import { HostError, type ReadOnlySession } from "../../host/ssh/index.ts";
import { getDriftType } from "../../revision/plan-decision.ts";
import { listFindings, surveyHost } from "../../survey/index.ts";
import { createBaselineComparison, getBaselinePath, readBaseline } from "../../survey/report/baseline.ts";
import type { HostFindings, UnmanagedCheckRequest } from "../../survey/report/host-findings.ts";
import type { DeclaredRoute, HostName } from "../../values/host-identifiers.ts";
import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import { createHostLimiter } from "../plan/host-limiter.ts";
import {
  getLastAppliedObject,
  type RefreshedInstance,
  type RefreshedInstances,
} from "../plan/stored/refresh.ts";
import { findForgottenInstances } from "../plan/stored/retained-instances.ts";
import type { Plan } from "../plan.ts";

export interface SurveySources {
  readonly loaded: LoadedConfiguration;
  /** The instances that the check has read. Their hosts are surveyed. */
  readonly selected: RefreshedInstances;
  /** All instances in the state, whether selected or not. The objects that they claim are not reported. */
  readonly stored: RefreshedInstances;
  /** The configured provider, which has the sessions. */
  readonly provider: Pick<Provider, "findSession">;
}

/** The number of machines that are surveyed at once. It is lower than for a refresh, because the responses are larger. */
const maxConcurrentSurveys = 32;

/**
 * Surveys each machine that the check has reached, and compares the findings with the baseline.
 * @returns the findings, and the new warnings and errors. A host whose survey has failed counts as unread.
 */
export async function surveyHosts(
  plan: Plan,
  request: UnmanagedCheckRequest,
  { loaded, selected, stored, provider }: SurveySources,
): Promise<{ readonly plan: Plan; readonly diagnostics: readonly Diagnostic[] }> {
  const path = getBaselinePath(loaded.configuration.directory, request.workspace);
  const { baseline, problem } = await readBaseline(path, request);
  if (baseline === undefined) return { plan, diagnostics: [problem] };
  const compare = createBaselineComparison(baseline);
  const scope = { include: baseline.include, exclude: baseline.exclude };
  const claimants = Map.groupBy(listInstances(stored), getMachine);
  const surveys: HostFindings[] = [];
  const diagnostics: Diagnostic[] = [];
  const failed = new Set<string | undefined>();
  const surveyMachine = async (machine: string, own: readonly RefreshedInstance[]): Promise<void> => {
    const hosts = Map.groupBy(own, ({ subject }) => subject.host!);
    const fail = (diagnostic: Diagnostic) => {
      for (const host of hosts.keys()) diagnostics.push({ ...diagnostic, host });
      for (const host of hosts.keys()) failed.add(host);
    };
    const session = chooseSession(own, provider);
    if (session === undefined) return fail(missingLoginError);
    const instances = (claimants.get(machine) ?? []).map((one) => ({
      type: one.type.name,
      object: getLastAppliedObject(one),
    }));
    try {
      const name = own[0]!.subject.host!;
      const survey = await surveyHost(session, { host: name, scope, instances, readsContent: false });
      const findings = listFindings(survey);
      for (const [host, steps] of hosts) {
        const circuits = [...new Set(steps.map(({ subject }) => subject.circuit!))];
        surveys.push({ host, circuits, findings: compare(host, findings) });
      }
    } catch (error) {
      if (!(error instanceof HostError)) throw error;
      fail(error.hostDown ? hostWarning(error) : hostError(error));
    }
  };
  const reachable = listOwnInstances(loaded, selected);
  diagnostics.push(...warnOfUnappliedHosts(plan, reachable));
  const limiter = createHostLimiter(maxConcurrentSurveys);
  await Promise.all(
    [...Map.groupBy(reachable, getMachine)]
      .filter(([, own]) => wasReached(own))
      .map(([machine, own]) => limiter.run(machine, () => surveyMachine(machine, own))),
  );
  // The history omits the drift of an unread instance, so a failed survey would otherwise hide it.
  const changes = plan.changes.map((change) =>
    failed.has(change.host) && getDriftType(change.decision) === undefined
      ? { ...change, unread: true, unreached: true }
      : change,
  );
  return { plan: { ...plan, changes, surveys }, diagnostics };
}

/** A survey logs in like a stored instance, so it cannot cover a host before its first apply. */
function warnOfUnappliedHosts(
  { changes }: Plan,
  stored: readonly RefreshedInstance[],
): readonly Diagnostic[] {
  const known = new Set(stored.map(({ subject }) => subject.host));
  const hosts = new Set(
    changes.flatMap(({ host, prior }) => (host === undefined || prior || known.has(host) ? [] : host)),
  );
  const detail = `No step has been applied to ${formatNameList([...hosts])} yet. Run "conn3x apply" first, or list the objects of a host with "conn3x scan".`;
  return hosts.size === 0 ? [] : [warningDiagnostic("survey-incomplete", "Incomplete survey", detail)];
}

const listInstances = (instances: RefreshedInstances): readonly RefreshedInstance[] =>
  [...instances.values()].flatMap((resource) => [...resource.values()]);

/** Returns the steps and handlers that log in to their own host, unless that host is being forgotten. */
function listOwnInstances(loaded: LoadedConfiguration, selected: RefreshedInstances) {
  const own = listInstances(selected).filter(
    ({ subject, before }) => subject.host !== undefined && !isDelegated(before),
  );
  const forgotten = findForgottenInstances(loaded, own, ({ subject, before }) => ({
    subject,
    object: before,
    isConfigured: false,
  }));
  return own.filter((one) => !forgotten.has(one));
}

/** Identifies a machine by its address and route, or by its host name if the address comes from the provider block. */
const getMachine = ({ login, before, subject }: RefreshedInstance): DeclaredRoute | HostName =>
  getDeclaredRoute(login ?? getPath(before, at("ssh"))) ?? subject.host ?? "";

/** A handler is never read, so it does not show that its host has responded. */
const wasReached = (own: readonly RefreshedInstance[]): boolean =>
  !own.some(({ unreached }) => unreached) ||
  own.some(({ unread, subject }) => !unread && subject.role !== "handler");

/** Steps can override the `become` settings. Only root can survey a whole host, so its session is preferred. */
function chooseSession(
  own: readonly RefreshedInstance[],
  provider: SurveySources["provider"],
): ReadOnlySession | undefined {
  const sessions = own.flatMap(
    ({ type, before, private: data, login }) =>
      provider.findSession?.({ type: type.name, current: before, private: data, ...(login && { login }) }) ??
      [],
  );
  return sessions.find(({ login }) => getEffectiveUser(login) === "root") ?? sessions[0];
}

const missingLoginError = errorDiagnostic(
  "login-unavailable",
  "Missing connection settings",
  "The host cannot be surveyed, because its login settings are not known. Apply the configuration, or skip the host with -limit.",
);
