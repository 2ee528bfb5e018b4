/**
 * @module Derives the content of a file, its hash and its size from the settings.
 */
import { isUtf8 } from "node:buffer";
import type { Claim } from "../../framework/index.ts";
import {
  type ContentChange,
  computeSha256,
  type Desired,
  definiteValue,
  type FileFacts,
  formatContentPlaceholder,
  getSecretContent,
  hasPrivateContent,
  type LocalContent,
  type LocalFiles,
  type ModifyRequest,
  type Planned,
  spaceCheckThreshold,
  toContentPlaceholder,
  Unknown,
} from "../../framework/index.ts";
import { decodeForDiff, hasDifferentContent } from "./facts.ts";
import { contentSettings, type FileSettings } from "./schema.ts";

const inlineSettings = ["content", "content_base64", "secret_content"] as const;

/**
 * Sets the planned value of `sha256` once the file's content is known. If content drift is ignored, the hash from the
 * state is kept. The hash is null for secret content, because a short secret could be brute-forced from it.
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
      secret_encoding: null,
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

/**
 * Returns the content to write and its hash. Returns undefined if Conn3x does not manage the content because content
 * drift is ignored.
 */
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
  settings: Pick<Planned<FileSettings>, (typeof inlineSettings)[number] | "secret_encoding">,
): Buffer | undefined {
  const base64 = definiteValue(settings.content_base64);
  if (base64 !== undefined) return Buffer.from(base64, "base64");
  const text = definiteValue(settings.content);
  return text === undefined ? getSecretContent(settings) : Buffer.from(text, "utf8");
}

interface FileContentInputs {
  readonly planned: Planned<FileSettings>;
  readonly localFiles: LocalFiles;
}

/** Returns the claim on the disk space for a large file. */
export function needDiskSpace({ planned, localFiles }: FileContentInputs): readonly Claim[] {
  const [setting, bytes] = measureContent(planned, localFiles) ?? ["content", 0];
  return bytes > spaceCheckThreshold
    ? [{ key: [`space:${planned.path}`], role: "needs", value: String(bytes), setting }]
    : [];
}

/**
 * Returns the name of the setting that supplies the file's content, and the content's size in bytes. Returns undefined
 * if the content is unknown until apply.
 */
function measureContent(
  planned: Planned<FileSettings>,
  localFiles: LocalFiles,
): readonly [attribute: keyof FileSettings, bytes: number] | undefined {
  const { content, content_base64: base64, source } = planned;
  if (typeof content === "string") return ["content", Buffer.byteLength(content)];
  if (typeof base64 === "string") return ["content_base64", Buffer.byteLength(base64, "base64")];
  const secret = getSecretContent(planned);
  if (secret !== undefined) return ["secret_content", secret.length];
  const file = typeof source === "string" ? localFiles.get(source) : undefined;
  return file?.state === "file" ? ["source", file.size] : undefined;
}

/**
 * Returns the old and new file content for the plan's diff when the state does not store it. This applies to files
 * that are or were copied from `source`, and files that are not world-readable. A version that cannot be shown, or that
 * the settings contain, is summarised by size.
 */
export function compareContents(
  { planned, facts, localFiles }: FileContentInputs & { readonly facts: FileFacts },
  wasCopied: boolean,
): ContentChange | undefined {
  if (facts.kind !== "file" || !hasDifferentContent(facts, planned)) return undefined;
  const { content, size, lineCount } = facts;
  const sourcePath = definiteValue(planned.source);
  if (sourcePath === undefined) {
    const bytes = hasPrivateContent(facts) || wasCopied ? getInlineContent(planned) : undefined;
    const before = (content && decodeForDiff(content)) ?? formatContentPlaceholder(size, lineCount);
    return bytes && { before, after: toContentPlaceholder(bytes) };
  }
  const source = localFiles.get(sourcePath);
  if (source?.state !== "file" || source.sha256 !== planned.sha256) return undefined;
  if (content !== undefined && isUtf8(content) && source.text !== undefined)
    return { before: content.toString("utf8"), after: source.text };
  const lines = source.text === undefined ? undefined : source.text.split("\n").length - 1;
  return {
    before: formatContentPlaceholder(size, lineCount),
    after: formatContentPlaceholder(source.size, lines),
  };
}
