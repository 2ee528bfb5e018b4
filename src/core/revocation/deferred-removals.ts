/**
 * @module Completes a removal whose grants move to another file. Removals run before all other changes (rule X7), so the
 * old file keeps such a grant until the step that declares it has been applied.
 */

import { type Diagnostic, hasErrors, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getSshBlock } from "../../host/login/index.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { prependDiagnostics } from "../apply/apply-response.ts";
import { type Removal, type RemovalResult, removeAlone } from "../apply/remove-object.ts";
import { createProgress } from "../change/host-change.ts";
import { applyDiagnostic } from "../operations/partial-failure.ts";
import { getHostRecord } from "../ownership/step-scope.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import type { FileRevocation } from "./file-revocation.ts";

/** Removes the object of a step that declares grants, and registers the rest of the removal if some of them must wait. */
export async function removeOrDefer(first: Removal): Promise<RemovalResult> {
  let removal: Removal = first;
  let isWaiting = false;
  let unrevoked: readonly Diagnostic[] = [];
  const observe = (revocation: FileRevocation | undefined): void => {
    isWaiting = revocation?.isWaiting === true;
    unrevoked = revocation?.warnings ?? [];
    removal = { ...removal, declared: revocation?.declared };
  };
  const result = await removeAlone({ ...first, onRevocation: observe });
  for (const warning of unrevoked) first.progress.note?.(warning);
  if (!isWaiting) return result;

  const { deferredRemovals } = getHostRecord(first);
  async function resume(request: ApplyRequest): Promise<readonly Diagnostic[]> {
    const progress = createProgress(first.context, request, first.progress.hidesOutput === true);
    try {
      await removeAlone({ ...removal, progress, onRevocation: observe });
      if (!isWaiting) deferredRemovals.delete(resume);
      return progress.warnings;
    } catch (error) {
      deferredRemovals.delete(resume);
      const { summary, detail } = applyDiagnostic(first.kind, error, progress);
      return [unfinishedWarning(formatId(first.kind, first.prior), `${summary}: ${detail}`)];
    }
  }
  deferredRemovals.set(resume, formatId(first.kind, first.prior));
  // An external engine may have applied the other step in the meantime.
  for (const warning of await resume(first.request)) first.progress.note?.(warning);
  return result;
}

/** Continues the deferred removals on the host of a step that has just been applied. */
export async function resumeRemovals(
  context: ProviderContext,
  kind: StepKind,
  request: ApplyRequest,
  response: ApplyResponse,
): Promise<ApplyResponse> {
  const session = findSession(context, request.login ?? getSshBlock(request.planned));
  if (session === undefined) return response;
  const { deferredRemovals } = getHostRecord({ context, session, kind });
  const warnings: Diagnostic[] = [];
  for (const [resume, id] of deferredRemovals) {
    if (hasErrors(response.diagnostics))
      warnings.push(unfinishedWarning(id, "A step has failed before another file had them."));
    else warnings.push(...(await resume(request)));
  }
  return prependDiagnostics(warnings, response);
}

const unfinishedWarning = (id: string, cause: string): Diagnostic =>
  warningDiagnostic(
    "incomplete-removal",
    `Object was not completely removed: ${id}`,
    `${id} is no longer managed, but still has grants that other steps declare. ${cause}\nOnce those steps are applied, delete the grants from that file manually.`,
  );
