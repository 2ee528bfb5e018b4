/** @module Gives the core the changes of each host from the plan file that is being applied (rule P5). */

import {
  type ApprovedChange,
  type ApprovedChangeLookup,
  extractRemovedPrivateData,
  providerSchema,
} from "../../src/core/index.ts";
import { getDeclaredRoute, getSshBlock } from "../../src/host/login/index.ts";
import type { DeclaredRoute } from "../../src/values/host-identifiers.ts";
import { schemaType } from "../../src/values/schema/schema.ts";
import { isNull, nullValue } from "../../src/values/value.ts";
import type { SavedChange } from "./saved-plan-changes.ts";

type ChangesByHost = ReadonlyMap<DeclaredRoute | undefined, readonly ConfiguredChange[]>;

type ConfiguredChange = ApprovedChange & Pick<SavedChange, "provider">;

/** @param findPlanFile returns the path of the plan file, or undefined if there is none. It is called at most once. */
export function createApprovedChangeLookup(findPlanFile: () => string | undefined): ApprovedChangeLookup {
  let reading: Promise<ChangesByHost> | undefined;
  return async (host) => {
    reading ??= readChanges(findPlanFile());
    const changes = (await reading).get(host) ?? [];
    // Each configuration has a process of its own, which cannot attribute the changes of the others.
    const hasOneProvider = changes.every(({ provider }) => provider === changes[0]!.provider);
    return hasOneProvider ? changes : [];
  };
}

async function readChanges(path: string | undefined): Promise<ChangesByHost> {
  if (path === undefined) return new Map();
  // Loading the reader's protobuf library would delay the start of the engine.
  const { readSavedPlan } = await import("./saved-plan-changes.ts");
  const plan = await readSavedPlan(path);
  const changes = plan.types.flatMap((type) => {
    const schema = providerSchema.resources.get(type);
    if (schema === undefined) return [];
    return plan.listChanges(type, schemaType(schema)).flatMap((change) => splitChange(type, change));
  });
  return Map.groupBy(changes, ({ prior, planned }) =>
    getDeclaredRoute(getSshBlock(isNull(planned) ? prior : planned)),
  );
}

/** Returns the requests that the engine sends for a change. */
function splitChange(type: string, change: SavedChange): readonly ConfiguredChange[] {
  const { prior, planned, isReplacement, provider } = change;
  const whole = { type, prior, planned, plannedPrivate: change.private, provider };
  if (!isReplacement || isNull(prior)) return [whole];
  const none = nullValue(prior.type);
  return [
    { ...whole, planned: none, plannedPrivate: extractRemovedPrivateData(change.private) },
    { ...whole, prior: none },
  ];
}
