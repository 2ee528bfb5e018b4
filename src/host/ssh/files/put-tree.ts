/** @module Uploads many entries of a directory tree in one stream. */
import { measureTar, streamTar } from "../../../platform/files/tar.ts";
import type { TreeDestination, TreeUploadEntry } from "../../shell/tree/tree-upload-request.ts";
import { HostError } from "../host-error.ts";
import type { RunCommandRequest, Session } from "../session.ts";
import { getWriteTimeout, wasKilled } from "./put-file.ts";
import { buildTreeUpload, type HashedContent } from "./tree-upload-script.ts";

/** The time in seconds that a slow host may need to flush and rename one entry. */
const secondsPerEntry = 0.05;

/**
 * Writes the entries that the host can write in bulk. Each file is verified, flushed and then renamed into place. The
 * caller must write the other entries one at a time, which also reports why an entry cannot be written.
 *
 * @returns the names of the entries that were written
 * @throws HostError in the same cases as {@link Session.run}, or with code `write` if the script was killed. An error
 *   from reading a file's content is passed on, and no entry is written in that case.
 */
export async function putTree(
  session: Session,
  destination: TreeDestination,
  entries: readonly TreeUploadEntry<HashedContent>[],
  options: Pick<RunCommandRequest, "written" | "onUpload">,
): Promise<ReadonlySet<string>> {
  const { script, members, listPlaced } = buildTreeUpload(destination, entries);
  const stdinSize = measureTar(members);
  const result = await session.run({
    ...options,
    script: script.text,
    isBuiltIn: true,
    stdin: streamTar(members),
    stdinSize,
    afterInput: getWriteTimeout(stdinSize) + entries.length * secondsPerEntry,
  });
  if (wasKilled(result)) {
    const { host } = session.login;
    const message = `The process that was writing files to ${destination.root} on ${host} was killed by signal ${result.status - 128}`;
    throw new HostError("write", host, message, "", true);
  }
  return listPlaced(result.stdout.toString("latin1"));
}
