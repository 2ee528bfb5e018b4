/**
 * @module Restricts what a configuration can do on hosts when it is planned with `-untrusted`. Conn3x's built-in
 * queries still run, but user-supplied scripts do not, and configuration text is never passed to a program that would
 * interpret it.
 * A refresh takes its settings from the state, which is trusted. All other reads use the untrusted configuration.
 */
import { type Diagnostic, errorDiagnostic, withoutFailureCause } from "../../diagnostics/diagnostic.ts";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import type { ReadableResourceType } from "../../resources/framework/kind.ts";
import type { SideEffects } from "../../resources/framework/plan-context.ts";
import type { Plain } from "../../values/plain-data.ts";
import {
  findRemoteServerSetting,
  hasConditionScript,
  hasOptionalDownload,
  interpretsSettings,
} from "../guards/kind-safeguards.ts";
import { InstanceFailure } from "../provider-context.ts";
import type { FactReader } from "./fact-reader.ts";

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
    const skipsFollowUp =
      hasOptionalDownload(kind.type) || (look !== "refresh" && interpretsSettings(kind.type));
    const allowed = skipsFollowUp ? { ...kind, read: { query: kind.read.query } } : kind;
    if (look === "refresh")
      return runsScript(kind) || hasConditionScript(kind.type, object)
        ? forbiddenRead
        : reader.read(session, allowed, object, look);
    if (runsScript(kind))
      throw untrustedFailure(
        `Planning ${kind.type} would make the host run a script or send a request specified by the untrusted configuration`,
      );
    const remote = findRemoteServerSetting(object);
    if (remote !== undefined)
      throw untrustedFailure(
        `${remote} would send the host's database credentials to a server specified by the untrusted configuration`,
      );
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
export function visibleSideEffects(besides: SideEffects | undefined): readonly string[] {
  if (besides === undefined) return [];
  if (isCheckoutUntrusted()) return besides.textWithoutContents ?? besides.text;
  return besides.text;
}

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
