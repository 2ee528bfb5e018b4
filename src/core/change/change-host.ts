/** @module Gives out the sessions that can write to a host. The rest of the core has only read-only sessions. */

import { getRoute } from "../../host/login/index.ts";
import { formatLogLine, type ReadOnlySession, type Session } from "../../host/ssh/index.ts";
import { stepPath } from "../../values/step-name.ts";
import { expireCopies } from "../copies/expire-copies.ts";
import { mayHaveMigrated, recordMigrations, withdrawMigration } from "../migrations/record-migrations.ts";
import type { HostWriter } from "../operations/host-writer.ts";
import { recordAppliedChange } from "../preflight/applied-changes.ts";
import { InstanceFailure } from "../provider-context.ts";
import type { HostChange } from "./host-change.ts";

/**
 * Runs `modify` with a session that can write. It passes the write gate (rule P5) and advances the host's change counter.
 * The first request that changes the host also writes the change records (rule C19), the records of migrations
 * (rule C24) and the lines for the system log.
 *
 * @param changes the instances on whose behalf the host is changed. They must have the same session.
 * @param isCounted false for a wait or a restart, which cannot outdate a read or a running service
 * @throws InstanceFailure if the host has changed since the plan
 */
export async function changeHost<T>(
  changes: readonly HostChange[],
  modify: (writer: HostWriter) => Promise<T>,
  isCounted = true,
): Promise<T> {
  const { context, session } = changes[0]!;
  const host = getRoute(session);
  const refusal = context.writes.begin(host);
  if (refusal !== undefined) throw new InstanceFailure(refusal);
  for (const { request } of changes) recordAppliedChange(context, session, request);
  const plain = getHousekeepingWriter(session);
  const withEvidence =
    <Request extends readonly unknown[], Response>(send: (...request: Request) => Response) =>
    (...request: Request) => {
      expireCopies(changes[0]!, plain);
      for (const change of changes) attachEvidence(plain, change);
      return send(...request);
    };
  const writer = {
    ...plain,
    mutate: withEvidence(plain.mutate),
    run: withEvidence(plain.run),
    put: withEvidence(plain.put),
    putNew: withEvidence(plain.putNew),
  };
  return context.writes.count(host, isCounted ? changes.length : 0, async () => {
    await Promise.all(changes.map((change) => recordMigrations(change, getHousekeepingWriter)));
    try {
      return await modify(writer);
    } catch (error) {
      for (const change of changes)
        if (!mayHaveMigrated(change, error)) await withdrawMigration(change, getHousekeepingWriter);
      throw error;
    }
  });
}

/** The log line contains no settings, because OpenTofu and Terraform do not report which ones are sensitive. */
function attachEvidence(writer: HostWriter, change: HostChange): void {
  const { context, request, action, changeRecord, progress } = change;
  if (progress.hasEvidence) return;
  progress.hasEvidence = true;
  const { attribution } = context.sessions;
  const { type, instance } = request;
  if (attribution !== undefined)
    writer.logWithNextChange?.(
      formatLogLine(attribution, { action, type, step: instance && stepPath(instance) }),
    );
  const record = changeRecord?.begin();
  if (record !== undefined) writer.runBeforeNextChange?.(record);
}

/**
 * Returns a session for requests that leave no evidence, because they are not the change of a step: prefetched content,
 * change records, the saving and rollback of an unconfirmed change, and the commands of a data source.
 */
export const getHousekeepingWriter = (session: ReadOnlySession): HostWriter => ({
  // The pool's sessions can all write. Only their type hides that from the rest of the core.
  ...(session as Session),
  reader: session,
});
