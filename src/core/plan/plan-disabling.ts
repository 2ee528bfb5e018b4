/**
 * @module Makes a step whose `when` has become false remove its object together with the deletions (rule L5).
 *
 * The change is an update with `removesFirst`. OpenTofu and Terraform only order destroys in reverse, so they are asked
 * to replace the instance by a skipped one. They plan that instance once more during the apply, without its private
 * data. Only the destroy, which the same process has handled, then shows that the step had been applied.
 */

import type { StepKind } from "../../resources/framework/kind.ts";
import { skippedRevision } from "../../revision/handlers/markers.ts";
import { isSkipped } from "../../revision/skipped-instances.ts";
import { getFields, isWhollyKnown, setPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import { computeSha256 } from "../../values/sha256.ts";
import { boolType } from "../../values/type.ts";
import { boolValue, isNull, isUnknown, stringValue, unknownValue, type Value } from "../../values/value.ts";
import { valueKey } from "../../values/value-lookup-key.ts";
import { restoreCredentials } from "../credentials/restore-credentials.ts";
import type { ApplyRequest, PlanRequest, PlanResponse } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import { decodePlanned, updatePlanned } from "../stored/planned-private-data.ts";

/** Completes the plan of an instance that is skipped afterwards. Any other response is returned unchanged. */
export async function planDisabling(
  context: ProviderContext,
  request: PlanRequest,
  response: PlanResponse,
): Promise<PlanResponse> {
  const kind = context.kinds.get(request.type)!;
  const { decision, planned } = response;
  if (kind.role !== "step" || !("on_remove" in kind.schema.attributes) || !isSkipped(planned))
    return response;
  if (isNull(request.prior)) return planSkippedInstance(context, kind, request, response);
  const removes =
    isUnknown(getFields(planned)!.get("revision")!) && !decision.keeps && !decision.removesNothing;
  if (!removes) return response;
  const early: PlanResponse = { ...response, decision: { ...decision, removesFirst: true } };
  if (context.engine === "embedded") return early;
  return (await mayReplace(context, kind, request)) ? { ...early, requiresReplace: [at("when")] } : response;
}

async function mayReplace(
  context: ProviderContext,
  kind: StepKind,
  { prior, priorPrivate, config }: PlanRequest,
): Promise<boolean> {
  // During an apply, the condition was unknown in the plan, and the action must remain an update (rule A1).
  if (context.walk.applyPhase !== "no" || getFields(config)!.get("disable_in_place")?.data === true)
    return false;
  // A destroy does not receive the configuration, which may be the only source of a credential.
  return !(await restoreCredentials(context, kind, { prior, private: priorPrivate }, "delete")).isIncomplete;
}

/** Plans a new skipped instance. It only has prior private data if it succeeds one that was applied. */
function planSkippedInstance(
  { engine, walk }: ProviderContext,
  { schema }: StepKind,
  { priorPrivate }: PlanRequest,
  response: PlanResponse,
): PlanResponse {
  const wasApplied = priorPrivate.length > 0;
  const withApplied = (object: Value, applied: Value) => setPath(object, at("applied"), () => applied);
  if (engine === "embedded")
    return { ...response, planned: withApplied(response.planned, boolValue(wasApplied)) };
  const planned = setPath(response.planned, at("revision"), () => stringValue(skippedRevision));
  if (!wasApplied) {
    const isSuccessor = [...walk.successors].some(([names, hashes]) =>
      hashes.has(hashFields(planned, names)),
    );
    return { ...response, planned: withApplied(planned, boolValue(isSuccessor)) };
  }
  const names = [...getFields(planned)!]
    .flatMap(([name, value]) => (isWhollyKnown(value) ? name : []))
    .join();
  return {
    ...response,
    // With `create_before_destroy`, the apply cannot confirm a known value, because the destroy comes last.
    planned: withApplied(planned, unknownValue(boolType)),
    private: updatePlanned(schema, response.private, { successor: [names, hashFields(planned, names)] }),
  };
}

/** Records the skipped instance that follows a destroy, if there is one. */
export function recordSuccessor({ walk }: ProviderContext, { plannedPrivate }: ApplyRequest): void {
  const [names, hash] = decodePlanned(plannedPrivate).successor ?? [];
  if (names !== undefined) walk.successors.getOrInsertComputed(names, () => new Set()).add(hash!);
}

/** Identifies an instance by the attributes that were known in its plan, whose names are separated by commas. */
function hashFields(object: Value, names: string): string {
  const fields = getFields(object)!;
  return computeSha256(
    names
      .split(",")
      .map((name) => valueKey(fields.get(name) ?? boolValue(false)))
      .join(),
  );
}
