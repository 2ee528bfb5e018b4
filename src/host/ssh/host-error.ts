/**
 * @module Errors of requests to a host.
 */
import type { FailureCause } from "../../diagnostics/failure-cause.ts";

export type HostErrorCode =
  /** No TCP connection, no SSH on it, or no shell of the other user, in time. */
  | "unreachable"
  /** The host is there and refused the login. */
  | "login_refused"
  /** The host key is not the known one. */
  | "host_key_changed"
  /** The host key is not known and `host_key_checking` is strict. */
  | "host_key_unknown"
  /** The host has no algorithm in common with us, or its key is too small. */
  | "algorithms"
  /** sudo, doas or su refused, or asked for a password that was not given. */
  | "become_refused"
  /** Something other than our shell answered (forced command, account without a shell). */
  | "no_shell"
  /** The command ran longer than its limit. */
  | "timeout"
  /** The host sent more than was asked for, or than an answer may have. */
  | "too_much"
  /** The connection ended during a request. */
  | "lost"
  /** The host refused to write a file. */
  | "write"
  /** The command that a file is checked with refused its new content. */
  | "invalid"
  /** A setting of the login is not usable: missing key file, wrong passphrase. */
  | "login_settings"
  /** The login would start a program on this machine, which is not allowed. */
  | "program_refused"
  /** The session was closed by this side. */
  | "closed";

/** An expected failure. Its message is for people and has no secrets. */
export class HostError extends Error {
  override readonly name = "HostError";
  /** The cause that the script has reported, if a file could not be written. */
  readonly failureCause: FailureCause | undefined;

  /**
   * @param code what kind of failure it is
   * @param host the login's label
   * @param message what happened, one line
   * @param advice whole sentences: what to do; may be empty
   * @param started whether the request may have begun on the host: `true` when it may have had an effect
   */
  constructor(
    readonly code: HostErrorCode,
    readonly host: string,
    message: string,
    readonly advice: string = "",
    readonly started: boolean = false,
    options?: ErrorOptions & { readonly failureCause?: FailureCause | undefined },
  ) {
    super(message, options);
    this.failureCause = options?.failureCause;
  }

  /** Whether the host as a whole failed: what is stored about it stays as it is (C12). */
  get hostDown(): boolean {
    return [
      "unreachable",
      "login_refused",
      "host_key_changed",
      "host_key_unknown",
      "algorithms",
      "become_refused",
      "no_shell",
      "too_much",
      "lost",
      "login_settings",
    ].includes(this.code);
  }
}

/** @param subject of the login would start a program on this machine */
export const programRefusedError = (host: string, subject: string): HostError =>
  new HostError(
    "program_refused",
    host,
    `${subject} requires running a local program, which -no-exec does not allow`,
    "Review the program and then run without -no-exec, or configure another way to reach the host.",
  );

/** sudo wants a terminal (`requiretty`): with one, the same may succeed. */
export class TerminalRequiredError extends HostError {}

/** The host reported nothing of a command in time, not even that it was stopped. */
export class UnresponsiveHostError extends HostError {}

/** A request of a chain did not run: an earlier one has failed, or ran in a shell that has ended. */
export class PipelineAbortedError extends HostError {
  constructor(host: string) {
    super("lost", host, `The shell on ${host} exited while a change was being applied`);
  }
}

/** A private key without its passphrase: an agent may have it unlocked. */
export class LockedKeyError extends HostError {}

/** Advice for a host that is not heard of any more. */
export const unresponsiveHostAdvice =
  "Check that the host is running and reachable. The keepalive setting controls how long Conn3x waits for a response.";

/** The host sent more than an answer may have. @param message it did, one line */
export const excessOutputError = (host: string, message: string, advice = ""): HostError =>
  new HostError("too_much", host, message, advice, true);

/** The same error for another request, which may have begun or not. */
export function withStarted(error: HostError, started: boolean): HostError {
  if (error.started === started) return error;
  return new HostError(error.code, error.host, error.message, error.advice, started, {
    cause: error.cause ?? error,
  });
}

/** Longest excerpt. */
const maxExcerptLength = 300;

/** Returns the end of a host's output for a message: on one line, and without control characters. */
export function printableExcerpt(text: string): string {
  const clean = text.replace(/[^\p{L}\p{N}\p{P}\p{S} ]+/gu, " ").trim();
  return clean.length > maxExcerptLength ? `…${tailAtWordBoundary(clean, maxExcerptLength)}` : clean;
}

/**
 * Returns at most the last `length` characters of a text. A word that the cut goes through is dropped, because it may be the
 * end of a secret, which could no longer be recognised and masked.
 */
export const tailAtWordBoundary = (text: string, length: number): string =>
  text.length > length ? text.slice(-length - 1).replace(/^\S*\s?/, "") : text;
