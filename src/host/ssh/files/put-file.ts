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
import type { Answer, FilePut, NewFilePut, PutResult } from "../session.ts";

/** Content that travels inside the script, so that it needs no channel of its own. */
const inlineContent = 32 * 1024;
/** Binary content grows as text; beyond this the shell's parsing costs more than a channel. */
const inlineText = 64 * 1024;

/** Seconds for what follows when all content is there, and bytes that the host writes and hashes in one, at least. */
const [leastTime, slowestDisk] = [120, 2_000_000];

/** This process, in the names of temporary files. */
const run = randomBytes(4).toString("hex");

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
export function putJob(login: Login, request: FilePut): PutJob {
  checkPath(login, request);
  const { content } = request;
  if (Buffer.isBuffer(content) && travelsInline(content))
    return { script: putScript(request, inlineSource(content), run).text };
  const size = Buffer.isBuffer(content) ? content.length : content.size;
  return {
    script: putScript(request, raw("cat"), run).text,
    ...(request.validate === undefined ? { afterInput: leastTime + size / slowestDisk } : {}),
    ...(Buffer.isBuffer(content)
      ? { stdin: content, stdinSize: content.length }
      : { stdin: content.open(), stdinSize: content.size }),
  };
}

/** @throws HostError as {@link putJob} */
export function putNewJob(login: Login, files: readonly NewFilePut[]): string {
  for (const file of files) checkPath(login, file);
  return putNewScript(
    files.map((file) => ({ ...file, source: inlineSource(file.content) })),
    run,
  ).text;
}

/**
 * @param answer of the script of {@link putNewJob}
 * @throws HostError when a signal has ended it: any of the files may be in place
 */
export function putResult(login: Login, files: readonly NewFilePut[], answer: Answer): PutResult {
  if (answer.status === 0) return { placed: files.length };
  if (wasKilled(answer)) {
    const message = `The process that was writing ${files.length} files on ${login.host} was killed by signal ${answer.status - 128}`;
    throw new HostError("write", login.host, message, "", true);
  }
  const placed = Math.min(answer.stdout.length, files.length - 1);
  return { placed, error: putError(login, files[placed]!, answer) };
}

/** @returns with code `write` or `invalid` */
export function putError(login: Login, request: FilePut, answer: Answer): HostError {
  const reported = (answer.merged ? answer.stdout : answer.stderr).toString("utf8").trim();
  if (answer.status === invalidStatus && answer.cause === "not-started") {
    return new HostError(
      "invalid",
      login.host,
      `The validation command for ${request.path} on ${login.host} could not be started, so the file was not changed`,
      `${reported}\nCheck the command (${request.validate}), or install its program in an earlier step.`.trimStart(),
      false,
      { failureCause: answer.cause },
    );
  }
  if (answer.status === invalidStatus) {
    return new HostError(
      "invalid",
      login.host,
      `The new content of ${request.path} on ${login.host} did not pass validation with "${request.validate}", so the file was not changed`,
      reported === "" ? "" : `Validation output:\n${reported.split("\n").slice(-20).join("\n")}`,
    );
  }
  const reason =
    answer.status === damagedStatus
      ? "the checksum of the received content does not match"
      : reasonOf(answer, reported);
  const busy = /busy/i.test(reason);
  return new HostError(
    "write",
    login.host,
    `Failed to write ${request.path} on ${login.host}: ${busy ? `it is a mount point and cannot be replaced (${reason})` : reason}`,
    busy && !request.inPlace ? "Set unsafe_write = true to overwrite the file in place." : "",
    wasKilled(answer),
    { failureCause: answer.cause },
  );
}

/** It may have been after the rename. */
const wasKilled = ({ status }: Answer): boolean => status > 128;

/** The system's words after the last colon: "mv: cannot move 'a' to 'b': Read-only file system". */
function reasonOf(answer: Answer, reported: string): string {
  if (reported === "") return `the script exited with status ${answer.status}`;
  const last = reported.split("\n").at(-1)!;
  return answer.status === refusedStatus ? last : (/: ([^:]+)$/.exec(last)?.[1] ?? last);
}

/** Whether the content is sent inside the script. */
export const travelsInline = (content: Buffer): boolean =>
  content.length <= inlineContent &&
  content.reduce((length, byte) => length + encoded[byte]!.length, 0) <= inlineText;

/** `printf`, a builtin of dash, bash and busybox, with everything unusual in octal. */
function inlineSource(content: Buffer): Script {
  let text = "";
  for (const byte of content) text += encoded[byte];
  // A format that starts with "-" would be read as options.
  return raw(`printf '${text.replace(/^-/, "\\055")}'`);
}

/** Always three digits, so that a digit may follow. */
const encoded: readonly string[] = Array.from({ length: 256 }, (_, byte) => {
  const character = String.fromCharCode(byte);
  if (character === "%") return "%%";
  const plain =
    (byte >= 0x20 && byte < 0x7f && character !== "'" && character !== "\\") || character === "\n";
  return plain ? character : `\\${byte.toString(8).padStart(3, "0")}`;
});
