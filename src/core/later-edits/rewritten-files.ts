/**
 * @module Repeats an edit that holds now, but that an earlier `replace` step of the same run will undo (G1). Any other
 * pair of edits that undo each other is a conflict. A `replace` step is different, because it remains satisfied when a
 * later step changes the text that it wrote.
 */
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import type { TextFile } from "../../resources/framework/text/text-file.ts";
import type { PlannedValuesAndAction } from "../../revision/decide-instance-action.ts";
import { parseDriftPolicy } from "../../revision/drift-policy.ts";
import { getFields } from "../../revision/proposed-new-state.ts";
import { wasSkipped } from "../../revision/skipped-instances.ts";
import { isNull, isUnknown, type Value } from "../../values/value.ts";
import { lockKey } from "../apply/apply-lock.ts";
import { getSshBlock } from "../apply/apply-response.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/** Checks whether the steps of a resource type can undo a later edit without conflicting with it. */
export const rewritesText = (type: string): boolean => type === "conn3x_replace";

/** Returns the key of the file that an enabled step edits, and a function that applies the edit. */
function locateEdit(context: ProviderContext, kind: Kind, planned: Value) {
  if (kind.role !== "step" || kind.fileEdit === undefined) return undefined;
  if (isNull(planned) || wasSkipped(getFields(planned))) return undefined;
  const [session, object] = [findSession(context, getSshBlock(planned)), plainObject(planned)];
  const file = session && typeof object.path === "string" && lockKey(context, session, kind, object);
  return file ? { file, apply: (content: Buffer) => kind.fileEdit!.apply(object, content) } : undefined;
}

/**
 * Records the content that a file will have after the planned change of a `replace` step.
 *
 * @param facts the facts that the plan has read for the step, if any
 */
export function recordRewrite(context: ProviderContext, kind: Kind, planned: Value, facts: unknown): void {
  // With `-untrusted`, a repeated edit would reveal that the file contains a match.
  if (!rewritesText(kind.type) || facts === undefined || isCheckoutUntrusted()) return;
  const edit = locateEdit(context, kind, planned);
  if (edit === undefined) return;
  const before = context.rewrittenFiles.get(edit.file) ?? (facts as TextFile).content;
  const after = before && edit.apply(before);
  if (after !== undefined && !after.equals(before!)) context.rewrittenFiles.set(edit.file, after);
}

/** Checks whether a step that would not change its host has to repeat its edit after the `replace` steps that were planned before it. */
export function isUndoneByRewrite(
  context: ProviderContext,
  kind: Kind,
  { decision, planned }: PlannedValuesAndAction,
): boolean {
  if (context.rewrittenFiles.size === 0 || (decision.action !== "none" && decision.action !== "update"))
    return false;
  if (isUnknown(getFields(planned)!.get("revision")!)) return false;
  const edit = locateEdit(context, kind, planned);
  const content = edit && context.rewrittenFiles.get(edit.file);
  if (content === undefined) return false;
  const { mode, ignore } = parseDriftPolicy(getFields(planned)!);
  return mode === "enabled" && ignore.size === 0 && edit!.apply(content)?.equals(content) === false;
}
