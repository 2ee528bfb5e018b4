/**
 * @module Derives the content of a file, its hash and its size from the settings.
 */
import { isUtf8 } from "node:buffer";
import {
  type ContentChange,
  computeSha256,
  type Desired,
  definiteValue,
  type FileFacts,
  formatContentPlaceholder,
  hasDesiredHash,
  isPrivateMode,
  type LocalContent,
  type LocalFiles,
  type ModifyRequest,
  type Planned,
  type Requirement,
  requireOwnerAndGroup,
  spaceCheckThreshold,
  toContentPlaceholder,
  Unknown,
} from "../../framework/index.ts";
import { hasDifferentContent } from "./facts.ts";
import { contentSettings, type FileSettings } from "./schema.ts";

const inlineSettings = ["content", "content_base64", "secret_content"] as const;

/**
 * Plans `sha256` as soon as the content is known. If content drift is ignored, the hash from the state is kept. The
 * hash is null for secret content, because a short secret could be brute-forced from it.
 */
export function planHash({ diff, localFiles }: ModifyRequest<FileSettings>): void {
  if (inlineSettings.some((name) => diff.isIgnored(name))) return;
  const secret = diff.config("secret_content");
  if (!contentSettings.every((name) => diff.isKnown(name)) || secret instanceof Unknown) {
    diff.setNewComputed("sha256");
    return;
  }
  if (secret !== null) {
    diff.setNew("sha256", null);
    return;
  }
  const source = definiteValue(diff.get("source"));
  if (source === undefined) {
    const bytes = getInlineContent({
      content: diff.get("content"),
      content_base64: diff.get("content_base64"),
      secret_content: null,
    });
    if (bytes !== undefined) diff.setNew("sha256", computeSha256(bytes));
    return;
  }
  const file = localFiles.get(source);
  if (file?.state === "file") {
    // The local file can be edited without any change to the `source` setting.
    const isEdited = file.sha256 !== diff.lastApplied("sha256");
    if (isEdited || !diff.isIgnored("source")) diff.setNew("sha256", file.sha256);
  } else {
    const reason = file?.why ?? "it was not loaded for this plan";
    diff.veto(
      "source",
      "local-file-read-failed",
      "Failed to read local file",
      `Could not read ${source} on the controller: ${reason}.`,
    );
  }
}

/** Returns the desired content and its hash, or undefined if the content is externally managed. */
export function getDesiredContent(
  desired: Desired<FileSettings>,
): { readonly content: Buffer | LocalContent; readonly sha256: string } | undefined {
  if (desired.source !== null) {
    // The hash was computed during the plan. If it is missing, the write fails its checksum verification.
    const sha256 = String(desired.sha256);
    return { content: { localPath: desired.source, sha256 }, sha256 };
  }
  const content = getInlineContent(desired);
  return content === undefined ? undefined : { content, sha256: computeSha256(content) };
}

/**
 * Returns the bytes of `content`, `content_base64` or `secret_content`, or undefined if none of them is set and known.
 */
function getInlineContent(
  settings: Pick<Planned<FileSettings>, (typeof inlineSettings)[number]>,
): Buffer | undefined {
  const base64 = definiteValue(settings.content_base64);
  if (base64 !== undefined) return Buffer.from(base64, "base64");
  const text = definiteValue(settings.content) ?? definiteValue(settings.secret_content);
  return text === undefined ? undefined : Buffer.from(text, "utf8");
}

interface FileContentRequest {
  readonly planned: Planned<FileSettings>;
  readonly localFiles: LocalFiles;
}

/**
 * Returns the requirements for writing the file: its owner and group, and free disk space if the content is large. The
 * full size is required because the old file remains until the new one is complete.
 */
export function listFileRequirements({
  planned,
  localFiles,
}: FileContentRequest): readonly Requirement<FileFacts>[] {
  const owners = requireOwnerAndGroup(planned);
  const [attribute, bytes] = measureContent(planned, localFiles) ?? ["content", 0];
  if (bytes <= spaceCheckThreshold) return owners;
  const space: Requirement<FileFacts> = {
    type: "space",
    path: planned.path,
    bytes,
    attribute,
    isMet: (found) =>
      found.state === "present" && found.facts.kind === "file" && hasDesiredHash(found.facts.sha256, planned),
  };
  return [...owners, space];
}

/** Returns the setting that provides the content and its size in bytes, or undefined while they are unknown. */
function measureContent(
  { content, content_base64: base64, source, secret_content: secret }: Planned<FileSettings>,
  localFiles: LocalFiles,
): readonly [attribute: keyof FileSettings, bytes: number] | undefined {
  if (typeof content === "string") return ["content", Buffer.byteLength(content)];
  if (typeof base64 === "string") return ["content_base64", Buffer.byteLength(base64, "base64")];
  if (typeof secret === "string") return ["secret_content", Buffer.byteLength(secret)];
  const file = typeof source === "string" ? localFiles.get(source) : undefined;
  return file?.state === "file" ? ["source", file.size] : undefined;
}

/**
 * Returns the old and new content for the plan's diff if the state does not contain them, which is the case for
 * `source` and for private files. If either text cannot be shown, both are replaced with placeholders that give their
 * sizes.
 */
export function compareContents({
  planned,
  facts,
  localFiles,
}: FileContentRequest & { readonly facts: FileFacts }): ContentChange | undefined {
  if (facts.kind !== "file" || !hasDifferentContent(facts, planned)) return undefined;
  const { content, size, lineCount, mode } = facts;
  const sourcePath = definiteValue(planned.source);
  if (sourcePath === undefined) {
    const bytes = isPrivateMode(mode) ? getInlineContent(planned) : undefined;
    return bytes && { before: formatContentPlaceholder(size, lineCount), after: toContentPlaceholder(bytes) };
  }
  const source = localFiles.get(sourcePath);
  if (source?.state !== "file") return undefined;
  if (content !== undefined && isUtf8(content) && source.text !== undefined)
    return { before: content.toString("utf8"), after: source.text };
  const lines = source.text === undefined ? undefined : source.text.split("\n").length - 1;
  return {
    before: formatContentPlaceholder(size, lineCount),
    after: formatContentPlaceholder(source.size, lines),
  };
}
