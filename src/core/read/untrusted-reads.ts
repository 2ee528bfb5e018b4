/**
 * @module Restricts what an untrusted checkout (`-untrusted`) can do on hosts during a plan. Conn3x's own queries run, but
 * scripts do not, and no program on a host interprets text from the checkout.
 *
 * A refresh reads objects from the state, which the operator supplies. All other reads use settings from the checkout.
 */
import { type Diagnostic, errorDiagnostic, withoutFailureCause } from "../../diagnostics/diagnostic.ts";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import type { SideEffects } from "../../resources/framework/kind.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";
import { InstanceFailure } from "../provider-context.ts";
import type { FactReader, ReadableKind } from "./fact-reader.ts";

/**
 * The resource types whose plan-time validation is unsafe for an untrusted configuration. `git ls-remote` would use the
 * host's credentials, and `sshd`, `ssh` and `visudo` could leak included files in their error messages.
 */
const interpretingKinds = ["conn3x_git", "conn3x_sshd", "conn3x_ssh_config_option", "conn3x_sudoers"];

/** Creates the error for something that `-untrusted` forbids. @param reason a clause without a full stop */
export const untrustedFailure = (reason: string): InstanceFailure =>
  new InstanceFailure(
    errorDiagnostic(
      "untrusted-read",
      "Not allowed with -untrusted",
      `${reason}. Review the checkout, then plan without -untrusted.`,
    ),
  );

/**
 * Wraps a fact reader to enforce `-untrusted`. During a refresh, a forbidden read reports the object as unreadable. At
 * any other time, it throws a `InstanceFailureRecord`.
 */
export const restrictReads = (reader: FactReader): FactReader => ({
  async read(session, kind, object, look) {
    if (look === "refresh")
      return runsScript(kind) || hasGuardScript(kind, object)
        ? forbiddenRead
        : reader.read(session, kind, object, look);
    if (runsScript(kind))
      throw untrustedFailure(
        `Planning ${kind.type} would make the host run a script or send a request that the untrusted configuration specifies`,
      );
    if (isRemoteServer(object.login_host))
      throw untrustedFailure(
        "login_host would send the host's database credentials to a server that the untrusted configuration specifies",
      );
    const { type, facts } = kind;
    return reader.read(session, interpretingKinds.includes(type) ? { type, facts } : kind, object, look);
  },
});

/**
 * Removes the details from the plan check diagnostics of kinds that read file contents. This applies only with
 * `-untrusted`, because the details can quote those files.
 */
export function withholdContents<F, S extends Plain>(
  { facts }: ReadableKind<F, S>,
  diagnostics: readonly Diagnostic[],
): readonly Diagnostic[] {
  if (!isCheckoutUntrusted() || facts.hidesResponse !== true) return diagnostics;
  const detail = "Details are hidden with -untrusted, because they may quote a file on the host.";
  return diagnostics.map(({ withoutValues: _, ...diagnostic }) => ({
    ...withoutFailureCause(diagnostic),
    detail,
  }));
}

/** Returns the plan's lines for the side effects of a change. With `-untrusted`, they quote no file on the host. */
export const visibleSideEffects = (besides: SideEffects | undefined): readonly string[] =>
  (isCheckoutUntrusted() ? besides?.textWithoutContents : undefined) ?? besides?.text ?? [];

const forbiddenRead: ReadResult<never> = {
  state: "unreadable",
  why: "is read by a script or request, which -untrusted does not allow",
};

/** Checks whether a kind's query runs a user's script or request. Only such queries use a separate channel. */
const runsScript = <F, S extends Plain>({ facts }: ReadableKind<F, S>): boolean =>
  facts.ownChannel !== undefined;

/**
 * Checks whether a command has a guard script. Guards run during a refresh and an apply, but not when a change is
 * planned.
 */
const hasGuardScript = ({ type }: { readonly type: string }, { unless, only_if }: PlainObject): boolean =>
  type === "conn3x_command" && (typeof unless === "string" || typeof only_if === "string");

/**
 * Checks whether a database host setting could refer to another machine. libpq accepts a list of hosts, so a socket
 * path with a comma counts as remote.
 */
const isRemoteServer = (host: Plain | undefined): boolean =>
  typeof host === "string" && !/^(?:localhost|127\.0\.0\.1|::1|\/[^,]*)$/.test(host);
