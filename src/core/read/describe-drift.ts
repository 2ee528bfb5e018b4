/** @module Describes the drift that a refresh has found. */

import { isDeepStrictEqual } from "node:util";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import { describeDifferences } from "../../resources/framework/describe-differences.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { ReadResponse } from "../provider.ts";

/**
 * Builds human-readable descriptions of drift during the refresh, while the raw data from the host is still available.
 * This is skipped with `-untrusted`, because the descriptions could quote text from the host.
 */
export function describeDrift(
  kind: StepKind,
  expected: PlainObject,
  found: PlainObject,
  facts: unknown,
): Pick<ReadResponse, "differences"> {
  const hooks = kind.read.differences;
  if (hooks === undefined || isCheckoutUntrusted()) return {};
  const described = Object.keys(hooks).flatMap((name) => {
    if (isDeepStrictEqual(expected[name], found[name])) return [];
    const differences = describeDifferences(kind, name, { expected, found }, { facts });
    return differences === undefined ? [] : [[name, differences] as const];
  });
  return described.length === 0 ? {} : { differences: Object.fromEntries(described) };
}
