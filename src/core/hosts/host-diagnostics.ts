/** @module Creates the diagnostics for failed connections and failed operations on a host. */
import {
  type Diagnostic,
  type DiagnosticCodeAndSummary,
  errorDiagnostic,
  warningDiagnostic,
} from "../../diagnostics/diagnostic.ts";
import { withFailureCause } from "../../diagnostics/failure-cause.ts";
import type { HostError, HostErrorCode, SshLoginSettings } from "../../host/ssh/index.ts";
import { getFields } from "../../values/nested-values.ts";
import { isNull } from "../../values/value.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import { getEffectiveUser } from "./effective-user.ts";
import { type ProviderSshSettings, resolveConfiguredLogin } from "./resolve-ssh-settings.ts";

const titles: Readonly<Record<HostErrorCode, DiagnosticCodeAndSummary>> = {
  unreachable: { code: "host-unreachable", summary: "Host is unreachable" },
  login_refused: { code: "login-refused", summary: "Host refused the login" },
  host_key_changed: { code: "host-key-changed", summary: "Host key has changed" },
  host_key_unknown: { code: "host-key-unknown", summary: "Unknown host key" },
  algorithms: { code: "ssh-algorithms-not-allowed", summary: "No allowed SSH algorithm in common" },
  become_refused: { code: "privilege-escalation-refused", summary: "Privilege escalation failed" },
  no_shell: { code: "shell-unavailable", summary: "Failed to start a shell on the host" },
  timeout: { code: "command-timeout", summary: "Command timed out" },
  too_much: { code: "host-output-too-large", summary: "Output from the host is too large" },
  invalid_response: { code: "invalid-host-response", summary: "Invalid response from the host" },
  lost: { code: "connection-lost", summary: "Connection to the host was lost" },
  write: { code: "host-write-failed", summary: "Failed to write file" },
  invalid: { code: "content-validation-failed", summary: "File validation failed" },
  login_settings: { code: "invalid-login-settings", summary: "Invalid login settings" },
  program_refused: {
    code: "login-program-not-allowed",
    summary: "Login is not allowed to run a local program",
  },
  fenced: { code: "host-fenced", summary: "Lost the lease for changing the host" },
  fence_failed: { code: "host-fence-failed", summary: "Failed to lock the host" },
  closed: { code: "connection-closed", summary: "Connection was closed" },
};

const operationErrors = ["timeout", "too_much", "invalid_response", "write", "invalid"];

/** Checks whether a diagnostic reports a failure of the connection or the login, as opposed to that of one operation. */
export const isConnectionFailure = ({ code }: Diagnostic): boolean =>
  Object.entries(titles).some(([name, title]) => title.code === code && !operationErrors.includes(name));

/**
 * Converts a `HostError` into an error diagnostic.
 * @param isOnce whether the operation is a one-off command whose effect no later run will check
 */
export function hostError(error: HostError, isOnce = false): Diagnostic {
  const interrupted =
    error.code === "lost" && error.started && !isOnce
      ? "The operation was in progress when the connection ended, so it may have taken effect. The next run will read the host and continue from its current state."
      : "";
  const immutable = error.code === "write" && isNotPermitted(error.message) ? immutableFileAdvice : "";
  const { code, summary } = titles[error.code];
  const detail = joinSentences(messageWithHost(error), error.advice, interrupted, immutable);
  return withFailureCause(errorDiagnostic(code, summary, detail), error.failureCause);
}

/** The last sentence of {@link hostWarning}. */
export const storedStateNote =
  "The host was not read, so Conn3x uses the stored state until it can connect again.";

/**
 * Converts a connection error into a warning that the plan uses the stored state for this host (rule C12). The text
 * does not depend on the resource, so the warnings deduplicate to one per host.
 */
export const hostWarning = (error: HostError): Diagnostic =>
  warningDiagnostic(
    titles[error.code].code,
    titles[error.code].summary,
    joinSentences(messageWithHost(error), error.advice, storedStateNote),
  );

/**
 * Creates the error about a plan with changes on a host that an external engine can neither change nor leave out.
 * @param advice a sentence about how to change only the other hosts
 */
export function unavailableHostError(host: string, state: "down" | "frozen", advice: string): Diagnostic {
  const subject = state === "down" ? "host that cannot be reached" : "frozen host";
  let detail = `The changes of ${host} would fail, and the engine would then leave the other hosts half-changed. ${advice}`;
  if (state === "down")
    detail +=
      " If this run creates the machine, set the host's host_id to the machine's ID. If you are removing a machine that no longer exists, set CONN3X_FORGET_HOSTS to its address.";
  return errorDiagnostic("unavailable-host-has-changes", `Plan has changes for a ${subject}`, detail);
}

const hostLevelCodes: ReadonlySet<string> = new Set([
  ...Object.values(titles).map(({ code }) => code),
  "host-frozen",
]);

/** Checks whether a diagnostic concerns a host as a whole rather than a single request. */
export const isHostLevelDiagnostic = ({ code }: Pick<Diagnostic, "code">): boolean =>
  hostLevelCodes.has(code);

/**
 * Returns the message of an error, prefixed with the host unless it already contains the host's label or
 * `ADDRESS port PORT`.
 */
function messageWithHost({ host, message }: HostError): string {
  const spelledOut = host.replace(/^\[?(.*?)\]?:(\d+)$/, "$1 port $2");
  return message.includes(host) || message.includes(spelledOut) ? message : `${host}: ${message}`;
}

const joinSentences = (...parts: readonly string[]): string =>
  parts
    .filter((part) => part !== "")
    .map((part) => (/[.!?:)`]$/.test(part) ? part : `${part}.`))
    .join("\n");

export const isNotPermitted = (message: string): boolean => message.includes("Operation not permitted");

/** A hint for "Operation not permitted" errors, which do not mention that the file may be immutable. See chattr(1). */
export const immutableFileAdvice =
  "If the effective user is root, the file or its directory may be immutable or append-only. Check with lsattr, and clear the attribute with chattr -i or chattr -a.";

export interface HostOperationFailure {
  readonly host: string;
  /** The purpose of the operation as a verb phrase, such as `restart the service web`. */
  readonly purpose: string;
  /**
   * How the error message refers to a user-supplied command, such as `the command`. If set, it replaces `purpose` in
   * the message.
   */
  readonly subject?: string | undefined;
  /** Whether the command started. It is false if the preparation failed, and defaults to true. */
  readonly hasStarted?: boolean;
  readonly status: number;
  /** The lines of the operation's output to include in the message. */
  readonly output: readonly string[];
  /** The lines of advice that follow the output. */
  readonly advice: readonly string[];
}

/** Creates the error for an operation that ended with a non-zero status. */
export function operationError(failure: HostOperationFailure): Diagnostic {
  const { host, purpose, output, advice } = failure;
  const shortReason = describeFailure(failure);
  // If both streams are shown, each already has a heading.
  const needsHeading = output.length > 0 && output[0] !== "Standard output:";
  const detail = [`${host}: ${shortReason}.${needsHeading ? " The output was:" : ""}`, ...output, ...advice];
  const error = errorDiagnostic("operation-failed", "Operation failed on the host", detail.join("\n"));
  // `shortReason` is shown in a table cell, so omit it if the text contains a line break, for example from a file name.
  return purpose.includes("\n") ? error : { ...error, shortReason };
}

function describeFailure({ purpose, subject, status, hasStarted = true }: HostOperationFailure): string {
  if (subject === undefined) return `could not ${purpose} (exit status ${status})`;
  return hasStarted ? `${subject} failed with exit status ${status}` : `${subject} could not be started`;
}

/** Returns the reason for a failure as one line for a table: its `shortReason` if it has one, otherwise its summary. */
export const failureReason = ({
  summary,
  shortReason,
}: Pick<Diagnostic, "summary" | "shortReason">): string =>
  shortReason ? `${shortReason[0]!.toUpperCase()}${shortReason.slice(1)}` : summary;

/**
 * Matches the permission errors of the C library, systemd and polkit, but not OpenSSH's message for a refused login.
 */
const permissionDeniedPattern =
  /Permission denied(?! \([a-z,-]+\)|, please)|Access denied|Interactive authentication required/;

const isPermissionProblem = ({ detail, failureCause }: Diagnostic): boolean =>
  permissionDeniedPattern.test(detail) || failureCause === "search-denied";

/**
 * Appends a hint about `become` or `become_user` to a "permission denied" diagnostic, unless the effective user is
 * already root.
 */
export function withPermissionAdvice<T extends Diagnostic>(
  login: Pick<SshLoginSettings, "user" | "become" | "becomeUser">,
  diagnostic: T,
): T {
  if (!isPermissionProblem(diagnostic) || getEffectiveUser(login) === "root") return diagnostic;
  const advice = login.become
    ? "The operation ran as the become user. Give that user access, or change become_user in the ssh settings."
    : "The operation ran as the login user. If it requires root privileges, set become = true in the ssh settings.";
  return { ...diagnostic, detail: `${diagnostic.detail}\n${advice}` };
}

/** Applies {@link withPermissionAdvice} to the errors of an apply. */
export function withBecomeAdvice(
  logins: ProviderSshSettings,
  request: ApplyRequest,
  response: ApplyResponse,
): ApplyResponse {
  if (!response.diagnostics.some(isPermissionProblem)) return response;
  const object = isNull(request.planned) ? request.prior : request.planned;
  const login = resolveConfiguredLogin(logins, request.login ?? getFields(object)?.get("ssh"));
  if ("problem" in login) return response;
  const advised = (one: Diagnostic) => (one.severity === "error" ? withPermissionAdvice(login, one) : one);
  return { ...response, diagnostics: response.diagnostics.map(advised) };
}
