/**
 * @module Writing a whole file: how its bytes are sent, and what a refusal of the host means.
 */
import { randomBytes } from "node:crypto";
import { putNewScript } from "../../shell/put-new-script.ts";
import { damagedStatus, invalidStatus, putScript, refusedStatus } from "../../shell/put-script.ts";
import type { Script } from "../../shell/script.ts";
import { raw } from "../../shell/script.ts";
import { HostError } from "../host-error.ts";
import type { Login } from "../login/login.ts";
import type { CommandResult, FilePut, NewFilePut, PutResult } from "../session.ts";

/** Content that travels inside the script, so that it needs no channel of its own. */
const maxInlineBytes = 32 * 1024;
/** Binary content grows as text; beyond this the shell's parsing costs more than a channel. */
const maxInlineEncodedLength = 64 * 1024;

/** Seconds for what follows when all content is there, and bytes that the host writes and hashes in one, at least. */
const [baseWriteSeconds, minDiskBytesPerSecond] = [120, 2_000_000];

/** This process, in the names of temporary files. */
const processNonce = randomBytes(4).toString("hex");

/** A script for the host, and what goes to its standard input. */
export interface PutJob {
  readonly script: string;
  readonly stdin?: Buffer | AsyncIterable<Buffer>;
  readonly stdinSize?: number;
  /** Seconds for what is left to be done; unset where the user's own command has a part in it. */
  readonly afterInput?: number;
}

function checkPath({ host }: Login, { path }: FilePut): void {
  if (!path.startsWith("/") || path.endsWith("/") || path.includes("\0"))
    throw new HostError("write", host, `${JSON.stringify(path)} is not the absolute path of a file`);
}

/** @throws HostError with code `write` when the path can be no file's */
export function createPutJob(login: Login, request: FilePut): PutJob {
  checkPath(login, request);
  const { content } = request;
  if (Buffer.isBuffer(content) && canSendInline(content))
    return { script: putScript(request, inlineSource(content), processNonce).text };
  const size = Buffer.isBuffer(content) ? content.length : content.size;
  return {
    script: putScript(request, raw("cat"), processNonce).text,
    ...(request.validate === undefined
      ? { afterInput: baseWriteSeconds + size / minDiskBytesPerSecond }
      : {}),
    ...(Buffer.isBuffer(content)
      ? { stdin: content, stdinSize: content.length }
      : { stdin: content.open(), stdinSize: content.size }),
  };
}

/** @throws HostError as {@link createPutJob} */
export function createPutNewJob(login: Login, files: readonly NewFilePut[]): string {
  for (const file of files) checkPath(login, file);
  return putNewScript(
    files.map((file) => ({ ...file, source: inlineSource(file.content) })),
    processNonce,
  ).text;
}

/**
 * @param result of the script of {@link createPutNewJob}
 * @throws HostError when a signal has ended it: any of the files may be in place
 */
export function parsePutResult(login: Login, files: readonly NewFilePut[], result: CommandResult): PutResult {
  if (result.status === 0) return { placed: files.length };
  if (wasKilled(result)) {
    const message = `The process that was writing ${files.length} files on ${login.host} was killed by signal ${result.status - 128}`;
    throw new HostError("write", login.host, message, "", true);
  }
  const placed = Math.min(result.stdout.length, files.length - 1);
  return { placed, error: putError(login, files[placed]!, result) };
}

/** @returns with code `write` or `invalid` */
export function putError(login: Login, request: FilePut, result: CommandResult): HostError {
  const reported = (result.merged ? result.stdout : result.stderr).toString("utf8").trim();
  if (result.status === invalidStatus && result.cause === "not-started") {
    return new HostError(
      "invalid",
      login.host,
      `The validation command for ${request.path} on ${login.host} could not be started, so the file was not changed`,
      `${reported}\nCheck the command (${request.validate}), or install its program in an earlier step.`.trimStart(),
      false,
      { failureCause: result.cause },
    );
  }
  if (result.status === invalidStatus) {
    return new HostError(
      "invalid",
      login.host,
      `The new content of ${request.path} on ${login.host} did not pass validation with "${request.validate}", so the file was not changed`,
      reported === "" ? "" : `Validation output:\n${reported.split("\n").slice(-20).join("\n")}`,
    );
  }
  const reason =
    result.status === damagedStatus
      ? "the checksum of the received content does not match"
      : extractReason(result, reported);
  const busy = /busy/i.test(reason);
  return new HostError(
    "write",
    login.host,
    `Failed to write ${request.path} on ${login.host}: ${busy ? `it is a mount point and cannot be replaced (${reason})` : reason}`,
    busy && !request.inPlace ? "Set unsafe_write = true to overwrite the file in place." : "",
    wasKilled(result),
    { failureCause: result.cause },
  );
}

/** It may have been after the rename. */
const wasKilled = ({ status }: CommandResult): boolean => status > 128;

/** The system's words after the last colon: "mv: cannot move 'a' to 'b': Read-only file system". */
function extractReason(result: CommandResult, reported: string): string {
  if (reported === "") return `the script exited with status ${result.status}`;
  const last = reported.split("\n").at(-1)!;
  return result.status === refusedStatus ? last : (/: ([^:]+)$/.exec(last)?.[1] ?? last);
}

/** Whether the content is sent inside the script. */
export const canSendInline = (content: Buffer): boolean =>
  content.length <= maxInlineBytes &&
  content.reduce((length, byte) => length + printfEncoding[byte]!.length, 0) <= maxInlineEncodedLength;

/** `printf`, a builtin of dash, bash and busybox, with everything unusual in octal. */
function inlineSource(content: Buffer): Script {
  let text = "";
  for (const byte of content) text += printfEncoding[byte];
  // A format that starts with "-" would be read as options.
  return raw(`printf '${text.replace(/^-/, "\\055")}'`);
}

/** Always three digits, so that a digit may follow. */
const printfEncoding: readonly string[] = Array.from({ length: 256 }, (_, byte) => {
  const character = String.fromCharCode(byte);
  if (character === "%") return "%%";
  const plain =
    (byte >= 0x20 && byte < 0x7f && character !== "'" && character !== "\\") || character === "\n";
  return plain ? character : `\\${byte.toString(8).padStart(3, "0")}`;
});
