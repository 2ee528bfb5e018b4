/**
 * @module Checks each host for drift just before the apply first changes it (rule P5). If a host has changed since
 * planning, it is left alone, because the plan no longer describes what the apply would do.
 */

import {
  hostChangedError,
  type Provider,
  type ReadResponse,
  unplannedObjectError,
} from "../../core/index.ts";
import { type Diagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { findChangesSincePlan, isUnplannedObject } from "../../revision/changes-since-plan.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import { displayName } from "../../values/step-name.ts";
import { isNull, type Value } from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";
import { withoutSecrets } from "../evaluate/redact-diagnostics.ts";
import { createHostLimiter } from "../plan/host-limiter.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";

/** A resource instance that failed the drift check at the start of the apply, with the errors to report. */
export interface PreflightFailure {
  readonly instance: PlannedInstance;
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * Re-reads every object that the plan will change, to detect drift since planning. This takes one round trip per host.
 *
 * @param instances the planned instances, which may include unchanged ones
 * @returns the instances that are unreadable or have drifted. An object that already has its desired state passes.
 */
export async function runPreflightCheck(
  instances: readonly PlannedInstance[],
  provider: Provider,
): Promise<readonly PreflightFailure[]> {
  const changing = instances.filter(
    ({ decision }) => decision.action !== "none" && !decision.isHeld && decision.keeps !== "host_removed",
  );
  const window = createHostLimiter();
  const failures = await Promise.all(
    changing.map((instance) =>
      window.run(instance.subject.host, async () => {
        const results = await Promise.all([
          instance.existing && checkStoredObject(instance, provider),
          hasNewObject(instance) ? checkForUnplannedObject(instance, provider) : undefined,
        ]);
        return results.find((failure) => failure !== undefined);
      }),
    ),
  );
  return failures.filter((failure) => failure !== undefined);
}

/** Checks whether an instance is new, is enabled, or is replaced by an object with another ID. */
function hasNewObject({ existing, decision, planned }: PlannedInstance): boolean {
  if (existing === undefined) return true;
  if (isNull(planned)) return false;
  const stored = getFields(existing.object)!;
  if (wasSkipped(stored)) return true;
  return decision.action === "replace" && !valuesEqual(stored.get("id")!, getFields(planned)!.get("id")!);
}

/**
 * Refreshes a resource instance from the state, using the SSH connection settings in the current configuration if
 * available.
 */
export function readAgain(instance: PlannedInstance, provider: Provider): Promise<ReadResponse> {
  const { existing, type, config } = instance;
  const login = isNull(config) ? existing!.login : (config.data as ReadonlyMap<string, Value>).get("ssh");
  return provider.readResource({
    type: type.name,
    current: existing!.object,
    private: existing!.private,
    ...(existing!.driftMode && { driftMode: existing!.driftMode }),
    ...(login === undefined || isNull(login) || !isWhollyKnown(login) ? {} : { login }),
    sensitivePaths: existing!.marks.map(({ path }) => path),
  });
}

async function checkStoredObject(
  instance: PlannedInstance,
  provider: Provider,
): Promise<PreflightFailure | undefined> {
  const { existing, type, subject, decision, planned } = instance;
  const { state, diagnostics } = await readAgain(instance, provider);
  if (hasErrors(diagnostics))
    return { instance, diagnostics: withoutSecrets(diagnostics, existing!.object, existing!.marks) };
  // This check also passes if the host is unreachable, because the provider then returns the prior state with a
  // warning. The apply reports the connection error later.
  if (valuesEqual(state, existing!.object)) return undefined;
  const differing = findChangesSincePlan(type.schema, {
    prior: getFields(existing!.object)!,
    planned: decision.action === "update" ? getFields(planned) : undefined,
    now: getFields(state),
  });
  const outcome = decision.isIsolated ? "isolated" : "untouched";
  return differing && { instance, diagnostics: [hostChangedError(subject.address, differing, outcome)] };
}

/**
 * Checks that creating a resource will not overwrite something on the host, such as a file, that appeared or changed
 * after the plan was created.
 */
async function checkForUnplannedObject(
  instance: PlannedInstance,
  provider: Provider,
): Promise<PreflightFailure | undefined> {
  const { type, decision, planned, config } = instance;
  if (!isWhollyKnown(config) || decision.cover !== undefined) return undefined;
  if (decision.found === "different" && decision.removing === undefined) return undefined;
  const now = await provider.findExistingObject({ type: type.name, config, planned });
  if (!isUnplannedObject(decision, now)) return undefined;
  const outcome = decision.isIsolated ? "isolated" : "untouched";
  return { instance, diagnostics: [unplannedObjectError(displayName(instance.subject), outcome)] };
}
