/** @module Runs the operations that write files on a host. */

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

/**
 * Writes one file on a host. If `hidesOutput` is true, the content and the validation output are hidden from logs and
 * errors.
 */
export async function putFile(
  session: Session,
  { content, oldContent: _, ...request }: PutOperation,
  hidesOutput: boolean,
  { link, onUpload, prelude }: OperationPipelineOptions,
): Promise<void> {
  const written = hidesOutput ? { written: hiddenFromLog } : {};
  try {
    const bytes = Buffer.isBuffer(content) ? content : await loadLocalContent(content);
    await session.put({ ...request, ...written, ...(link && { link }), content: bytes, onUpload, prelude });
  } catch (error) {
    if (hidesOutput && error instanceof HostError && error.code === "invalid")
      throw hideValidationOutput(error, request.path);
    throw error;
  }
}

/** Returns a validation error without the command and its output, which may quote sensitive file content. */
const hideValidationOutput = ({ code, host, started, failureCause }: HostError, path: string): HostError =>
  new HostError(
    code,
    host,
    failureCause === "not-started"
      ? `The validation command for ${path} on ${host} could not be started, so the file was not changed`
      : `The new content of ${path} on ${host} failed validation, so the file was not changed`,
    "The output of the validation command is hidden because the configuration contains sensitive values.",
    started,
  );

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
