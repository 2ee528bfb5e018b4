/**
 * @module The bytes of a file on the controller, for the host: read while they are sent.
 */
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import type { StreamedContent } from "../../host/ssh/index.ts";
import { readRegular, sizeOfRegular, streamFile } from "../../platform/files/read-regular.ts";
import type { LocalContent } from "../../resources/framework/operation.ts";
import { Failure } from "../context.ts";
import { hashFile } from "../read/local-files.ts";

/** @throws Failure when the file cannot be read, or is not the one that was planned with any more */
export async function localContent({ localPath, sha256 }: LocalContent): Promise<Buffer | StreamedContent> {
  const { size, now } = await look(localPath);
  if (now !== sha256) {
    throw new Failure(
      errorDiagnostic(
        "local-file-changed-since-plan",
        "Local file has changed since the plan",
        `The local file ${localPath} was modified after the plan was created. Create a new plan, then apply it.`,
      ),
    );
  }
  return size <= largestWhole ? readRegular(localPath) : { size, sha256, open: () => pieces(localPath) };
}

/** As {@link localContent}; undefined for a file that would be streamed, which is not read. */
export async function smallLocalContent(local: LocalContent): Promise<Buffer | undefined> {
  if ((await sizeOfRegular(local.localPath).catch(() => 0)) > largestWhole) return undefined;
  const content = await localContent(local);
  return Buffer.isBuffer(content) ? content : undefined;
}

/** Bytes; smaller files travel with the script that puts them in place. */
const largestWhole = 32 * 1024;

async function* pieces(path: string): AsyncIterable<Buffer> {
  try {
    for await (const piece of streamFile(path)) yield piece as Buffer;
  } catch (error) {
    throw unreadable(path, error);
  }
}

async function look(path: string): Promise<{ readonly size: number; readonly now: string }> {
  try {
    return { size: await sizeOfRegular(path), now: await hashFile(path) };
  } catch (error) {
    throw unreadable(path, error);
  }
}

const unreadable = (path: string, error: unknown): Failure =>
  new Failure(
    errorDiagnostic(
      "local-file-read-failed",
      "Failed to read local file",
      `The local file ${path} could not be read: ${systemErrorSentence(error)}`,
    ),
  );
