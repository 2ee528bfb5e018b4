/**
 * @module Restricts what a configuration can do on hosts when it is planned with `-untrusted`. Conn3x's built-in
 * queries still run, but user-supplied scripts do not, and configuration text is never passed to a program that would
 * interpret it.
 * A refresh takes its settings from the state, which is trusted. All other reads use the untrusted configuration.
 */
import { type Diagnostic, errorDiagnostic, withoutFailureCause } from "../../diagnostics/diagnostic.ts";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import type { ReadableResourceType, SideEffects } from "../../resources/framework/kind.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";
import { InstanceFailure } from "../provider-context.ts";
import type { FactReader } from "./fact-reader.ts";

/**
 * The resource types whose plan-time validation is unsafe for an untrusted configuration. `git ls-remote` would use the
 * host's credentials, and `sshd`, `ssh` and `visudo` could leak included files in their error messages.
 */
const interpretingKinds = ["conn3x_git", "conn3x_sshd", "conn3x_ssh_config_option", "conn3x_sudoers"];

/**
 * Creates the error for an operation that `-untrusted` forbids.
 * @param reason the explanation, without a final period
 */
export const untrustedFailure = (reason: string): InstanceFailure =>
  new InstanceFailure(
    errorDiagnostic(
      "untrusted-read",
      "Not allowed with -untrusted",
      `${reason}. Review the checkout, then plan without -untrusted.`,
    ),
  );

/**
 * Wraps a `FactReader` to block the host queries that `-untrusted` forbids. During a refresh, a blocked query reports
 * the object as unreadable. Otherwise, it throws an `InstanceFailure`.
 */
export const restrictReads = (reader: FactReader): FactReader => ({
  async read(session, kind, object, look) {
    if (look === "refresh")
      return runsScript(kind) || hasGuardScript(kind, object)
        ? forbiddenRead
        : reader.read(session, kind, object, look);
    if (runsScript(kind))
      throw untrustedFailure(
        `Planning ${kind.type} would make the host run a script or send a request specified by the untrusted configuration`,
      );
    if (isRemoteServer(object.login_host))
      throw untrustedFailure(
        "login_host would send the host's database credentials to a server specified by the untrusted configuration",
      );
    const allowed = interpretingKinds.includes(kind.type)
      ? { ...kind, read: { query: kind.read.query } }
      : kind;
    return reader.read(session, allowed, object, look);
  },
});

/**
 * With `-untrusted`, hides the details of plan diagnostics for resource types that read file contents, because the
 * details could quote those files.
 */
export function withholdContents<F, S extends Plain>(
  { read }: ReadableResourceType<F, S>,
  diagnostics: readonly Diagnostic[],
): readonly Diagnostic[] {
  if (!isCheckoutUntrusted() || read.query.hidesResponse !== true) return diagnostics;
  const detail = "Details are hidden with -untrusted, because they may quote a file on the host.";
  return diagnostics.map(({ withoutValues: _, ...diagnostic }) => ({
    ...withoutFailureCause(diagnostic),
    detail,
  }));
}

/**
 * Returns the lines of plan output that describe a change's side effects. With `-untrusted`, the contents of files on
 * the host are left out.
 */
export const visibleSideEffects = (besides: SideEffects | undefined): readonly string[] =>
  (isCheckoutUntrusted() ? besides?.textWithoutContents : undefined) ?? besides?.text ?? [];

const forbiddenRead: ReadResult<never> = {
  state: "unreadable",
  why: "is read by a script or request, which -untrusted does not allow",
};

/**
 * Checks whether reading a resource type runs a user-supplied script or request. Only those reads use a dedicated SSH
 * channel.
 */
const runsScript = <F, S extends Plain>({ read }: ReadableResourceType<F, S>): boolean =>
  read.query.ownChannel !== undefined;

/**
 * Checks whether a command has an `unless` or `only_if` script. These scripts run during refresh and apply, but not
 * while a change is being planned.
 */
const hasGuardScript = ({ type }: { readonly type: string }, { unless, only_if }: PlainObject): boolean =>
  type === "conn3x_command" && (typeof unless === "string" || typeof only_if === "string");

/**
 * Checks whether a database host setting could refer to another machine. libpq accepts a list of hosts, so a socket
 * path with a comma counts as remote.
 */
const isRemoteServer = (host: Plain | undefined): boolean =>
  typeof host === "string" && !/^(?:localhost|127\.0\.0\.1|::1|\/[^,]*)$/.test(host);
