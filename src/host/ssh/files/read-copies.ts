/** @module Lists and fetches the copies that a host keeps. The host controls every byte of the responses. */
import { posix } from "node:path";
import type { FileCopy } from "../../../values/file-copy.ts";
import { copyIdFormat, copyStoreFunctions } from "../../shell/copies/copy-store.ts";
import readCopiesLibrary from "../../shell/copies/read-copies.sh";
import { lines, raw, script } from "../../shell/script.ts";
import sendFilesLibrary from "../../shell/send-files.sh";
import { HostError, printableExcerpt } from "../host-error.ts";
import type { Session } from "../session.ts";
import { type FetchRequest, fetchFiles } from "./fetch-files.ts";
import type { FetchReceiver } from "./fetch-response.ts";

/** A copy with its description. A field that is missing from a damaged description is empty. */
export interface StoredCopy extends FileCopy {
  readonly reason: string;
  /** The size in bytes. */
  readonly size: number | undefined;
  readonly mode: string;
  readonly owner: string;
  readonly step: string;
  readonly isPrivate: boolean;
}

/**
 * Returns the effective user's copies, oldest first.
 * @throws HostError if the request fails
 */
export async function listCopies(session: Session): Promise<readonly StoredCopy[]> {
  const query = lines([copyStoreFunctions, raw(readCopiesLibrary), raw("c3x_list_copies")]);
  const { status, stdout, stderr } = await session.query(query, { purpose: "list the copies" });
  if (status !== 0) {
    const message = `could not list the copies: ${printableExcerpt(stderr.toString())}`;
    throw new HostError("invalid_response", session.login.host, message, "Run the command again.");
  }
  return stdout
    .toString()
    .split("\0")
    .map(parseCopy)
    .filter(({ id }) => copyIdFormat.test(id))
    .sort((a, b) => a.id.localeCompare(b.id, "en"));
}

function parseCopy(record: string): StoredCopy {
  // The path is the last field, because it can contain lines that look like other fields.
  const [header = "", ...pathParts] = record.replace(/\n$/, "").split("\npath: ");
  const [file = "", ...fields] = header.split("\n");
  const getField = (name: string): string =>
    fields.find((line) => line.startsWith(`${name}: `))?.slice(name.length + 2) ?? "";
  return {
    id: posix.basename(file),
    directory: posix.dirname(file),
    path: pathParts.join("\npath: "),
    reason: getField("reason"),
    size: /^\d{1,15}$/.test(getField("size")) ? Number(getField("size")) : undefined,
    mode: getField("mode"),
    owner: getField("owner"),
    step: getField("step"),
    isPrivate: getField("private") !== "no",
  };
}

/**
 * Passes the content of a copy to `receiver`, as a file named `/ID`.
 * @throws HostError as {@link fetchFiles} does
 */
export const fetchCopy = (
  session: Session,
  { directory, id }: FileCopy,
  limits: Pick<FetchRequest, "maxBytes" | "timeout">,
  receiver: FetchReceiver,
): Promise<void> =>
  fetchFiles(session, { ...limits, host: session.login.host, pattern: `/${id}` }, receiver, (token) =>
    lines([
      copyStoreFunctions,
      raw(sendFilesLibrary),
      raw(readCopiesLibrary),
      script`c3x_send_copy ${token} ${`${directory}/${id}`}`,
    ]),
  );
