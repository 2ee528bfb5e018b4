/**
 * @module Matches the apply requests of OpenTofu or Terraform with the changes of the approved plan, and adds the
 * members that the embedded engine would send. Requests have no address, so new instances with identical settings
 * cannot be told apart.
 */

import {
  type ApplyRequest,
  type ApplyResponse,
  failureResponse,
  isUndeclaredSecret,
  meetsHandlerNeed,
  type Provider,
  plansAdoption,
  type StepProgress,
} from "../../../core/index.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { decideHandlerRun } from "../../../revision/handlers/decide-handler-run.ts";
import { isOnboardedRevision } from "../../../revision/handlers/markers.ts";
import {
  type PlannedFinalRun,
  type RunEvidence,
  withRunEvidence,
} from "../../../revision/handlers/run-evidence.ts";
import { confirmOutcome, type OnboardingDecision } from "../../../revision/onboarding-decision.ts";
import type { Decision } from "../../../revision/plan-decision.ts";
import { hasUnknownCondition, wasSkipped } from "../../../revision/skipped-instances.ts";
import type { FileCopy } from "../../../values/file-copy.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { getFields } from "../../../values/nested-values.ts";
import { indexPlannedObjects, type PlannedObjectIndex } from "../../../values/planned-object-index.ts";
import { isNull } from "../../../values/value.ts";
import { getRevision } from "../../plan/idle-revisions.ts";
import type { PlannedChange } from "../../plan.ts";

/** Returns the final run of a handler that a request deletes, if the review has found one. */
function listFinalRuns({ prior }: ApplyRequest, evidence?: RunEvidence): readonly PlannedFinalRun[] {
  if (evidence?.awaited === undefined) return [];
  return [{ handler: String(getRevision(prior)?.data), runs: true, awaited: evidence.awaited, position: 0 }];
}

export class ApprovedChanges {
  /** Receives the progress of a running request, together with the changes that the request matches. */
  onProgress: ((matches: readonly PlannedChange[], progress: StepProgress) => void) | undefined;
  /** Returns the error with which a change fails before it reaches the provider. */
  findRefusal: ((change: PlannedChange, provider: Provider) => Promise<Diagnostic | undefined>) | undefined;
  /** Checks whether another apply finishes the other hosts if a change fails. */
  finishesOtherHosts: (change: PlannedChange) => boolean = () => false;
  /** Whether the changes create a resource of another provider, which may be a machine. */
  createsOtherResources = false;
  readonly #byType = new Map<string, Record<"stored" | "created", PlannedObjectIndex<PlannedChange>>>();
  /** The changes of handlers that have not started. */
  #handlers = new Set<PlannedChange>();
  /** The decisions to adopt an object, by address. They outlast the plan of a host batch that no longer finds it. */
  readonly #adopting = new Map<string, Decision>();
  /** The changes that a request has been named after, so that identical steps get their names in plan order. */
  readonly #named = new WeakSet<PlannedChange>();
  readonly #results = new Map<string, { readonly isOnboarded: boolean; readonly isSkipped: boolean }>();

  /** The commands and handlers that had nothing to do, by address, with the reason that the provider gave. */
  readonly #idle = new Map<string, string | undefined>();

  /** The responses that have a report, by address. */
  readonly reports = new Map<string, Pick<ApplyResponse, "report" | "idle">>();
  /** The copies that no event has reported yet, by address. */
  readonly #copies = new Map<string, FileCopy[]>();
  readonly evidence: Map<string, RunEvidence>;

  /** @param evidence the findings of the review, by address. Neither a saved plan nor that of a host batch has the data to find them again. */
  constructor(evidence = new Map<string, RunEvidence>()) {
    this.evidence = evidence;
  }

  /** Returns a change with the evidence that the review of the approved plan has found for it, if there is any. */
  withEvidence(change: PlannedChange): PlannedChange {
    const found = this.evidence.get(change.address);
    return found === undefined ? change : { ...change, decision: withRunEvidence(change.decision, found) };
  }

  /** Checks whether a command or handler turned out to have nothing to do. */
  wasIdle({ address }: PlannedChange): boolean {
    return this.#idle.has(address);
  }

  /** Returns the reason why a handler was skipped, or undefined if it was not. */
  getSkipReason(change: PlannedChange): string | undefined {
    return this.wasIdle(change)
      ? (this.#idle.get(change.address) ?? change.decision.runEvidence?.obstacle?.reason)
      : undefined;
  }

  /** Returns the copies that the host has kept for an instance since the last call, if there are any. */
  takeCopies(address: string): readonly FileCopy[] | undefined {
    const copies = this.#copies.get(address);
    this.#copies.delete(address);
    return copies;
  }

  /** Sets the changes that the engine is about to apply. */
  register(changes: readonly PlannedChange[]): void {
    const pending = changes.filter(({ decision }) => decision.action !== "none");
    for (const { address, decision } of pending)
      if (plansAdoption(decision)) this.#adopting.set(address, decision);
    this.#handlers = new Set(pending.filter(({ role }) => role === "handler"));
    this.#byType.clear();
    this.createsOtherResources = false;
    for (const [type, group] of Map.groupBy(pending, (change) => change.type)) {
      const stored = group.filter(({ before }) => !isNull(before));
      const created = group.filter(({ decision: { action } }) => action === "create" || action === "replace");
      this.createsOtherResources ||= created.length > 0 && !type.startsWith("conn3x_");
      this.#byType.set(type, {
        stored: indexPlannedObjects(stored, ({ before }) => unmarkDeep(before).value),
        created: indexPlannedObjects(created, ({ after }) => unmarkDeep(after).value),
      });
    }
  }

  /** Applies a request with the name, the decision and the sensitive paths of its change, and records the result. */
  async apply(provider: Provider, request: ApplyRequest): Promise<ApplyResponse> {
    const { type, prior, planned } = request;
    const index = this.#byType.get(type);
    const matches = (isNull(prior) ? index?.created(planned) : index?.stored(prior)) ?? [];
    const instance = matches.find((change) => !this.#named.has(change)) ?? matches[0];
    if (instance === undefined) return provider.applyResource(request);
    if (isNull(prior)) this.#named.add(instance);
    if (!isNull(planned)) this.#handlers.delete(instance);
    const refusal = await this.findRefusal?.(instance, provider);
    if (refusal !== undefined) return failureResponse(request, refusal);
    const found = matches.map(({ address }) => this.evidence.get(address));
    const decision = this.#mergeDecisions(matches, isNull(prior));
    const schema = provider.schema.resources.get(type)!;
    const response = await provider.applyResource({
      ...request,
      instance,
      finalRuns: listFinalRuns(request, found[0]),
      finishesOtherHosts: this.finishesOtherHosts(instance),
      precedesHandler: () => this.#precedesHandler(request, instance),
      decision: {
        ...decision,
        runEvidence: { ...(found.includes(undefined) ? {} : found[0]), cause: decision.runEvidence?.cause },
      },
      sensitivePaths: matches
        .flatMap(({ before, after }) => [...unmarkDeep(before).paths, ...unmarkDeep(after).paths])
        .map(({ path }) => path)
        .filter((path) => isUndeclaredSecret(schema, path)),
      onProgress: (progress) => this.onProgress?.(matches, progress),
    });
    for (const copy of response.copies ?? []) this.#copies.getOrInsert(instance.address, []).push(copy);
    if (response.report) this.reports.set(instance.address, { report: response.report, idle: response.idle });
    if (response.idle === "not_needed" && (!isNull(planned) || instance.role === "handler"))
      for (const { address } of matches) this.#idle.set(address, response.skipReason);
    if (isNull(planned)) return response;
    for (const { address, role } of matches) {
      // A result holds for indistinguishable steps only if it holds for all of them.
      const earlier = role === "handler" ? undefined : this.#results.get(address);
      this.#results.set(address, {
        isOnboarded:
          isNull(prior) &&
          isOnboardedRevision(getRevision(response.state)?.data) &&
          earlier?.isOnboarded !== false,
        isSkipped: wasSkipped(getFields(planned)) && earlier?.isSkipped !== false,
      });
    }
    return response;
  }

  /** Implements `ApplyRequest.precedesHandler`. The members of a circuit run in order, so a handler that has not started is later. */
  #precedesHandler({ type, planned }: ApplyRequest, { circuit }: PlannedChange): boolean {
    return this.#handlers.values().some((handler) => {
      const { outcome, cause } = decideHandlerRun(this.withEvidence(handler));
      if (handler.circuit !== circuit || outcome === "skipped" || cause === "final_run") return false;
      const after = unmarkDeep(handler.after).value;
      return (
        !hasUnknownCondition(after) &&
        meetsHandlerNeed({ type, after: planned }, { type: handler.type, after })
      );
    });
  }

  /** Checks whether an instance that `-adopt` planned to record has run or changed something after all. */
  hasRun({ address }: PlannedChange): boolean {
    return this.#results.get(address)?.isOnboarded === false;
  }

  /** Checks whether a `when` condition that was unknown in the plan has turned out to be false. */
  hasTurnedFalse({ address, after }: PlannedChange): boolean {
    return hasUnknownCondition(after) && this.#results.get(address)?.isSkipped === true;
  }

  /** Returns one decision for indistinguishable instances. It runs a handler or requires an object if any of them does. */
  #mergeDecisions(matches: readonly PlannedChange[], isCreate: boolean): Decision {
    const decisions = matches.map(({ address, decision }) => this.#adopting.get(address) ?? decision);
    const { onboarding: _, ...decision } =
      decisions.find((one) => one.runEvidence?.cause || plansAdoption(one)) ?? decisions[0]!;
    const onboarding = isCreate && this.#selectOnboarding(matches);
    return onboarding ? { ...decision, onboarding } : decision;
  }

  /**
   * Selects the effect of `-adopt`. The provider checks the triggers of a handler itself. Steps are recorded only if all
   * of them are, so that none of them is skipped by mistake.
   */
  #selectOnboarding(matches: readonly PlannedChange[]): OnboardingDecision | undefined {
    const isHandler = matches[0]!.role === "handler";
    const wasOnboarded = (address: string) => this.#results.get(address)?.isOnboarded === true;
    const decisions = matches.map(
      ({ decision }) => confirmOutcome(decision, isHandler, wasOnboarded).onboarding,
    );
    const outcomes = new Set(decisions.map((onboarding) => onboarding?.outcome));
    if (isHandler && outcomes.has("recorded")) return { outcome: "recorded" };
    if (outcomes.size === 1) return decisions[0];
    return outcomes.has(undefined) || outcomes.has("runs") ? undefined : { outcome: "unchanged" };
  }
}
