/** @module Runs an action that loads the network or firewall configuration under the host's rollback timer (rule C27). */
import { beginNetworkChange, replayAction } from "../../host/shell/network-change.ts";
import { selectLines } from "../../host/shell/restore/restore-store.ts";
import { lines, raw, type Script, script } from "../../host/shell/script.ts";
import type { CommandResponse, Operation } from "../../resources/framework/operation.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";
import type { HostChange } from "../change/host-change.ts";
import { createPendingChange } from "../guards/pending-change.ts";
import { withRollbackLock } from "../guards/protect-change.ts";
import { renewMatchingLogins } from "../guards/reconnect-after-user-change.ts";
import { renewCountdown } from "../guards/renew-countdown.ts";
import { runUnconfirmedChange } from "../guards/run-unconfirmed-change.ts";
import type { HostWriter } from "../operations/host-writer.ts";
import { performOperations } from "../operations/perform-operations.ts";
import { InstanceFailure, toDiagnostic } from "../provider-context.ts";
import { checkAfterAction, checkBeforeAction } from "./check-services.ts";
import type { NetworkLoad } from "./network-load.ts";
import { describeRollback, watchChange } from "./watch-change.ts";

/** The parts of a handler's run that its rollback includes. */
export interface HandlerParts {
  /** Runs before the action, and prints `changed PATH` for each file that {@link restoreFiles} restores. */
  readonly prepare: Script;
  readonly restoreFiles: Script;
  /** Undoes the action once the files are back, in place of repeating it. */
  readonly revert?: Script;
  /** Records that the host restores the files itself. */
  readonly onRollback: () => void;
  readonly verify: () => Promise<void>;
}

/**
 * Performs the scripts or the command of an action, and returns their responses once a new login has confirmed it.
 *
 * @throws InstanceFailure if a program rejects its files. If the action or its verification fails, or no login succeeds,
 * the error follows the rollback.
 */
export const loadWithRollback = (
  change: HostChange,
  writer: HostWriter,
  load: NetworkLoad,
  operations: readonly Operation[],
  parts?: HandlerParts,
): Promise<readonly CommandResponse[]> =>
  withRollbackLock(change, async () => {
    const { session, progress } = change;
    await checkBeforeAction(change, load);
    const pending = { ...createPendingChange(session, 0), seconds: load.seconds };
    const scripts = operations.filter((one) => one.do === "script" || one.do === "command");
    const main = scripts.find((one) => one.do === "script" && one.loads) ?? scripts.at(-1)!;
    // A copy of the operation keeps its environment and its messages.
    const perform = async (via: HostWriter, body: Script, extras = {}) => {
      const copy = main.do === "script" ? { ...main, script: body } : { ...main, script: body.text };
      return (await performOperations(via, [{ ...copy, ...extras }], progress))[0]!;
    };
    const types = [...new Set(load.services.map(({ type }) => type))];
    const beginning = beginNetworkChange(pending, {
      types,
      action: lines(
        scripts.map(
          (one) => script`(${one.do === "script" ? one.script : raw(one.script)}
) || exit`,
        ),
      ),
      prepare: parts?.prepare ?? raw(":"),
      restoreFiles: parts?.restoreFiles ?? raw(":"),
      revert:
        parts?.revert ??
        scripts.filter((one) => one.do === "script").find(({ revert }) => revert !== undefined)?.revert,
    });
    const watcher = watchChange(session, pending, types, load);
    let files: readonly string[] = [];
    const awaitAndVerify = async () => {
      await watcher.waitForAction(main.timeout ?? (session.login.commandTimeout || 300));
      const stopRenewing = renewCountdown(session, pending);
      const response = await perform(getHousekeepingWriter(session), replayAction(pending))
        .then((replayed) => parts?.verify().then(() => replayed) ?? replayed)
        .finally(stopRenewing);
      if (watcher.hasMoved() || !load.mayStay) await checkAfterAction(change, load);
      return operations.map(() => response);
    };
    return runUnconfirmedChange(session, progress.note, {
      async begin() {
        const { stdout } = await perform(writer, beginning, { accept: [0] });
        files = selectLines(stdout.toString("utf8"), "changed");
        progress.onOutput?.(
          `Waiting for the action and a new login. The host rolls back after ${load.seconds} s without contact.`,
        );
      },
      // A lost connection is reported with the outcome of the rollback too.
      modify: () =>
        awaitAndVerify().catch((error) => Promise.reject(new InstanceFailure(toDiagnostic(error)))),
      confirm: () => watcher.confirm().then(() => true),
      async rollBack(error) {
        parts?.onRollback();
        const isBack = await watcher.rollBack();
        await renewMatchingLogins(session, (other) => other !== session.access, undefined);
        return describeRollback(isBack, toDiagnostic(error).code === "login-lockout", files);
      },
    });
  });
