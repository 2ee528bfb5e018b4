/** @module Defines the errors that requests to a host can fail with. */
import type { FailureCause } from "../../diagnostics/failure-cause.ts";

export type HostErrorCode =
  /** The TCP connection, the SSH handshake or the start of the become user's shell failed or timed out. */
  | "unreachable"
  /** The host is reachable, but it refused the SSH login. */
  | "login_refused"
  /** The host key differs from the known key, or is revoked. */
  | "host_key_changed"
  /** The host key is not known and `host_key_checking` is strict. */
  | "host_key_unknown"
  /** The host supports none of the allowed algorithms, or its key is too small. */
  | "algorithms"
  /** sudo, doas or su denied access, or required a password that was not provided. */
  | "become_refused"
  /** The host did not start a shell, for example because of a forced command or an account without a login shell. */
  | "no_shell"
  /** The command exceeded its timeout. */
  | "timeout"
  /** The host sent unsolicited data, or a response that exceeds the size limit. */
  | "too_much"
  /** The host sent a response that the built-in script cannot have produced. */
  | "invalid_response"
  /** The SSH connection was lost while a request was in progress. */
  | "lost"
  /** A file could not be written on the host. */
  | "write"
  /** The validation command rejected the new content of a file. */
  | "invalid"
  /** An SSH connection setting is unusable, for example because a key file is missing or a passphrase is wrong. */
  | "login_settings"
  /** Connecting requires a local program, such as a `ProxyCommand`, but `-no-exec` forbids running programs. */
  | "program_refused"
  /** The lease under which the host is changed has been lost (see `fence/host-fence.ts`). */
  | "fenced"
  /** The host could not record the lease, or an operation of an earlier lease did not end in time. */
  | "fence_failed"
  /** Conn3x itself closed the SSH session. */
  | "closed";

/** An expected failure of a request to a host. The message is shown to the user and contains no secrets. */
export class HostError extends Error {
  override readonly name = "HostError";
  /** The machine-readable reason for a failed file write, such as `unsafe-path`, if the host script reported one. */
  readonly failureCause: FailureCause | undefined;
  readonly code: HostErrorCode;
  readonly host: string;
  readonly advice: string;
  readonly started: boolean;

  /**
   * @param code the category of the failure
   * @param host the name of the host in messages
   * @param message a one-line description of the failure
   * @param advice the suggested next step in complete sentences, or an empty string
   * @param started whether the request may have started on the host and had an effect
   */
  constructor(
    code: HostErrorCode,
    host: string,
    message: string,
    advice: string = "",
    started: boolean = false,
    options?: ErrorOptions & { readonly failureCause?: FailureCause | undefined },
  ) {
    super(message, options);
    this.code = code;
    this.host = host;
    this.advice = advice;
    this.started = started;
    this.failureCause = options?.failureCause;
  }

  /**
   * Whether the error makes the whole host unusable, as opposed to failing a single request. If so, the host's
   * resources are left unchanged in the state (rule C12).
   */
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

/**
 * Returns the error for an SSH connection that needs to run a local program when `-no-exec` forbids it.
 * @param subject the feature that needs the program, such as a proxy command
 */
export const programRefusedError = (host: string, subject: string): HostError =>
  new HostError(
    "program_refused",
    host,
    `${subject} requires running a local program, which -no-exec does not allow`,
    "Review the program and then run without -no-exec, or configure another way to reach the host.",
  );

/** The error for a sudo configuration that requires a terminal (`requiretty`). A retry with a terminal may succeed. */
export class TerminalRequiredError extends HostError {}

/** The error for a host that closed the connection during authentication, as sshd does if PAM denies the account. */
export class LoginAbortedError extends HostError {}

/** The error for a host that did not report the start or the result of a command in time. */
export class UnresponsiveHostError extends HostError {}

/**
 * The error for a request that was sent in a sequence of dependent changes, but was skipped because an earlier change
 * failed or the remote shell exited.
 */
export class PipelineAbortedError extends HostError {
  constructor(host: string) {
    super("lost", host, `The shell on ${host} exited while a change was being applied`);
  }
}

/** The error for a key file that is encrypted or contains only a public key. The SSH agent may still have the key. */
export class UnusableKeyFileError extends HostError {}

/** The hint that is added to error messages when a host has stopped responding. */
export const unresponsiveHostAdvice =
  "Check that the host is running and reachable. The keepalive setting controls how long Conn3x waits for a response.";

/** The hint for a host that closes new connections before the key exchange. sshd does not tell the client why. */
export const droppedConnectionAdvice =
  "After a few failed logins, sshd blocks the client's address for 15 s or longer (PerSourcePenalties). Try again in a minute, or set connect_timeout = 60 to keep trying. If the error persists, check the host's log: sshd may be overloaded (MaxStartups), or another program may be listening on that port.";

/** Returns the error for a host that exceeded a limit on the data that it may send. */
export const excessOutputError = (host: string, message: string, advice = ""): HostError =>
  new HostError("too_much", host, message, advice, true);

/**
 * Returns the error with the given `started` flag, which records whether the request may have run on the host. One
 * connection failure can affect both running requests and requests that never started.
 */
export function withStarted(error: HostError, started: boolean): HostError {
  if (error.started === started) return error;
  return new HostError(error.code, error.host, error.message, error.advice, started, {
    cause: error.cause ?? error,
  });
}

/** The maximum number of characters of remote output to quote in an error message. */
const maxExcerptLength = 300;

/**
 * Formats remote output for an error message. Keeps only the end, joins it into one line and removes control
 * characters.
 */
export function printableExcerpt(text: string): string {
  const clean = text.replace(/[^\p{L}\p{N}\p{P}\p{S} ]+/gu, " ").trim();
  return clean.length > maxExcerptLength ? `…${tailAtWordBoundary(clean, maxExcerptLength)}` : clean;
}

/**
 * Returns at most the last `length` characters of a string. A partial first word is dropped, because it may be the end
 * of a secret that could no longer be recognised and masked.
 */
export const tailAtWordBoundary = (text: string, length: number): string =>
  text.length > length ? text.slice(-length - 1).replace(/^\S*\s?/, "") : text;

/** The lines of the error about an unknown host key that depend on where the host is defined. */
export interface HostKeyAdvice {
  /** The alternative to editing `known_hosts`. */
  readonly alternative: string;
  /** The place for the host key settings of a jump host, if there is one. */
  readonly jumpHost?: string;
}

export const circuitHostKeyAdvice: HostKeyAdvice = {
  alternative:
    'If a circuit defines the host, you can instead set host_key or host_key_checking = "accept-new".',
  jumpHost:
    'A jump host does not inherit host_key or host_key_checking = "off" from the target host. Set host_key or host_key_checking in its bastion block, or StrictHostKeyChecking in its ssh_config entry.',
};

/** Returns the advice of a jump host's error, extended with the place where its host key settings belong. */
export function jumpHostAdvice(
  { code, advice }: HostError,
  { jumpHost }: HostKeyAdvice = circuitHostKeyAdvice,
): string {
  if (code !== "host_key_unknown" || jumpHost === undefined) return advice;
  return advice.endsWith(jumpHost) ? advice : `${advice}\n${jumpHost}`;
}

/** Returns the error for a connection that Conn3x itself has closed. */
export const closedError = ({ host }: { readonly host: string }): HostError =>
  new HostError("closed", host, `The connection to ${host} was closed`);
