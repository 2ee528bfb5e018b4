/**
 * @module Plans the unset owner, group and mode of a file with `secret_content`. Where other users can replace the file,
 * the apply uses the planned values, and writes the unknown ones as for a new file (see `PutFileRequest.isSecret`).
 */

import {
  type CheckRequest,
  type Diagnostic,
  definiteValue,
  type FileFacts,
  isFile,
  type ModifyRequest,
  metadataSettingNames,
  observeMetadata,
  type PartialValues,
  type PathFacts,
  type PlanContext,
  type PlanRequest,
  resolveMode,
  setIdBits,
  usesSecretForm,
  warnAboutSecretOwner,
} from "../../framework/index.ts";
import type { FileSettings } from "./schema.ts";

/** Discards the metadata that has changed together with the content, because the file may have been replaced. */
export function resetReplacedMetadata({ diff }: ModifyRequest<FileSettings>): void {
  if (diff.config("secret_content") === null || diff.isIgnored("secret_content")) return;
  // A file that has the previous secret is the one that Conn3x wrote, or comes from someone who could read that file.
  if (diff.prior("secret_intact") === true) return;
  for (const name of metadataSettingNames)
    if (diff.config(name) === null && !diff.isIgnored(name) && diff.prior(name) !== diff.lastApplied(name))
      diff.setNewComputed(name);
}

/** Plans the metadata of the file that a new step adopts, so that a file that is planted later does not get the secret. */
export function pinAdoptedMetadata({
  planned,
  facts,
  isSet,
}: PlanRequest<FileSettings> & { readonly facts: FileFacts | undefined }): PartialValues<FileSettings> {
  if (!usesSecretForm(planned)) return {};
  // Unknown values are returned too, because the final plan repeats them.
  let values: Pick<typeof planned, "mode" | "owner" | "group"> = planned;
  if (facts?.kind === "file" && facts.shared && isFile(facts, planned)) {
    const found = observeMetadata({ ...facts, mode: facts.mode & ~setIdBits }, { owner: planned.owner });
    if (isSet("owner") ? found.owner === planned.owner : !facts.planted) values = found;
  }
  return Object.fromEntries(
    metadataSettingNames.flatMap((name) => (isSet(name) ? [] : [[name, values[name]]])),
  );
}

/** Warns before a step first writes a secret or private content to a file that other users can read. */
export function warnOfAdoptedFile({
  planned,
  prior,
  facts,
  context,
}: CheckRequest<FileSettings, FileFacts | null>): readonly Diagnostic[] {
  if (facts?.kind !== "file" || !isFile(facts, planned)) return [];
  const { path, owner, group, mode } = planned;
  const bits = typeof mode === "string" ? (resolveMode(mode) ?? 0) : facts.mode;
  if (!usesSecretForm(planned)) {
    const get = (name: "owner" | "group" | "mode") => (context?.isConfigured?.(name) ? planned[name] : null);
    // A file that has the previous content is the one that Conn3x wrote, or comes from someone who could read that file.
    const isIntact = prior?.path === path && !context?.hasDrifted?.("sha256");
    if (get("mode") === null || bits & 0o004 || (isIntact && !(facts.mode & 0o004))) return [];
    const named = { owner: get("owner"), group: get("group") };
    return warnAboutKeptReader(path, facts, { ...named, bits }, context);
  }
  if (prior && usesSecretForm(prior) && prior.path === path) return [];
  const isNamed = typeof owner === "string";
  if (isNamed && facts.shared && observeMetadata(facts, { owner }).owner !== owner) return [];
  const named = { owner: isNamed ? facts.owner : null, group: definiteValue(group) ?? null };
  return warnAboutKeptReader(path, facts, { ...named, bits }, context);
}

/**
 * Warns if an existing file keeps an untrusted owner or group that can read it.
 *
 * @param desired the permission bits, and the owner and group of the step, which are null if it does not set them
 */
export function warnAboutKeptReader(
  path: string,
  file: Pick<PathFacts, "uid" | "gid" | "owner" | "group" | "shared">,
  desired: { readonly owner: unknown; readonly group: unknown; readonly bits: number },
  context: PlanContext | undefined,
): readonly Diagnostic[] {
  const warnings = desired.owner === null ? warnAboutSecretOwner(path, file, "owner", context) : [];
  // A user can rename a file that their group can read to the path. The owner's private group adds no reader.
  const keepsGroup = file.shared && desired.group === null && file.group !== (desired.owner ?? file.owner);
  if (warnings.length > 0 || !keepsGroup || !(desired.bits & 0o040)) return warnings;
  return warnAboutSecretOwner(path, { uid: file.gid, owner: file.group }, "group", context);
}
