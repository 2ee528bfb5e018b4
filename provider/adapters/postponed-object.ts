/**
 * @module Builds the object that the engine stores for a postponed change. It has the configured settings, as the protocol
 * demands (rule E1), but the stored revision and results, so that nothing reacts to a change that has not happened.
 */
import { isLiveReadType, type PlanRequest, type PlanResponse } from "../../src/core/index.ts";
import { skippedRevision } from "../../src/revision/handlers/markers.ts";
import { isSkipped } from "../../src/revision/skipped-instances.ts";
import { getFields, isWhollyKnown, setPath } from "../../src/values/nested-values.ts";
import { at } from "../../src/values/path.ts";
import { isNull, nullValue, stringValue, unknownValue, type Value } from "../../src/values/value.ts";
import { valuesEqual } from "../../src/values/value-equality.ts";

/** Returns the planned object of a postponed change, or the prior object itself if there is no change. */
export function planPostponedObject({ type, prior, config }: PlanRequest, response: PlanResponse): Value {
  if (response.decision.action === "none") return prior;
  let planned = response.planned;
  if (!isWhollyKnown(getFields(planned)!.get("revision")!)) {
    const revision = getFields(prior)?.get("revision") ?? stringValue(skippedRevision);
    planned = setPath(planned, at("revision"), revision);
  }
  // The plan during the apply may compute a value from a setting that is still unknown (rule A2).
  if (isNull(prior) || !isWhollyKnown(config)) {
    const results = listUnknownAttributes(planned).filter((name) => isNull(getFields(config)!.get(name)!));
    return results.reduce((object, name) => setPath(object, at(name), toUnknown), planned);
  }
  planned = completePostponedObject(prior, planned);
  if (!valuesEqual(planned, prior)) return planned;
  // The engine would omit a change without a visible difference, such as a new secret.
  return isLiveReadType(type) ? prior : setPath(planned, at("id"), toUnknown);
}

/** Replaces the unknown attributes of a planned object with the stored ones, or with null if the instance is new. */
export const completePostponedObject = (prior: Value, planned: Value): Value =>
  listUnknownAttributes(planned).reduce(
    (object, name) => setPath(object, at(name), ({ type }) => getFields(prior)?.get(name) ?? nullValue(type)),
    planned,
  );

/**
 * Lists the used results that only the host can provide, because the instance has not had this object before.
 *
 * @param used the names of the attributes that the configuration may read, or `*` for all of them
 */
export function listMissingResults(
  { type, prior, config }: PlanRequest,
  { planned, decision }: PlanResponse,
  used: readonly string[],
): readonly string[] {
  const isNew = isNull(prior) || isSkipped(prior) || decision.action === "replace";
  if (!isNew) return [];
  // Facts are only gathered if they are used.
  const usesAll = used.includes("*") || type === "conn3x_facts";
  return listUnknownAttributes(planned).filter((name) => {
    const isResult = name !== "revision" && name !== "id" && isNull(getFields(config)!.get(name)!);
    return isResult && (usesAll || used.includes(name));
  });
}

const listUnknownAttributes = (object: Value): readonly string[] =>
  [...getFields(object)!].filter(([, value]) => !isWhollyKnown(value)).map(([name]) => name);

const toUnknown = ({ type }: Value): Value => unknownValue(type);
