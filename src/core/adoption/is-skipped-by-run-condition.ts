/** @module Evaluates the run conditions of a changed command during a plan, and those of a new one with `-adopt`. */
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { getRecordedResults, listRunConditions } from "../../values/schema/attribute-flags.ts";
import type { ProviderContext } from "../provider-context.ts";
import { belongsToInstance } from "../read/step-facts.ts";

/**
 * Checks whether a run condition, such as `creates`, would skip a step on the host as it is now.
 *
 * @throws HostError if the host cannot be read
 */
export async function isSkippedByRunCondition(
  { facts }: ProviderContext,
  session: ReadOnlySession,
  kind: StepKind,
  object: PlainObject,
): Promise<boolean> {
  if (listRunConditions(kind.schema).every((name) => object[name] === null)) return false;
  const found = await facts.read(session, kind, object, "refresh");
  const beforeFirstRun = Object.entries(getRecordedResults(kind.schema)).map(([name, value]) => [
    name,
    value === true ? false : null,
  ]);
  return (
    found.state === "present" &&
    belongsToInstance(kind, found.facts, { ...object, ...Object.fromEntries(beforeFirstRun) })
  );
}
