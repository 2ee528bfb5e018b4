/** @module Lists the files of an `archive` or `git` step on its host, so that the plan can compare them with other steps. */

import { getSshBlock } from "../../host/login/index.ts";
import { HostError } from "../../host/ssh/index.ts";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import { toReadRequest } from "../../resources/framework/hook-requests.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { splitNonEmptyLines } from "../../resources/framework/tool-output.ts";
import { Unknown, type Value } from "../../values/value.ts";
import { hiddenFileContents, queryHost } from "../hosts/query-host.ts";
import { findSession, type ProviderContext } from "../provider-context.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/** The timeout in seconds. Listing a compressed archive takes as long as decompressing it. */
const timeout = 60;

/** Implements `Provider.listDeliveredFiles`. */
export async function listDeliveredFiles(
  context: ProviderContext,
  kind: Kind,
  planned: Value,
): Promise<ReadonlySet<string> | undefined> {
  // An untrusted configuration could name any archive or repository on the host.
  if (kind.role !== "step" || kind.delivery === undefined || isCheckoutUntrusted()) return undefined;
  const session = findSession(context, getSshBlock(planned));
  const settings = plainObject(planned);
  if (session === undefined || context.machines.hasFailed(session) || settings.id instanceof Unknown)
    return undefined;
  try {
    // This purpose skips the follow-up query, which may contact a remote repository.
    const found = await context.facts.read(session, kind, settings, "verify");
    if (found.state !== "present") return undefined;
    const listing = kind.delivery.listFiles?.(toReadRequest(kind, settings, found.facts));
    if (!listing) return undefined;
    const { status, stdout } = await queryHost(
      session,
      { type: "slow", script: listing.script, timeout },
      { written: { ...hiddenFileContents, purpose: `list the files of ${kind.type}` }, reads: true },
    );
    if (status !== 0) return undefined;
    const names = splitNonEmptyLines(stdout.toString("utf8"));
    return new Set(listing.select?.(names) ?? names);
  } catch (error) {
    if (error instanceof HostError) return undefined;
    throw error;
  }
}
