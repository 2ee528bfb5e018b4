/** @module Wraps an SSH session so that every request to the host and every response is logged. */
import { StringDecoder } from "node:string_decoder";
import { findCredentials } from "../../../diagnostics/find-credentials.ts";
import { secretPlaceholder } from "../../../diagnostics/result-masker.ts";
import { maskSpans } from "../../../diagnostics/string-masker.ts";
import { formatMode } from "../../../values/file-mode.ts";
import { HostError, PipelineAbortedError } from "../host-error.ts";
import type { HostSession } from "../host-session.ts";
import type { CommandResult, FileUploadRequest, RequestLogOptions, RunCommandRequest } from "../session.ts";
import { type HostLogEvent, type HostRequestKind, hostLogName } from "./host-event.ts";
import { describeError } from "./traced-transport.ts";

const hiddenRequest = "(not shown: may contain sensitive values)";

/** The log options that hide a request and its output because they may contain a secret. */
export const hiddenFromLog: RequestLogOptions = { text: hiddenRequest, output: () => hiddenRequest };

/**
 * The limits for logging a command's stdout or stderr: how many bytes are decoded, and how many characters are logged.
 */
const maxLoggedBytes = 64 * 1024;
const maxLoggedCharacters = 16 * 1024;

export interface SessionTracing {
  report(event: HostLogEvent): void;
  /**
   * Masks the secrets in a string. This runs before the string is shortened for the log, which could otherwise cut a
   * secret in half.
   * @param isCut whether the string is only the start of the output
   */
  conceal(text: string, isCut?: boolean): string;
  /** Returns whether user-supplied commands and their output are left out of the log. */
  hidesCommands(): boolean;
}

export function tracedSession(session: HostSession, tracing: SessionTracing): HostSession {
  const host = hostLogName(session.login);
  let requests = 0;

  /** Logs a request, runs it by calling `work`, and then logs the result or error. */
  const traceRequest = async <T>(
    request: HostRequestKind,
    text: string,
    { purpose, output = unchangedText, ...written }: RequestLogOptions,
    work: () => Promise<T>,
    toCommandResult: (result: T) => Partial<CommandResult>,
  ): Promise<T> => {
    const hides = output === hiddenFromLog.output;
    const id = ++requests;
    const loggedText = written.text ?? text;
    tracing.report({ host, kind: "asked", id, request, ...(purpose && { purpose }), text: loggedText });
    const began = performance.now();
    const took = (): number => performance.now() - began;
    try {
      const result = await work();
      // Truncated output is not logged, because it may begin with the end of a secret.
      const { status, stdout, stderr, truncated } = toCommandResult(result);
      tracing.report({
        host,
        kind: "answered",
        id,
        request,
        milliseconds: took(),
        ...(status === undefined ? {} : { status }),
        ...(stdout?.length && !truncated ? { stdout: formatOutput(stdout, output) } : {}),
        ...(stderr?.length && !truncated ? { stderr: formatOutput(stderr, output) } : {}),
      });
      return result;
    } catch (error) {
      const reason =
        error instanceof PipelineAbortedError
          ? "skipped because an earlier request did not succeed"
          : describeError(error);
      const message = hides && isValidationError(error) ? "the content did not pass validation" : reason;
      tracing.report({ host, kind: "answered", id, request, milliseconds: took(), error: message });
      throw error;
    }
  };
  const formatOutput = (bytes: Buffer, output: (text: string) => string): string => {
    const isCut = bytes.length > maxLoggedBytes;
    // The decoder drops an incomplete last character, which would otherwise become a replacement character.
    const whole = new StringDecoder("utf8").write(bytes.subarray(0, maxLoggedBytes));
    const masked = output(tracing.conceal(isCut ? whole : bytes.toString("utf8"), isCut));
    const text = maskSpans(masked, findCredentials(masked), secretPlaceholder);
    return isCut || text.length > maxLoggedCharacters
      ? `${text.slice(0, maxLoggedCharacters)}\n… (${bytes.length} bytes in total)`
      : text;
  };
  const effectiveLogOptions = (
    written: RequestLogOptions | undefined,
    isUserCommand: boolean,
  ): RequestLogOptions =>
    isUserCommand && tracing.hidesCommands()
      ? { ...hiddenFromLog, ...(written?.purpose && { purpose: written.purpose }) }
      : (written ?? {});

  return {
    ...session,
    query: (script, written, ...rest) =>
      traceRequest(
        "facts",
        script.text,
        written ?? {},
        () => session.query(script, written, ...rest),
        unchangedResult,
      ),
    mutate: (script, written, link) =>
      traceRequest(
        "facts",
        script.text,
        written ?? {},
        () => session.mutate(script, written, link),
        unchangedResult,
      ),
    run(request) {
      const written = effectiveLogOptions(request.written, request.isBuiltIn !== true);
      const text = withSettings(request, written.text ?? request.script);
      const kind = request.isBuiltIn ? "script" : "command";
      return traceRequest(kind, text, { ...written, text }, () => session.run(request), unchangedResult);
    },
    put: (request) =>
      traceRequest(
        "file",
        describePut(request),
        request.validate === undefined
          ? {}
          : hideValidation(request, effectiveLogOptions(request.written, true)),
        () => session.put(request),
        () => ({}),
      ),
    putNew: (files, link) =>
      traceRequest(
        "file",
        files.map(describePut).join("\n"),
        {},
        () => session.putNew(files, link),
        ({ error }) => (error === undefined ? {} : { stderr: Buffer.from(describeError(error)) }),
      ),
    findOrphanedCommand: (requests) =>
      session.hasOrphanList?.()
        ? session.findOrphanedCommand(requests)
        : traceRequest(
            "facts",
            "check whether a command is still running from an earlier run",
            {},
            () => session.findOrphanedCommand(requests),
            (runs) => ({ stdout: Buffer.from(runs ? "still running" : "not running") }),
          ),
  };
}

/**
 * Checks whether an error was caused by a file's `validate` command. The message of such an error quotes the command
 * and its output.
 */
const isValidationError = (error: unknown): boolean => error instanceof HostError && error.code === "invalid";

const unchangedText = (text: string): string => text;
const unchangedResult = (result: CommandResult): CommandResult => result;

const withSettings = ({ stdin, stdinSize, timeout }: RunCommandRequest, script: string): string => {
  const size = Buffer.isBuffer(stdin) ? stdin.length : stdinSize;
  const notes = [
    ...(stdin === undefined ? [] : [`# with ${size ?? "an unknown number of"} bytes on standard input`]),
    ...(timeout === undefined ? [] : [`# timeout: ${timeout} s`]),
  ];
  return [...notes, script].join("\n");
};

/** Hides the validation command of a file write in the log, along with its output, if the log options require it. */
const hideValidation = (request: FileUploadRequest, written: RequestLogOptions): RequestLogOptions =>
  written.text === hiddenFromLog.text
    ? { ...written, text: describePut({ ...request, validate: "a hidden command" }) }
    : written;

/** Describes a file write for the log, without the content or its hash. */
function describePut(request: FileUploadRequest): string {
  const { path, content, mode, owner, group, follow, validate, backup, inPlace } = request;
  const size = Buffer.isBuffer(content) ? content.length : content.size;
  return [
    `write ${path}: ${size} bytes`,
    ...(mode === undefined ? [] : [`mode ${formatMode(mode)}`]),
    ...(owner === undefined ? [] : [`owner ${owner}`]),
    ...(group === undefined ? [] : [`group ${group}`]),
    ...(follow ? [] : ["not following symbolic links"]),
    ...(backup ? ["with a backup"] : []),
    ...(inPlace ? ["in place"] : []),
    ...(validate === undefined ? [] : [`validated by ${validate}`]),
  ].join(", ");
}
