/** @module Loads files from the controller for upload to a host. Large files are streamed. */
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import type { StreamedContent } from "../../host/ssh/index.ts";
import { getRegularFileSize, readRegular, streamFile } from "../../platform/files/read-regular.ts";
import type { LocalContent } from "../../resources/framework/operation.ts";
import { InstanceFailure } from "../provider-context.ts";
import { hashFile } from "../read/hash-file.ts";

/**
 * Returns the content of a local file, as a buffer if the file is small and as a stream otherwise.
 * @throws InstanceFailure if the file cannot be read or has changed since the plan
 */
export async function loadLocalContent({
  localPath,
  sha256,
}: LocalContent): Promise<Buffer | StreamedContent> {
  const { size, now } = await inspectLocalFile(localPath);
  if (now !== sha256) {
    throw new InstanceFailure(
      errorDiagnostic(
        "local-file-changed-since-plan",
        "Local file has changed since the plan",
        `The local file ${localPath} was modified after the plan was created. Create a new plan, then apply it.`,
      ),
    );
  }
  return size <= maxInlineBytes
    ? readRegular(localPath)
    : { size, sha256, open: () => streamChunks(localPath) };
}

/** Returns the content of a small local file. Returns undefined for a large file, which must be streamed instead. */
export async function loadSmallLocalContent(local: LocalContent): Promise<Buffer | undefined> {
  if ((await getRegularFileSize(local.localPath).catch(() => 0)) > maxInlineBytes) return undefined;
  const content = await loadLocalContent(local);
  return Buffer.isBuffer(content) ? content : undefined;
}

/**
 * The maximum size, in bytes, of a file that is uploaded in the same request as its install script. Larger files are
 * streamed.
 */
const maxInlineBytes = 32 * 1024;

async function* streamChunks(path: string): AsyncIterable<Buffer> {
  try {
    for await (const piece of streamFile(path)) yield piece as Buffer;
  } catch (error) {
    throw readFailure(path, error);
  }
}

async function inspectLocalFile(path: string): Promise<{ readonly size: number; readonly now: string }> {
  try {
    return { size: await getRegularFileSize(path), now: await hashFile(path) };
  } catch (error) {
    throw readFailure(path, error);
  }
}

const readFailure = (path: string, error: unknown): InstanceFailure =>
  new InstanceFailure(
    errorDiagnostic(
      "local-file-read-failed",
      "Failed to read local file",
      `The local file ${path} could not be read: ${systemErrorSentence(error)}`,
    ),
  );
