/** @module Repeats a failed create or update, as the `retries` block of its step requests. */
import { setTimeout as delay } from "node:timers/promises";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import type { BigFloat } from "../../values/big-float.ts";
import { durationHint, parseDurationValue } from "../../values/duration.ts";
import type { ReportEntry } from "../../values/report-entry.ts";
import { isNull, isUnknown, type Value } from "../../values/value.ts";
import type { ApplyRequest, ApplyResponse, Provider, RetryPolicy } from "../provider.ts";

/**
 * Reads the values of a `retries` block. A setting that is omitted, null or unknown has its default.
 *
 * @param report receives the error about an invalid setting
 */
export function readRetryPolicy(
  get: (name: keyof RetryPolicy) => Value | undefined,
  report: (name: keyof RetryPolicy, error: Diagnostic) => void,
): RetryPolicy {
  const read = (name: keyof RetryPolicy, parse: (value: Value) => number | undefined, error: Diagnostic) => {
    const value = get(name);
    if (value === undefined || isNull(value) || isUnknown(value)) return undefined;
    const parsed = parse(value);
    if (parsed === undefined) report(name, error);
    return parsed;
  };
  return {
    attempts: read("attempts", parseAttemptCount, invalidAttemptsError) ?? 3,
    interval: read("interval", parseDurationValue, invalidDurationError) ?? 5000,
  };
}

function parseAttemptCount({ data }: Value): number | undefined {
  const number = typeof data === "string" ? Number(data) : (data as BigFloat | null)?.toNumber?.();
  const isValid = number !== undefined && Number.isInteger(number) && number >= 1;
  return isValid ? number : undefined;
}

const invalidAttemptsError = errorDiagnostic(
  "invalid-retry-attempts",
  "Invalid number of attempts",
  'The setting "attempts" must be a whole number of at least 1.',
);

export const invalidDurationError = errorDiagnostic("invalid-duration", "Invalid duration", durationHint);

/** Applies a request until it succeeds, its attempts are used up, or `stopping` is aborted. */
export async function applyWithRetries(
  { planResource, applyResource }: Pick<Provider, "planResource" | "applyResource">,
  stopping: AbortSignal,
  first: ApplyRequest,
): Promise<ApplyResponse> {
  const { retries, type, prior, config, onBegin } = first;
  if (retries === undefined) return applyResource(first);
  let request = first;
  let mayBeComplete: true | undefined;
  let isHostUntouched = true;
  const earlier: ReportEntry[] = [];
  for (let attempt = 1; ; attempt++) {
    let { plannedPrivate } = request;
    const latest = await applyResource({
      ...request,
      hasFailedAttempt: !isHostUntouched,
      onBegin(seen, object) {
        plannedPrivate = seen;
        return onBegin?.(seen, object);
      },
    });
    mayBeComplete ??= latest.mayBeComplete;
    if (latest.isHostUntouched !== true) isHostUntouched = false;
    const response = {
      ...latest,
      isHostUntouched,
      ...(mayBeComplete && { mayBeComplete }),
      // The earlier attempts may have changed the host.
      ...(earlier.length > 0 && { report: [...earlier, ...(latest.report ?? [])], idle: undefined }),
    };
    const error = response.diagnostics.find(({ severity }) => severity === "error");
    if (error === undefined || attempt >= retries.attempts) return response;
    if (latest.report)
      earlier.push(...latest.report, { title: `attempt ${attempt} failed`, output: error.detail });
    await delay(retries.interval, undefined, { signal: stopping }).catch(() => undefined);
    if (stopping.aborted || first.mayRetry?.() === false) return response;
    if (!isNull(prior)) {
      // The private data records whether the failed attempt changed the host, in which case handlers must run.
      request = { ...request, plannedPrivate: response.private };
      continue;
    }
    // A create is planned again with the private data of the failed attempt. Otherwise a half-created object would be
    // mistaken for one that already existed.
    const replanned = await planResource({ type, prior, config, priorPrivate: plannedPrivate });
    if (hasErrors(replanned.diagnostics)) continue;
    request = { ...request, planned: replanned.planned, plannedPrivate: replanned.private };
  }
}
