/** @module Runs the removal logic of a step on the facts that the plan has read, without performing any operation. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { withoutFailureCause } from "../../diagnostics/diagnostic.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { asDiagnostic } from "../../resources/framework/setting-diagnostics.ts";
import { buildDeleteOperations } from "../../resources/framework/step-lifecycle.ts";
import type { Value } from "../../values/value.ts";
import { withExplicitSettingsOnly } from "../apply/resource-hook-inputs.ts";
import { getStoredOwnership } from "../ownership/get-ownership.ts";
import type { ProviderContext } from "../provider-context.ts";
import { lastApplied, type PrivateData } from "../stored/private-data.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/** The outcome of a removal on the host as it is now. */
interface RemovalForecast {
  readonly needsNoOperation: boolean;
  readonly removalErrors: readonly Diagnostic[];
}

/**
 * Predicts whether a removal does nothing or is refused. Returns undefined if the kind does not support that, or if the
 * object cannot be read. A path that another user can redirect is reported for every kind that only manages paths.
 *
 * @throws HostError if the host cannot be queried
 */
export async function forecastRemoval(
  context: ProviderContext,
  kind: StepKind,
  session: ReadOnlySession,
  prior: Value,
  data: PrivateData,
): Promise<RemovalForecast | undefined> {
  const isSupported = kind.removal?.forecast === true;
  if (!isSupported && kind.occupies.reach !== "paths") return undefined;
  const found = await context.facts.read(session, kind, plainObject(prior), "plan_removal");
  const isUnsafe = found.state === "unreadable" && found.cause === "unsafe-path";
  const isPredictable = isSupported && found.state === "present";
  if (!isUnsafe && !isPredictable) return undefined;
  const applied = withExplicitSettingsOnly(kind, plainObject(lastApplied(prior, data)), data);
  const operations = buildDeleteOperations(kind, {
    prior: applied,
    found,
    ownership: getStoredOwnership(data),
  });
  return {
    needsNoOperation: operations.length === 0,
    removalErrors: operations
      .filter((one) => one.do === "refuse")
      .map(asDiagnostic)
      .map(withoutFailureCause),
  };
}
