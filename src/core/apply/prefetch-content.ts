/** @module Fetches the content of a step before its turn (rule X14). */

import { getFacts } from "../../resources/framework/fact-query.ts";
import { toDesired } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { kinds } from "../../resources/index.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { getFields, isWhollyKnown } from "../../values/nested-values.ts";
import { listPathRoles } from "../../values/schema/attribute-flags.ts";
import { attributeEntries, type BlockSchema } from "../../values/schema/schema.ts";
import type { Value } from "../../values/value.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";
import { isSkippedInImage } from "../hosts/image-hosts.ts";
import { performOperations } from "../operations/perform-operations.ts";
import { findRefusal } from "../path-rule/check-paths.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import { InstanceFailure, type ProviderContext, toDiagnostic } from "../provider-context.ts";
import { failureResponse } from "./apply-response.ts";
import { readBeforeApply } from "./converge.ts";
import { type DecodedStep, decodeStep } from "./decoded-step.ts";
import { createPrefetchDirectory, listPrefetchDirectories, removePrefetched } from "./prefetch-directory.ts";

const advice =
  "The old object was not deleted. If the new content only becomes available during the apply, set create_before_destroy = true in the lifecycle block of the step.";

/** Checks whether the steps of a resource type can fetch their content in advance. */
export function canPrefetch(type: string): boolean {
  const kind = kinds.get(type);
  return kind?.role === "step" && kind.execution?.prefetch !== undefined;
}

/** Checks whether the steps of a resource type can fetch their content while earlier steps run. */
export function canPrefetchInBackground(type: string): boolean {
  const kind = kinds.get(type);
  return kind?.role === "step" && kind.execution?.prefetchInBackground !== undefined;
}

/** Implements `Provider.prefetchInBackground`. */
export async function prefetchInBackground(
  context: ProviderContext,
  [leading = [], ...later]: readonly (readonly ApplyRequest[])[],
): Promise<void> {
  const kind = context.kinds.get(later[0]![0]!.type) as StepKind;
  const decode = (requests: readonly ApplyRequest[]) =>
    requests
      .filter(({ planned }) => !wasSkipped(getFields(planned)))
      .map((request) => decodeStep(context, kind, request));
  const groups = later.map(decode);
  const job = kind.execution!.prefetchInBackground!(
    groups.map((steps) => steps.map(({ desired }) => toDesired(kind, desired, false))),
  );
  if (job !== undefined) await createPrefetchDirectory([...groups.flat(), ...decode(leading)], job);
}

/** Returns the known paths that a step reads on its host. An earlier step that writes one of them is prefetched too. */
export const listReadPaths = (schema: BlockSchema, planned: Value): readonly string[] =>
  attributeEntries(schema)
    .filter(([, attribute]) => listPathRoles(attribute).some(({ role }) => role === "read"))
    .map(([name]) => getFields(planned)?.get(name)?.data)
    .filter((path) => typeof path === "string");

/** Implements `Provider.prefetch`. */
export async function prefetchContent(
  context: ProviderContext,
  request: ApplyRequest,
  followsChanges: boolean,
): Promise<ApplyResponse> {
  const kind = context.kinds.get(request.type)!;
  try {
    const planned = getFields(request.planned)!;
    const isLocated = ["id", "ssh"].every((name) => isWhollyKnown(planned.get(name)!));
    if (kind.role === "step" && kind.execution?.prefetch && isLocated && !wasSkipped(planned)) {
      const work = decodeStep(context, kind, request);
      // The host removes the directory if the connection is closed as idle.
      await work.session.access.holdConnection(() => prefetch(work, followsChanges));
    }
    return { state: request.prior, private: request.plannedPrivate, diagnostics: [] };
  } catch (error) {
    const diagnostic = toDiagnostic(error);
    const detail = error instanceof InstanceFailure ? `${diagnostic.detail}\n\n${advice}` : diagnostic.detail;
    return failureResponse(request, { ...diagnostic, detail });
  }
}

async function prefetch(work: DecodedStep, followsChanges: boolean): Promise<void> {
  const { session, kind, desired, progress } = work;
  if (isSkippedInImage(kind, desired)) return;
  const found = await readBeforeApply(work);
  // The step reports these problems itself, unless an earlier step resolves them.
  if (found.state === "unreadable" || findRefusal(work.pathCheck.paths) !== undefined) return;
  const directory = await createPrefetchDirectory([work]);
  const request = {
    desired: toDesired(kind, desired, false),
    facts: getFacts(found) ?? kind.read.absent,
    directory,
    followsChanges,
    isUpdate: !work.isCreate,
  };
  const operations = [
    ...(isWhollyKnown(work.request.config) ? kind.execution!.prefetch!(request) : []),
    ...(kind.execution!.verifyInputs?.(request, listPrefetchDirectories(work)) ?? []),
  ];
  try {
    await performOperations(getHousekeepingWriter(session), operations, progress);
  } catch (error) {
    await removePrefetched(work);
    throw error;
  }
}
