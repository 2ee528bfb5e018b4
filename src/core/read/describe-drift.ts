/** @module Describes the drift that a refresh has found. */

import { isDeepStrictEqual } from "node:util";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import { describeDifferences } from "../../resources/framework/describe-differences.ts";
import { toPlanRequest } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { isNull, type Value } from "../../values/value.ts";
import { hasLaterEdits } from "../later-edits/conceal-edits.ts";
import type { StepScope } from "../ownership/step-scope.ts";
import type { ReadResponse } from "../provider.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { listLocalSources } from "./list-local-sources.ts";
import { inspectLocalFiles } from "./local-files.ts";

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

/** Checks whether a stored object has only the hash of the content that its kind can show as a diff. */
export const hasCopiedContent = ({ type, plan }: StepKind, stored: Value): boolean =>
  plan?.contents !== undefined && !isNull(stored) && listLocalSources(type, stored).length > 0;

/** Reads the content of a copied file that has drifted, under the same restrictions as a plan. */
export async function readDriftedContent(
  { context, session, kind }: StepScope,
  applied: Value,
): Promise<Pick<ReadResponse, "contents">> {
  if (!hasCopiedContent(kind, applied) || hasLaterEdits(applied) || isCheckoutUntrusted()) return {};
  const object = plainObject(applied);
  const found = await context.facts.read(session, kind, object, "plan_check");
  if (found.state !== "present") return {};
  const localFiles = await inspectLocalFiles(kind, applied, context.ansibleScans);
  const request = { ...toPlanRequest(kind, object), facts: found.facts, localFiles };
  return { contents: kind.plan!.contents!(request, true) };
}
