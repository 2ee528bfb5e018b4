/**
 * @module Objects that are configured and not in the state. A refresh takes what is gone from its host out of the state, as
 * OpenTofu does, and afterwards it looks like an object that was never applied. `drift` names both, as the plan does: otherwise
 * one refresh would hide a deleted file from it for good.
 */
import { fieldsOf } from "../../../revision/proposal.ts";
import { skips } from "../../../revision/skip.ts";
import { isObservable } from "../../../values/schema/schema.ts";
import { sensitiveIn } from "../../../values/schema/sensitive-parts.ts";
import { nullValue } from "../../../values/value.ts";
import type { Loaded, LoadedResource } from "../../evaluate/load.ts";
import type { Subject } from "../../evaluate/resources/subject.ts";
import type { Plan, PlannedChange } from "../../plan.ts";
import { markedObject } from "../planned-instance.ts";
import { type ConfiguredInstance, configuredInstances } from "./configured-instances.ts";

/** Whether a configured instance is chosen and not stored, also once `moved` blocks are followed. */
export type IsMissing = (resource: string, subject: Subject) => boolean;

/**
 * Adds a change with the reason `create` and no action for each of them, at its position among the steps. No host is asked.
 *
 * @param plan of mode `refresh-only`
 */
export function withMissing(plan: Plan, loaded: Loaded, isMissing: IsMissing): Plan {
  const instances = configuredInstances(plan, loaded);
  const missing = [...instances.values()]
    .filter(({ resource, subject }) => hasObjects(resource) && isMissing(resource.resource.address, subject))
    .flatMap((instance) => missingChange(instance) ?? []);
  if (missing.length === 0) return plan;
  const positions = new Map([...instances.keys()].map((address, i) => [address, i]));
  const position = ({ address }: PlannedChange): number => positions.get(address) ?? positions.size;
  return { ...plan, changes: [...plan.changes, ...missing].sort((a, b) => position(a) - position(b)) };
}

const hasObjects = ({ resource: { mode, origin }, type }: LoadedResource): boolean =>
  mode !== "data" && origin?.kind !== "facts" && isObservable(type.schema);

/** Undefined where its `when` is false, or only another engine can evaluate it. */
function missingChange({
  resource: { resource, type },
  key,
  subject,
  evaluate,
}: ConfiguredInstance): PlannedChange | undefined {
  const config = evaluate();
  if (config === undefined || skips(fieldsOf(config)!) === true) return undefined;
  return {
    ...subject,
    type: type.name,
    name: resource.name,
    key,
    decision: { action: "none", reasons: [{ kind: "create" }], edits: [], drift: [], requiresReplace: [] },
    before: nullValue(type.objectType),
    after: markedObject(type, config, sensitiveIn(type, config)),
  };
}
