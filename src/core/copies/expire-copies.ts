/** @module Deletes a host's old copies along with the first change of a run, whether or not the run makes new ones. */

import { getRoute } from "../../host/login/index.ts";
import { buildCopyExpiry } from "../../host/shell/copies/copy-request.ts";
import type { Session } from "../../host/ssh/index.ts";
import type { HostChange } from "../change/host-change.ts";

/** Adds the expiry to the next request that changes the host. Each session needs its own, because each user has a store. */
export function expireCopies(
  { context, session }: HostChange,
  writer: Pick<Session, "runBeforeNextChange">,
): void {
  const limits = context.configured.now.copyLimits;
  const { sessionsWithExpiry } = context.plannedChanges.on(getRoute(session));
  if (limits === undefined || sessionsWithExpiry.has(session)) return;
  sessionsWithExpiry.add(session);
  writer.runBeforeNextChange?.(buildCopyExpiry(limits));
}
