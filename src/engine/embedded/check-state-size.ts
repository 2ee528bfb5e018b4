/** @module Refuses a plan whose result the backend could not store, before any host is changed. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { isNull } from "../../values/value.ts";
import type { LoadedConfiguration } from "../evaluate/load-configuration.ts";
import type { PlanningResult } from "../plan/planning-result.ts";
import { escapeLikeGo } from "../state/json-layout.ts";
import type { MutableState, StateInstance } from "../state/state.ts";
import { type StateBackend, stateTooLargeError } from "../state/state-backend.ts";
import { encodeInstance, withUnknownsAsNull } from "../state/stored-object.ts";
import { dependenciesText } from "../state/write-state.ts";

/** The fraction of the limit that a plan may fill. The rest is for outputs and for values that only the apply provides. */
const usableFraction = 0.9;

/** Estimates the size of an instance in bytes. Its key and the names of its fields take about 130. */
const measure = (one: StateInstance, dependencies = one.dependencies): number =>
  130 +
  Buffer.byteLength(one.attributes) +
  one.sensitivePaths.length +
  (one.private.length * 4) / 3 +
  dependenciesText(dependencies).length;

/** Returns an error if the plan adds so much to the state that it comes close to the backend's limit. */
export function checkStateSize(
  { deletes, others }: PlanningResult,
  { resources }: LoadedConfiguration,
  state: MutableState,
  backend: Pick<StateBackend, "name" | "maxBytes">,
): readonly Diagnostic[] {
  let growth = 0;
  for (const { decision, existing, key, type, planned, marks, plannedPrivate, loaded } of [
    ...deletes,
    ...others,
  ]) {
    if (decision.action === "none") continue;
    if (existing !== undefined) growth -= measure(existing.stored);
    if (isNull(planned) || loaded === undefined) continue;
    const { dependencies, createBeforeDestroy } = loaded;
    const object = withUnknownsAsNull(planned);
    const stored = { key, marks, dependencies, createBeforeDestroy, tainted: false, private: plannedPrivate };
    const encoded = encodeInstance({ ...stored, object, type: type.objectType, schema: type.schema });
    growth += measure({ ...encoded, attributes: escapeLikeGo(encoded.attributes) });
  }
  if (growth <= 0) return [];
  let size = growth;
  for (const [address, resource] of state.resources) {
    // A new step is also added to the dependencies of the unchanged steps that follow it.
    const dependencies = resources.get(address)?.dependencies;
    for (const one of resource.instances.values()) size += measure(one, dependencies);
  }
  const limit = backend.maxBytes * usableFraction;
  return size > limit ? [stateTooLargeError(backend.name, size, limit)] : [];
}
