/** @module Sends the operations that write many entries of a directory tree as one stream. */

import { putTree, type Session } from "../../host/ssh/index.ts";
import type { Operation, TreeUploadPart } from "../../resources/framework/operation.ts";
import { getCopyKey, type PendingCopies } from "../copies/pending-copies.ts";
import { logOptions } from "../hosts/query-host.ts";
import { openArchiveContent } from "./load-upload-files.ts";
import type { OperationProgress } from "./partial-failure.ts";
import { createUploadTracker, type UploadReportingOptions } from "./upload-progress.ts";

/**
 * The smallest number of entries that are sent as a stream. The stream needs an SSH channel and about forty processes,
 * whereas a few small files are written by the shell that is already open.
 */
const minStreamedEntries = 8;
const readBufferBytes = 256 * 1024;

const getPart = (operation: Operation | undefined): TreeUploadPart | undefined =>
  operation !== undefined && "treePart" in operation ? operation.treePart : undefined;

/** Splits operations around the first adjacent entries of a tree. Returns undefined if they are too few for a stream. */
export function findTreeUpload(
  operations: readonly Operation[],
): Readonly<Record<"before" | "parts" | "after", readonly Operation[]>> | undefined {
  const start = operations.findIndex(getPart);
  if (start < 0) return undefined;
  const { destination } = getPart(operations[start])!;
  let end = start;
  while (getPart(operations[end])?.destination === destination) end++;
  if (end - start < minStreamedEntries) return undefined;
  return {
    before: operations.slice(0, start),
    parts: operations.slice(start, end),
    after: operations.slice(end),
  };
}

/**
 * Uploads the `parts` from {@link findTreeUpload}, and returns the operations that still have to run.
 * @throws InstanceFailure if a local file cannot be read or has changed since the plan
 * @throws HostError if the connection or the host fails
 */
export async function uploadTree(
  session: Session,
  operations: readonly Operation[],
  progress: OperationProgress &
    UploadReportingOptions & { readonly pendingCopies?: PendingCopies | undefined },
): Promise<readonly Operation[]> {
  const { destination } = getPart(operations[0])!;
  const buffer = Buffer.allocUnsafe(readBufferBytes);
  // Only the script for a single file can copy the old one.
  const streamed = operations.filter(
    (one) => one.do !== "put" || !progress.pendingCopies?.has(getCopyKey(one)),
  );
  if (streamed.length < minStreamedEntries) return operations;
  const entries = streamed.map((operation) => {
    const { entry } = getPart(operation)!;
    return entry.type === "file" ? { ...entry, content: openArchiveContent(entry.content, buffer) } : entry;
  });
  const placed = await putTree(session, destination, entries, {
    written: logOptions(
      progress.hidesOutput === true,
      `write ${entries.length} entries below ${destination.root}`,
    ),
    onUpload: createUploadTracker(progress)(),
  });
  progress.done += placed.size;
  return operations.filter((operation) => !placed.has(getPart(operation)!.entry.name));
}
