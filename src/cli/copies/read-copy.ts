/** @module Reads the content of one copy from its host, either to print it or to save it. */

import { isUtf8 } from "node:buffer";
import { join } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { escapeCiCommands, sanitizeText } from "../../diagnostics/terminal-text.ts";
import { fetchCopy, type Session, type StoredCopy } from "../../host/ssh/index.ts";
import type { TransferLimits } from "../fetch/fetch-options.ts";
import { HostFolder } from "../fetch/host-folder.ts";

export interface CopyRequest {
  readonly session: Session;
  readonly copy: StoredCopy;
  readonly limits: TransferLimits;
}

/** The local path of a saved copy, or the content to print. */
export type CopyContent = { readonly file: string } | { readonly content: string };

type CopyResult = CopyContent | { readonly problem: Diagnostic };

/** The size of the largest copy that is printed, in bytes. */
const maxPrintedBytes = 16 * 1024 * 1024;

/** Saves a copy in the local folder of its host. */
export async function saveCopy({ session, copy, limits }: CopyRequest, path: string): Promise<CopyResult> {
  const folder = new HostFolder(path);
  try {
    await fetchCopy(session, copy, limits, folder);
    folder.checkNotEmpty(`/${copy.id}`);
  } finally {
    folder.discardPartialFile();
  }
  const [failure] = folder.failed;
  return failure ? { problem: fetchError(copy, failure.reason) } : { file: join(path, copy.id) };
}

/**
 * Returns the text of a copy. Content that the terminal would escape is refused, so redirected output is never altered.
 * @param secrets the strings that make a copy private, or undefined if private content may be printed
 */
export async function readCopyText(
  { session, copy, limits }: CopyRequest,
  secrets: readonly string[] | undefined,
): Promise<CopyResult> {
  if (secrets !== undefined && copy.isPrivate) return { problem: privateCopyError(copy) };
  if ((copy.size ?? 0) > maxPrintedBytes) return { problem: unprintableCopyError(copy) };
  const chunks: Buffer[] = [];
  let isComplete = false;
  const ignore = (): void => {};
  await fetchCopy(
    session,
    copy,
    { ...limits, maxBytes: Math.min(limits.maxBytes, maxPrintedBytes) },
    {
      directory: ignore,
      beginFile: ignore,
      omitted: ignore,
      write: (chunk) => chunks.push(chunk),
      endFile(isRead) {
        isComplete = isRead;
      },
    },
  );
  if (!isComplete) return { problem: fetchError(copy, "cannot be read on the host") };
  const bytes = Buffer.concat(chunks);
  const content = bytes.toString();
  if (secrets?.some((secret) => content.includes(secret))) return { problem: privateCopyError(copy) };
  const isPrintable = isUtf8(bytes) && escapeCiCommands(sanitizeText(content)) === content;
  return isPrintable ? { content } : { problem: unprintableCopyError(copy) };
}

const fetchError = ({ id }: StoredCopy, reason: string): Diagnostic =>
  errorDiagnostic("copy-fetch-failed", "Failed to fetch the copy", `${id}: ${reason}.`);

const privateCopyError = ({ id }: StoredCopy): Diagnostic =>
  errorDiagnostic(
    "private-copy",
    "Copy is private",
    `The original of ${id} was not readable by every user, or may contain a secret. Save the copy with -out=DIR, or print it with -show-private.`,
  );

const unprintableCopyError = ({ id }: StoredCopy): Diagnostic =>
  errorDiagnostic(
    "unprintable-copy",
    "Copy cannot be printed",
    `The copy ${id} is too large to print, or contains bytes that a terminal or a CI runner would interpret. Save it with -out=DIR.`,
  );
