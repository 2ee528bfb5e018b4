/**
 * @module Postpones the changes of the hosts in `exclude_hosts` (rule P10). A failure on one host would stop the later
 * steps on all hosts, and a provider cannot decline a change. The apply therefore only stores the change, and the next
 * refresh undoes that, so that the same change is planned again.
 */
import {
  createProvider,
  decodePrivateField,
  describeObject,
  describeStoredHost,
  encodePrivateField,
  findUnmarkedSecret,
  isBeforeAction,
  isDelegated,
  isLiveReadType,
  isPostponed,
  isRunOnceStep,
  markAsPostponed,
  mayHaveFinalRun,
  type PlanRequest,
  type PlanResponse,
  type Provider,
} from "../../src/core/index.ts";
import {
  type Diagnostic,
  errorDiagnostic,
  hasErrors,
  warningDiagnostic,
} from "../../src/diagnostics/diagnostic.ts";
import { getEndpoint, getSshBlock, readExcludedHosts } from "../../src/host/login/index.ts";
import { createOfflineSessionPool } from "../../src/host/ssh/index.ts";
import { noChangeDecision } from "../../src/revision/decide-instance-action.ts";
import { isSkipped } from "../../src/revision/skipped-instances.ts";
import { getFields, getStringAt } from "../../src/values/nested-values.ts";
import { at } from "../../src/values/path.ts";
import { isNull, type Value } from "../../src/values/value.ts";
import { detectDestroy } from "./engine-command.ts";
import { mayChangeHost } from "./plan-check.ts";
import { completePostponedObject, listMissingResults, planPostponedObject } from "./postponed-object.ts";

/** Wraps a provider. The other adapters do not see the postponed changes, because no host will be affected by them. */
export function withExcludedHosts(provider: Provider): Provider {
  let settings: Value | undefined;
  let excluded = readExcludedHosts(undefined);
  /** Plans the postponed changes, so that they have no effect on the plans of the changes that will be applied. */
  let offline = provider;
  /** The refreshed objects that no plan has had as its prior object. The engine hides that of a tainted instance. */
  const unplanned = new Set<string>();

  const isOnExcludedHost = (object: Value): boolean => excluded.hasLogin(getSshBlock(object));

  /** Checks whether an instance acts on behalf of an excluded host, and returns undefined unless it has `run_on`. */
  const servesExcludedHost = ({ config, servedHost }: PlanRequest): boolean | undefined =>
    servedHost !== undefined && isDelegated(config) ? excluded.hasName(servedHost) : undefined;

  function checkPostponement(request: PlanRequest, response: PlanResponse): Diagnostic | undefined {
    const { type, prior, priorPrivate } = request;
    const { planned } = response;
    const isReplacement = isPostponed(priorPrivate) || unplanned.has(getObjectKey(type, planned));
    if (isNull(prior) && isReplacement && mayActOnDeletion(planned)) return deletionError(type, planned);
    const secret = findUnmarkedSecret(provider.schema.resources.get(type)!, request);
    if (secret !== undefined) return unmarkedSecretError(type, planned, secret);
    if (!mayChangeHost(request, response) && !isLiveReadType(type)) return undefined;
    if (servesExcludedHost(request) === false || isRunOnceStep(settings, planned))
      return neededChangeError(type, planned);
    // Only compiled circuits report which of their results are used.
    const isCompiled = !isNull(getFields(settings!)!.get("circuit_hosts")!);
    const [missing] = listMissingResults(request, response, isCompiled ? (request.usedResults ?? []) : ["*"]);
    return missing === undefined ? undefined : missingResultError(type, planned, missing);
  }

  async function planPostponed(request: PlanRequest): Promise<PlanResponse> {
    const { type, prior } = request;
    if (!isNull(prior)) unplanned.delete(getObjectKey(type, prior));
    const fresh = isNull(prior) ? { ...request, priorPrivate: new Uint8Array() } : request;
    const response = await offline.planResource(fresh);
    if (hasErrors(response.diagnostics)) return response;
    const planned = planPostponedObject(request, response);
    const notice = checkPostponement(request, response) ?? postponedWarning(request, planned);
    return {
      planned,
      decision: noChangeDecision,
      requiresReplace: [],
      private: markAsPostponed(provider.schema.resources.get(type)!, prior, fresh.priorPrivate),
      diagnostics: planned === prior ? [] : [notice],
    };
  }

  async function planDeletion(request: PlanRequest): Promise<PlanResponse> {
    const { type, prior } = request;
    unplanned.delete(getObjectKey(type, prior));
    const response = await provider.planResource(request);
    if (hasErrors(response.diagnostics)) return response;
    const error = checkDeletion(request, response);
    if (error !== undefined) return { ...response, diagnostics: [error] };
    return {
      ...response,
      private: encodePrivateField({ ...decodePrivateField(response.private), leaves_host: true }),
    };
  }

  return {
    ...provider,
    configure(config, ...rest) {
      settings = config;
      excluded = readExcludedHosts(config);
      unplanned.clear();
      const diagnostics = provider.configure(config, ...rest);
      if (excluded.entries.length === 0 || hasErrors(diagnostics)) return diagnostics;
      offline = createProvider({ sessions: createOfflineSessionPool() });
      offline.configure(config, ...rest);
      return [...diagnostics, exclusionWarning(excluded.entries)];
    },
    async readResource(request) {
      const response = await provider.readResource(request);
      if (isOnExcludedHost(response.state) && !isSkipped(response.state))
        unplanned.add(getObjectKey(request.type, response.state));
      return response;
    },
    planResource(request) {
      const { prior, config } = request;
      if (isNull(config))
        return isOnExcludedHost(prior) ? planDeletion(request) : provider.planResource(request);
      const isExcluded = isOnExcludedHost(config) || servesExcludedHost(request) === true;
      return isExcluded ? planPostponed(request) : provider.planResource(request);
    },
    async applyResource(request) {
      const { type, prior, planned, plannedPrivate } = request;
      if (!isNull(planned)) {
        if (!isPostponed(plannedPrivate)) return provider.applyResource(request);
        return { state: completePostponedObject(prior, planned), private: plannedPrivate, diagnostics: [] };
      }
      if (!isOnExcludedHost(prior)) return provider.applyResource(request);
      // Without a refresh, the plan does not reveal that a tainted instance is replaced.
      const leavesHost = decodePrivateField(plannedPrivate)?.leaves_host === true || !mayActOnDeletion(prior);
      const empty = new Uint8Array();
      if (leavesHost) return { state: planned, private: empty, diagnostics: [] };
      return { state: prior, private: empty, diagnostics: [deletionError(type, prior)] };
    },
  };
}

function checkDeletion(
  { type, prior }: PlanRequest,
  { decision, planned, private: data }: PlanResponse,
): Diagnostic | undefined {
  if (decision.keeps !== undefined) return undefined;
  if (mayActOnDeletion(prior)) return deletionError(type, prior);
  const isHostForgotten = decodePrivateField(data)?.abandoned !== undefined;
  if (isSkipped(prior) || isHostForgotten || detectDestroy()) return undefined;
  // The postponed changes that need this handler may only be planned after its deletion.
  return mayHaveFinalRun({ type, before: prior, after: planned })
    ? handlerDeletionError(type, prior)
    : undefined;
}

const getObjectKey = (type: string, object: Value): string =>
  `${getEndpoint(getSshBlock(object))} ${type} ${getStringAt(object, at("id"))}`;

/** A handler has no `on_remove`, because it leaves no object to delete. */
const mayActOnDeletion = (object: Value): boolean =>
  !isSkipped(object) && (getFields(object)!.has("on_remove") || isBeforeAction(object));

const describeInstance = (type: string, object: Value): string =>
  `${describeObject(type, object)} on ${describeStoredHost(object)}`;

const exclusionWarning = (entries: readonly string[]): Diagnostic =>
  warningDiagnostic(
    "hosts-excluded",
    `Hosts are excluded: ${entries.join(", ")}`,
    "These hosts are neither read nor changed, because exclude_hosts lists them. Remove them from that setting to apply their pending changes.",
  );

const postponedWarning = ({ servedHost }: PlanRequest, planned: Value): Diagnostic =>
  warningDiagnostic(
    "change-postponed",
    `Change is postponed on ${servedHost ?? describeStoredHost(planned)}`,
    "The engine reports this change as complete, but it is not applied while exclude_hosts lists the host. Each plan shows it again, and its handlers run when it is applied.",
  );

const deletionError = (type: string, object: Value): Diagnostic =>
  errorDiagnostic(
    "excluded-host-has-deletion",
    "Cannot delete an object on an excluded host",
    `This plan deletes ${describeInstance(type, object)}, and a provider cannot postpone a deletion. Keep the step and its for_each key, and set its "when" to false instead. That removes the object from the other hosts now, and from this host when it is back. If the host no longer exists, add its address to forget_hosts. If the instance is replaced on request, drop the request or run "untaint".`,
  );

const handlerDeletionError = (type: string, object: Value): Diagnostic =>
  errorDiagnostic(
    "excluded-host-has-deletion",
    "Cannot delete a service handler on an excluded host",
    `This plan deletes ${describeInstance(type, object)}, so the service would not load the changes that are postponed. Keep the handler until the host is back, or add a moved block if you have renamed it. If the host no longer exists, add its address to forget_hosts.`,
  );

const neededChangeError = (type: string, object: Value): Diagnostic =>
  errorDiagnostic(
    "excluded-host-is-needed",
    "Other hosts need a change on an excluded host",
    `This plan changes ${describeInstance(type, object)} on behalf of other hosts, because of run_on or run_once. They would continue without that change. Revert it until the host is back, or select another host for the step. If the host is in a run_on list with on_unreachable = "skip", run "conn3x apply" instead, with or without -engine, because a direct run never skips a target.`,
  );

const unmarkedSecretError = (type: string, object: Value, path: string): Diagnostic =>
  errorDiagnostic(
    "excluded-host-keeps-secret",
    "Postponed change would reveal a secret",
    `The setting ${path} of ${describeInstance(type, object)} is no longer sensitive, but the host keeps its old value, which the next plan would show. Until the host is back, wrap the new value in sensitive(), or keep the old value if you are removing the setting.`,
  );

const missingResultError = (type: string, object: Value, result: string): Diagnostic =>
  errorDiagnostic(
    "excluded-host-result-missing",
    "Missing result from an excluded host",
    `The configuration may use the "${result}" of ${describeInstance(type, object)}, which is unknown until the host is back. Until then, set the "when" of this step and of the steps that use it to false on that host. If the host is new, add it to the configuration later. If you have just added exclude_hosts to a configuration with circuits, run "conn3x compile" again.`,
  );
