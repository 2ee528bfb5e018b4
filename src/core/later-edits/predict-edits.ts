/**
 * @module Recognises a file that already has its later edits although the delivering step has no record of them. That is
 * the case if another tool has configured the host.
 */
import { getRegularFileSize, readRegular } from "../../platform/files/read-regular.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { hasUnknown } from "../../resources/framework/known-setting-values.ts";
import type { LaterEdit } from "../../resources/framework/later-edits.ts";
import { buildApplyOperations } from "../../resources/framework/step-lifecycle.ts";
import { applyEdit } from "../../resources/framework/text/file-edit.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { computeSha256 } from "../../values/sha256.ts";
import { toEditStep } from "./edit-step.ts";

/** The size in bytes of the largest local file that is loaded to predict its edits. */
const maxSourceBytes = 16 * 1024 * 1024;

/**
 * Returns the content that a step would write to a path. Returns undefined if a setting is unknown, or if only the host
 * can produce the content, as for an archive.
 *
 * @param sha256 the hash of the content that the step delivers
 */
export async function loadDeliveredContent(
  kind: StepKind,
  settings: PlainObject,
  found: ReadResult<unknown>,
  { path, sha256 }: { readonly path: string; readonly sha256: string },
): Promise<Buffer | undefined> {
  const isOpen = (name: string) => hasUnknown(settings[name]!) && !kind.schema.attributes[name]?.computed;
  if (Object.keys(settings).some(isOpen)) return undefined;
  const known = Object.entries(settings).map(([name, value]) => [name, hasUnknown(value) ? null : value]);
  const put = buildApplyOperations(kind, { object: Object.fromEntries(known), found }).find(
    (operation) => operation.do === "put" && removeExtraSlashes(operation.path) === path,
  );
  if (put?.do !== "put") return undefined;
  // The step itself reports a file that cannot be read.
  const content = Buffer.isBuffer(put.content)
    ? put.content
    : await readSource(put.content.localPath).catch(() => undefined);
  return content !== undefined && computeSha256(content) === sha256 ? content : undefined;
}

const readSource = async (path: string): Promise<Buffer | undefined> =>
  (await getRegularFileSize(path)) > maxSourceBytes ? undefined : readRegular(path);

/** Returns the SHA-256 of a content after the edits. Returns undefined if an edit fails or would change the result again. */
export function predictEditedHash(delivered: Buffer, edits: readonly LaterEdit[]): string | undefined {
  const steps = edits.map(toEditStep).filter((step) => (step?.amends ?? "content") === "content");
  const apply = (content: Buffer | undefined, step: (typeof steps)[number]) => {
    if (content === undefined || step?.kind.occupies.editedFile === undefined) return undefined;
    return applyEdit(step.kind, step.object, content);
  };
  const edited = steps.reduce(apply, delivered);
  if (edited === undefined) return undefined;
  const isStable = steps.every((step) => apply(edited, step)?.equals(edited));
  return isStable ? computeSha256(edited) : undefined;
}
