import { renewChange } from "../../host/shell/network-change.ts";
import type { PendingChange } from "../../host/shell/unconfirmed-change.ts";
import { HostError, type ReadOnlySession } from "../../host/ssh/index.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";

/**
 * Restarts the countdown of a change regularly, until the returned function is called or the session is closed.
 *
 * @param schedule may delay or omit a request
 */
export function renewCountdown(
  session: ReadOnlySession,
  change: PendingChange,
  schedule = (renew: () => Promise<unknown>): Promise<unknown> | undefined => renew(),
): () => undefined {
  const renew = () =>
    getHousekeepingWriter(session).mutate(renewChange(change), { purpose: "hold up the rollback timer" });
  const stop = () => void clearInterval(timer);
  const stopIfClosed = (error: unknown): void => {
    if (error instanceof HostError && error.code === "closed") stop();
  };
  const timer = setInterval(() => schedule(renew)?.catch(stopIfClosed), change.seconds * 250).unref();
  return stop;
}
