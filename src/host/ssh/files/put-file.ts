/** @module Builds the scripts that upload whole files, and translates their failures into errors. */

import { randomBytes } from "node:crypto";
import { markOutput } from "../../../diagnostics/program-output.ts";
import { putNewScript } from "../../shell/create-files-script.ts";
import { damagedStatus, invalidStatus, putScript, refusedStatus } from "../../shell/put-file-script.ts";
import type { Script } from "../../shell/script.ts";
import { raw } from "../../shell/script.ts";
import { HostError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import type { CommandResult, FileUploadRequest, FileUploadResult, NewFileUploadRequest } from "../session.ts";

/**
 * The maximum size of file content that is embedded in the script. Larger files are uploaded over a separate SSH
 * channel.
 */
const maxInlineBytes = 32 * 1024;
/**
 * The maximum length in bytes of file content that is embedded in a script, after escaping. Above this size, opening a
 * separate SSH channel is faster than having the shell parse the content.
 */
const maxInlineEncodedLength = 64 * 1024;

/**
 * After an upload, the host has 120 seconds to finish writing the file, plus the time needed to write and hash it at 2
 * MB/s.
 */
const [baseWriteSeconds, minDiskBytesPerSecond] = [120, 2_000_000];

/** Returns the number of seconds that the host has to finish writing an upload of `size` bytes. */
export const getWriteTimeout = (size: number): number => baseWriteSeconds + size / minDiskBytesPerSecond;

/** A random value that identifies this process in the names of temporary files. */
const processNonce = randomBytes(4).toString("hex");

/** A script that writes a file on a host, together with its standard input. */
export interface FileUploadScript {
  readonly script: string;
  readonly stdin?: Buffer | AsyncIterable<Buffer>;
  readonly stdinSize?: number;
  /**
   * The number of seconds that the host has to finish writing the file after the upload. It is unset if a validation
   * command runs or the content is embedded in the script.
   */
  readonly afterInput?: number;
}

function checkPath({ host }: SshLoginSettings, { path }: FileUploadRequest): void {
  if (!path.startsWith("/") || path.endsWith("/") || path.includes("\0"))
    throw new HostError("write", host, `${JSON.stringify(path)} is not the absolute path of a file`);
}

/**
 * Builds the shell script that writes one file on the host, and the standard input to send to that script.
 * @throws HostError with code `write` if the path is not the absolute path of a file
 */
export function createPutJob(login: SshLoginSettings, request: FileUploadRequest): FileUploadScript {
  checkPath(login, request);
  const { content } = request;
  const prelude = request.prelude?.text ?? "";
  if (Buffer.isBuffer(content) && canSendInline(content))
    return { script: prelude + putScript(request, inlineSource(content), processNonce).text };
  const size = Buffer.isBuffer(content) ? content.length : content.size;
  return {
    script: prelude + putScript(request, undefined, processNonce).text,
    ...(request.validate === undefined ? { afterInput: getWriteTimeout(size) } : {}),
    ...(Buffer.isBuffer(content)
      ? { stdin: content, stdinSize: content.length }
      : { stdin: content.open(), stdinSize: content.size }),
  };
}

/**
 * Builds one script that writes several new files.
 * @throws HostError with code `write` if a path is not the absolute path of a file
 */
export function createPutNewJob(login: SshLoginSettings, files: readonly NewFileUploadRequest[]): string {
  for (const file of files) checkPath(login, file);
  return putNewScript(
    files.map((file) => ({ ...file, source: inlineSource(file.content) })),
    processNonce,
  ).text;
}

/**
 * Determines how many files were written by a script that writes several new files.
 * @throws HostError if a signal killed the script, in which case any of the files may have been written
 */
export function parsePutResult(
  login: SshLoginSettings,
  files: readonly NewFileUploadRequest[],
  result: CommandResult,
): FileUploadResult {
  if (result.status === 0) return { placed: files.length };
  if (wasKilled(result)) {
    const message = `The process that was writing ${files.length} files on ${login.host} was killed by signal ${result.status - 128}`;
    throw new HostError("write", login.host, message, "", true);
  }
  const placed = Math.min(result.stdout.length, files.length - 1);
  return { placed, error: putError(login, files[placed]!, result) };
}

/** Returns the error for a failed file write, with code `invalid` if validation failed and `write` otherwise. */
export function putError(
  login: SshLoginSettings,
  request: FileUploadRequest,
  result: CommandResult,
): HostError {
  const reported = (result.merged ? result.stdout : result.stderr).toString("utf8").trim();
  if (result.status === invalidStatus && result.cause === "not-started") {
    return new HostError(
      "invalid",
      login.host,
      `The validation command for ${request.path} on ${login.host} could not be started, so the file was not changed`,
      `${markOutput(reported)}\nCheck the validation command (${request.validate}), or install the program that it runs in an earlier step.`.trimStart(),
      false,
      { failureCause: result.cause },
    );
  }
  if (result.status === invalidStatus) {
    const status = /\(exit status \d+\)$/.exec(reported);
    const output = reported.slice(0, status?.index).trimEnd();
    const advice = request.isValidationBuiltIn
      ? "Correct the settings of the step, then apply again."
      : "Correct the content or the validation command, then apply again.";
    return new HostError(
      "invalid",
      login.host,
      `The new content of ${request.path} on ${login.host} did not pass validation with "${request.validate}"${status === null ? "" : ` ${status[0]}`}, so the file was not changed`,
      output === ""
        ? advice
        : `Validation output:\n${markOutput(output.split("\n").slice(-20).join("\n"))}\n${advice}`,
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
    busy && !request.inPlace
      ? "Set unsafe_write = true to overwrite the file in place."
      : (findUnknownOwnerAdvice(reported) ?? ""),
    wasKilled(result),
    { failureCause: result.cause },
  );
}

/** Returns advice if the output shows that chown or chgrp (GNU or BusyBox) did not find a user or group. */
export const findUnknownOwnerAdvice = (output: string): string | undefined =>
  /\bch(own|grp): (invalid|unknown) (user|group)/.test(output)
    ? 'The user or group does not exist on the host. Correct "owner" or "group", or create the account in an earlier user or group step.'
    : undefined;

/** Checks whether a signal killed the script. The file may already have been renamed into place. */
export const wasKilled = ({ status }: CommandResult): boolean => status > 128;

/** Extracts the system error from a message such as "mv: cannot move 'a' to 'b': Read-only file system". */
function extractReason(result: CommandResult, reported: string): string {
  if (reported === "") return `the script exited with status ${result.status}`;
  const last = reported.split("\n").at(-1)!;
  return result.status === refusedStatus ? last : (/: ([^:]+)$/.exec(last)?.[1] ?? last);
}

/** Checks whether a file's content is small enough to be embedded in the script that writes it. */
export const canSendInline = (content: Buffer): boolean =>
  content.length <= maxInlineBytes &&
  content.reduce((length, byte) => length + printfEncoding[byte]!.length, 0) <= maxInlineEncodedLength;

/** Returns a command that prints the content. It uses `printf`, which is built into dash, bash and busybox. */
function inlineSource(content: Buffer): Script {
  let text = "";
  for (const byte of content) text += printfEncoding[byte];
  // A format that starts with "-" would be read as options.
  return raw(`printf '${text.replace(/^-/, "\\055")}'`);
}

/**
 * The representation of each byte in a `printf` format. Octal escapes always have three digits, so a literal digit can
 * follow them.
 */
const printfEncoding: readonly string[] = Array.from({ length: 256 }, (_, byte) => {
  const character = String.fromCharCode(byte);
  if (character === "%") return "%%";
  const plain =
    (byte >= 0x20 && byte < 0x7f && character !== "'" && character !== "\\") || character === "\n";
  return plain ? character : `\\${byte.toString(8).padStart(3, "0")}`;
});
