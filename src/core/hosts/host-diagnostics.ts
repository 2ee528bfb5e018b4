/**
 * @module Diagnostics about what could not be done on a host.
 */
import {
  type Diagnostic,
  type DiagnosticTitle,
  errorDiagnostic,
  warningDiagnostic,
} from "../../diagnostics/diagnostic.ts";
import type { HostError, HostErrorCode } from "../../host/ssh/index.ts";
import { isNotPermitted, notPermitted } from "./not-permitted.ts";

const titles: Readonly<Record<HostErrorCode, DiagnosticTitle>> = {
  unreachable: { code: "host-unreachable", summary: "Host does not answer" },
  login_refused: { code: "login-refused", summary: "Host refused the login" },
  host_key_changed: { code: "host-key-changed", summary: "Host key has changed" },
  host_key_unknown: { code: "host-key-unknown", summary: "Host key is not known" },
  algorithms: { code: "ssh-algorithms-not-allowed", summary: "Algorithms of the host are not allowed" },
  become_refused: { code: "privilege-escalation-refused", summary: "Host refused to become another user" },
  no_shell: { code: "shell-unavailable", summary: "Host ran something else than a shell" },
  timeout: { code: "command-timeout", summary: "Command took too long" },
  too_much: { code: "host-output-too-large", summary: "Host sent too much" },
  lost: { code: "connection-lost", summary: "Connection to the host was lost" },
  write: { code: "host-write-failed", summary: "Host refused to write the file" },
  invalid: { code: "content-validation-failed", summary: "New content did not pass its validation" },
  login_settings: { code: "invalid-login-settings", summary: "Login settings cannot be used" },
  program_refused: { code: "login-program-not-allowed", summary: "Login needs a program of this machine" },
  closed: { code: "connection-closed", summary: "Connection was closed" },
};

/**
 * A failure as an error: something could not be done.
 * @param isOnce whether no later run looks what has become of it
 */
export function hostError(error: HostError, isOnce = false): Diagnostic {
  const interrupted =
    error.code === "lost" && error.started && !isOnce
      ? "It was being done when the connection ended and may have had its effect: the next run looks and goes on from there."
      : "";
  const immutable = error.code === "write" && isNotPermitted(error.message) ? notPermitted : "";
  return errorDiagnostic(
    titles[error.code].code,
    titles[error.code].summary,
    sentences(withHost(error), error.advice, interrupted, immutable),
  );
}

/**
 * A failure to read a host as a warning: the stored objects are used until it answers again (C12). Its text is the
 * same for stored and for planned objects, so that there is one warning for each host.
 */
export const hostWarning = (error: HostError): Diagnostic =>
  warningDiagnostic(
    titles[error.code].code,
    titles[error.code].summary,
    sentences(
      withHost(error),
      error.advice,
      "Nothing was looked at there: what is stored about it stands until it can be read.",
    ),
  );

const wholeHosts: ReadonlySet<string> = new Set(Object.values(titles).map(({ code }) => code));

/** Whether a diagnostic is about a host as a whole, and not about one request. */
export const isAboutWholeHost = ({ code }: Pick<Diagnostic, "code">): boolean => wholeHosts.has(code);

/** Most messages name the host themselves, by its label or as `ADDRESS port PORT`. */
function withHost({ host, message }: HostError): string {
  const spelledOut = host.replace(/^\[?(.*?)\]?:(\d+)$/, "$1 port $2");
  return message.includes(host) || message.includes(spelledOut) ? message : `${host}: ${message}`;
}

const sentences = (...parts: readonly string[]): string =>
  parts
    .filter((part) => part !== "")
    .map((part) => (/[.!?:)`]$/.test(part) ? part : `${part}.`))
    .join("\n");
