/**
 * @module Creates or updates one instance.
 */

import { randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { type ApplyRequest, type ApplyResponse, plansAdoption } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { resourceNameOf } from "../../values/address.ts";
import { pack } from "../../values/packed.ts";
import { at } from "../../values/path.ts";
import { displayName } from "../../values/step-name.ts";
import { isNull, nullValue, type Value } from "../../values/value.ts";
import { getPath, isWhollyKnown, setPath } from "../../values/walk.ts";
import type { Self } from "../evaluate/names/self.ts";
import { expandResource, selfOf } from "../evaluate/resources/expansion.ts";
import { withoutSecrets } from "../evaluate/without-secrets.ts";
import { failedPostconditions, failedPreconditions } from "../plan/checks/instance-conditions.ts";
import { markedObject, objectName, type PlannedInstance } from "../plan/planned-instance.ts";
import {
  type Acting,
  about,
  fail,
  heldBack,
  holdsSecrets,
  ignore,
  record,
  recordBegin,
  recordUpdate,
  reportAll,
  started,
} from "./acting.ts";
import { type Attempts, attemptsOf } from "./attempts.ts";
import { type FinalPlan, finalPlan } from "./final-plan.ts";
import { spared } from "./spared-handler.ts";

/**
 * Creates or updates one instance, then saves and reports the result.
 *
 * @param onWatching called when a handler has run and is only monitoring its service (see `ApplyRequest`)
 */
export async function makeInstance(
  acting: Acting,
  instance: PlannedInstance,
  onWatching?: () => void,
): Promise<void> {
  const { loaded, decision, existing, resource, key, type } = instance;
  if (heldBack(acting, instance, loaded!.allAfter)) return;
  const updates = decision.action === "update";
  const ended = started(acting, instance, updates ? "update" : "create");
  const self = currentSelf(acting, instance);
  const unmet = failedPreconditions(loaded!, self, acting.world);
  const { attempts, problems: wrong } =
    unmet.length > 0 ? { attempts: undefined, problems: unmet } : attemptsOf(instance, self, acting.world);
  const final = wrong === undefined && (await finalPlan(instance, self, acting.world, acting.provider));
  if (final === false || final.kind === "failed") {
    ended("apply_errored");
    fail(acting, instance, final === false ? (wrong ?? []) : final.diagnostics);
    return;
  }
  const { plan } = final;
  if (plan.nothingLeft) {
    const object = markedObject(type, existing!.object, plan.marks);
    if (!holds(acting, instance, self, object, ended)) return;
    acting.values.set(resource, key, object);
    ended("apply_complete", { object: existing!.object, unchanged: true });
    return;
  }
  if (updates) recordUpdate(acting, instance, plan);
  const back = await spared(acting, instance, plan);
  const isMade = !updates && back === undefined;
  const old = isMade && decision.createFirst === true ? depose(acting, instance) : undefined;
  if (isMade) recordBegin(acting, instance, plan);
  // Do not change the host if the change cannot be recorded. For example, another instance may have filled the disk.
  if (acting.store.problem !== undefined) {
    ended("apply_errored");
    fail(acting, instance, [acting.store.problem]);
    return;
  }
  const request = { ...applyRequest(acting, instance, plan), ...(onWatching && { onWatching }) };
  const response = back ?? (await applied(acting, request, attempts!));
  const { ignoreErrors } = attempts!;
  const isSpared = back !== undefined;
  conclude(
    acting,
    { instance, self, plan, ended, warnings: final.diagnostics, old, ignoreErrors, isSpared },
    response,
  );
}

/** A create or update that has been sent to the provider. */
interface Making {
  readonly instance: PlannedInstance;
  readonly self: Self;
  readonly plan: FinalPlan;
  readonly ended: ReturnType<typeof started>;
  /** The warnings from computing the final plan. */
  readonly warnings?: readonly Diagnostic[];
  /** The deposed key of the old object, in a create-before-destroy replacement. */
  readonly old?: string | undefined;
  readonly ignoreErrors?: boolean;
  /** Whether the instance is a handler that did not need to run. */
  readonly isSpared?: boolean;
}

/** Saves the provider's response to the state, checks postconditions, and reports the result. */
export function conclude(acting: Acting, making: Making, response: ApplyResponse): void {
  const { instance, self, plan, ended, warnings = [], old, ignoreErrors, isSpared } = making;
  const { decision, resource, key, type } = instance;
  const updates = decision.action === "update";
  const problems = [
    ...warnings,
    ...withoutSecrets(response.diagnostics, plan.planned, plan.marks),
    ...misbehaviour(instance, response),
  ];
  const hasFailed = hasErrors(problems);
  const isThere = !isNull(response.state) && isWhollyKnown(response.state);
  if (isThere) record(acting, instance, response, plan.marks, hasFailed && !updates);
  else if (!updates) acting.store.settle(resource, key);
  else if (isNull(response.state)) acting.store.remove(resource, key);
  if (old !== undefined && !isThere) restore(acting, instance, old);
  if (hasFailed) {
    ended("apply_errored");
    if (ignoreErrors) {
      acting.values.set(resource, key, markedObject(type, asFailed(instance, plan), plan.marks));
      ignore(acting, instance, problems);
    } else fail(acting, instance, problems);
    return;
  }
  if (old !== undefined) acting.replaced.set(instance, old);
  const object = markedObject(type, response.state, plan.marks);
  if (!holds(acting, instance, self, object, ended)) return;
  // Most results are never referenced, so they are kept in packed form.
  acting.values.set(resource, key, pack(object));
  reportAll(acting, about(instance, problems));
  if (!isSpared && decision.action === "replace") acting.counter.replaced(instance);
  else acting.counter.count(updates || isSpared ? "updated" : "created");
  ended("apply_complete", {
    object: response.state,
    idle: response.idle === true,
    ...(isSpared && { as: "update" }),
  });
}

/**
 * Returns the value that handlers see for an instance whose failure is ignored. The value has the previous revision, or
 * null if no revision exists. Other unknown attributes stay unknown.
 */
function asFailed({ existing, decision }: PlannedInstance, { planned }: FinalPlan): Value {
  const before = decision.action === "update" ? getPath(existing!.object, at("revision")) : undefined;
  return setPath(planned, at("revision"), (revision) => before ?? nullValue(revision.type));
}

/**
 * Checks an instance's postconditions and returns whether they hold. If one fails, the instance stays in the state, and
 * later instances are skipped.
 */
function holds(
  acting: Acting,
  instance: PlannedInstance,
  self: Self,
  object: Value,
  ended: ReturnType<typeof started>,
): boolean {
  const unmet = failedPostconditions(instance.loaded!, self, object, acting.world);
  if (unmet.length === 0) return true;
  ended("apply_errored");
  fail(acting, instance, unmet);
  return false;
}

/** Sends an apply request to the provider, and retries it according to the step's `retries` block. */
async function applied(
  acting: Acting,
  first: ApplyRequest,
  { count, interval }: Attempts,
): Promise<ApplyResponse> {
  const { provider, signal, store } = acting;
  let request = first;
  for (let attempt = 1; ; attempt++) {
    const { type, prior, config, onBegin } = request;
    let { plannedPrivate } = request;
    const noting = (seen: Uint8Array): void => {
      plannedPrivate = seen;
      onBegin?.(seen);
    };
    const response = await provider.applyResource(onBegin ? { ...request, onBegin: noting } : request);
    if (!hasErrors(response.diagnostics) || attempt >= count) return response;
    await delay(interval, undefined, { signal }).catch(() => undefined);
    if (signal?.aborted || store.problem !== undefined) return response;
    if (!isNull(prior)) continue;
    // Plan the create again, so that anything the failed attempt left on the host is treated as created by Conn3x.
    const again = await provider.planResource({ type, prior, config, priorPrivate: plannedPrivate });
    if (hasErrors(again.diagnostics)) continue;
    request = { ...request, planned: again.planned, plannedPrivate: again.private };
  }
}

export function applyRequest(acting: Acting, instance: PlannedInstance, plan: FinalPlan): ApplyRequest {
  const { type, decision, existing, subject } = instance;
  const { config, planned, plannedPrivate, marks, edits } = plan;
  const updates = decision.action === "update";
  const sensitivePaths = marks.map(({ path }) => path);
  return {
    type: type.name,
    instance: subject.address,
    prior: updates ? existing!.object : nullValue(type.objectType),
    planned,
    config,
    plannedPrivate,
    sensitive: holdsSecrets(type, marks),
    sensitivePaths,
    ...(updates && { update: { changes: edits, dependencies: decision.dependencies ?? [], sensitivePaths } }),
    onBegin: (seen) => recordBegin(acting, instance, { ...plan, plannedPrivate: seen }),
    checked: true,
    ...(plansAdoption(decision) && { adopts: true }),
    ...(updates && acting.decided.forgotten.has(objectName(instance)) && { keepsObject: true }),
    ...takenOver(acting, instance),
  };
}

/** Returns the old object's private data if a create-before-destroy replacement manages the same object on the host. */
function takenOver({ decided }: Acting, instance: PlannedInstance): { readonly takesOver?: Uint8Array } {
  const { decision, existing } = instance;
  const isSame = decision.createFirst === true && decided.forgotten.has(objectName(instance));
  return isSame ? { takesOver: existing!.private } : {};
}

/** Returns an error if the provider reported success with a null or partly unknown state (R2, R3). */
function misbehaviour(
  { subject }: PlannedInstance,
  { state, diagnostics }: ApplyResponse,
): readonly Diagnostic[] {
  if (hasErrors(diagnostics) || (!isNull(state) && isWhollyKnown(state))) return [];
  return [
    errorDiagnostic(
      "incomplete-provider-result",
      "Provider returned an incomplete result",
      `${displayName(subject)} was applied, but the provider returned no state for it, or a state with unknown values. This is a bug in Conn3x; please report it.`,
    ),
  ];
}

/** Returns an instance's `each` and `count` values, including any that have become known since the plan. */
export function currentSelf(acting: Acting, { self, loaded, resource, key }: PlannedInstance): Self {
  if (self.each === undefined || isWhollyKnown(self.each.value)) return self;
  let expansion = acting.expansions.get(resource);
  const known = expansion?.kind === "each" ? expansion.entries.get(key as string) : undefined;
  // An expansion that was cached during an earlier host batch lacks the values for the current batch.
  if (expansion === undefined || (known !== undefined && !isWhollyKnown(known))) {
    const expanded = expandResource(loaded!.resource, acting.world.scope({}, undefined, loaded!.module));
    expansion = expanded.expansion ?? acting.decided.expansions.get(resource)!;
    acting.expansions.set(resource, expansion);
  }
  return expansion.kind === "each" && expansion.entries.has(key as string) ? selfOf(expansion, key) : self;
}

/**
 * Stores the old object as deposed while its replacement is created (U2), in OpenTofu's format. If the run is interrupted,
 * the next run deletes the deposed object.
 *
 * @returns a key of 8 hexadecimal digits that is unique within the resource
 */
function depose({ store }: Acting, { resource, key }: PlannedInstance): string {
  const others = store.state.resources.get(resource)!.deposed;
  let deposed: string;
  do deposed = randomBytes(4).toString("hex");
  while (others?.has(deposed));
  const { module, type, name } = resourceNameOf(resource);
  store.put(type, name, { ...store.state.get(resource, key)!, deposed }, module);
  store.remove(resource, key);
  return deposed;
}

/** Makes a deposed object the current object again, after its replacement could not be created. */
function restore({ store }: Acting, { resource, key }: PlannedInstance, deposed: string): void {
  const { deposed: _, ...stored } = store.state.resources.get(resource)!.deposed!.get(deposed)!;
  const { module, type, name } = resourceNameOf(resource);
  store.put(type, name, stored, module);
  store.remove(resource, key, deposed);
}
