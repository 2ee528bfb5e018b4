/**
 * @module Finds an edit that is up to date, but that an earlier `replace` step of the same run will undo. Any other
 * pair of edits that undo each other is a conflict. A `replace` step is different, because it remains satisfied when a
 * later step changes the text that it wrote.
 */
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { applyEdit } from "../../resources/framework/text/file-edit.ts";
import type { TextFile } from "../../resources/framework/text/text-file.ts";
import type { Value } from "../../values/value.ts";
import { lockKey } from "../apply/apply-lock.ts";
import { getSshBlock } from "../apply/apply-response.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import { withWriteOnly } from "../stored/write-only-settings.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/** Checks whether the steps of a resource type can undo a later edit without conflicting with it. */
export const rewritesText = (type: string): boolean => type === "conn3x_replace";

/** Returns the key of the file that an enabled step edits, and a function that applies the edit. */
function locateEdit(context: ProviderContext, kind: Kind, planned: Value, config = planned) {
  if (kind.role !== "step" || kind.occupies.editedFile === undefined) return undefined;
  const [session, object] = [
    findSession(context, getSshBlock(planned)),
    withWriteOnly(kind.schema, plainObject(planned), config),
  ];
  const file = session && typeof object.path === "string" && lockKey(context, session, kind, object);
  return file ? { file, apply: (content: Buffer) => applyEdit(kind, object, content) } : undefined;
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

/** Checks whether a step has to repeat its edit after the `replace` steps that were planned before it. */
export function isUndoneByRewrite(
  context: ProviderContext,
  kind: Kind,
  planned: Value,
  config: Value,
): boolean {
  const edit = context.rewrittenFiles.size === 0 ? undefined : locateEdit(context, kind, planned, config);
  const content = edit && context.rewrittenFiles.get(edit.file);
  return content !== undefined && edit!.apply(content)?.equals(content) === false;
}
