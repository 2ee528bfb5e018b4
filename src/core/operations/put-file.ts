/** @module Runs the operations that write files on a host. */

import { addOutputSecrets } from "../../diagnostics/program-output.ts";
import type { Script } from "../../host/shell/script.ts";
import {
  HostError,
  hiddenFromLog,
  type NewFileUploadRequest,
  PipelineAbortedError,
  type RequestPipelinePosition,
  type Session,
  type UploadListener,
} from "../../host/ssh/index.ts";
import type { PutOperation } from "../../resources/framework/operation.ts";
import { loadLocalContent } from "./load-upload-files.ts";

/** Options for pipelining an operation with other requests in the host's persistent shell, and for tracking its upload. */
export interface OperationPipelineOptions {
  readonly link?: RequestPipelinePosition | undefined;
  readonly onUpload?: UploadListener | undefined;
  /** Shell code that must precede the operation's script. */
  readonly prelude?: Script | undefined;
}

export interface PutFileOptions {
  /** Whether to omit the validation command and its output from logs. */
  readonly hidesOutput?: boolean;
  /** Checks whether the content of a file may contain secrets that the step's settings do not identify. */
  readonly isPrivateContent?: (content: string | undefined, file: Pick<PutOperation, "mode">) => boolean;
}

/** Writes one file on a host. If its validation fails, quotations of private content are masked in the error. */
export async function putFile(
  session: Session,
  { content, oldContent: _, ...request }: PutOperation,
  { hidesOutput, isPrivateContent }: PutFileOptions,
  { link, onUpload, prelude }: OperationPipelineOptions,
): Promise<void> {
  const written = hidesOutput ? { written: hiddenFromLog } : {};
  const bytes = Buffer.isBuffer(content) ? content : await loadLocalContent(content);
  try {
    await session.put({ ...request, ...written, ...(link && { link }), content: bytes, onUpload, prelude });
  } catch (error) {
    if (!(error instanceof HostError) || error.code !== "invalid") throw error;
    const text = Buffer.isBuffer(bytes) ? bytes.toString("utf8") : undefined;
    if (isPrivateContent?.(text, request)) {
      const publicText = `${request.path} ${request.validate}`;
      addOutputSecrets(error.advice, text === undefined ? undefined : { texts: [text], publicText });
    }
    throw error;
  }
}

/**
 * Writes several new files in one request.
 * @returns one promise for each file; the files after a failed one reject with `PipelineAbortedError`
 */
export function putNewFiles(
  session: Session,
  files: readonly NewFileUploadRequest[],
  link: RequestPipelinePosition | undefined,
): readonly Promise<undefined>[] {
  const result = session.putNew(files, link);
  return files.map(async (_, i) => {
    const { placed, error } = await result;
    if (i >= placed) throw i === placed ? error : new PipelineAbortedError(session.login.host);
    return undefined;
  });
}
