/** @module Runs an action that loads the network or firewall configuration under the host's rollback timer (rule C27). */
import { appendDetail, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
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
import type { HostWriter } from "../operations/host-writer.ts";
import { performOperations } from "../operations/perform-operations.ts";
import { InstanceFailure, toDiagnostic } from "../provider-context.ts";
import { checkAfterAction, checkBeforeAction } from "./check-services.ts";
import type { NetworkLoad } from "./network-load.ts";
import { watchChange } from "./watch-change.ts";

/** The parts of a handler's run that its rollback includes. */
export interface HandlerParts {
  /** Runs before the action, and prints `changed PATH` for each file that {@link restoreFiles} restores. */
  readonly prepare: Script;
  readonly restoreFiles: Script;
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
      revert: scripts.filter((one) => one.do === "script").find(({ revert }) => revert !== undefined)?.revert,
    });
    const begun = await perform(writer, beginning, { accept: [0] });
    const watcher = watchChange(session, pending, types, load.newAddress);
    progress.onOutput?.(
      `Waiting for the action and a new login. The host rolls back after ${load.seconds} s without contact.`,
    );
    try {
      await watcher.waitForAction(main.timeout ?? (session.login.commandTimeout || 300));
      const stopRenewing = renewCountdown(session, pending);
      const response = await perform(getHousekeepingWriter(session), replayAction(pending))
        .then((replayed) => parts?.verify().then(() => replayed) ?? replayed)
        .finally(stopRenewing);
      await checkAfterAction(change, load);
      await watcher.confirm();
      await renewMatchingLogins(session, (other) => other !== session.access, progress.note);
      if (load.newAddress !== undefined) progress.note(movedWarning(session.login.host, load.newAddress));
      return operations.map(() => response);
    } catch (error) {
      parts?.onRollback();
      const files = selectLines(begun.stdout.toString("utf8"), "changed");
      const restored =
        files.length > 0
          ? ` It has restored these files:\n  ${files.join("\n  ")}`
          : " It had no file to restore, so check its stored configuration before the next boot.";
      const failure = toDiagnostic(error);
      const subject = failure.code === "login-lockout" ? "The host is back, and" : "The host";
      const outcome = (await watcher.rollBack())
        ? `${subject} has rolled the change back.${restored}\nFix or revert the change, then apply again.`
        : "The host has not answered since its timer should have rolled the change back. Check it on its console.";
      await renewMatchingLogins(session, (other) => other !== session.access, undefined);
      throw new InstanceFailure(appendDetail(failure, outcome));
    }
  });

const movedWarning = (host: string, address: string) =>
  warningDiagnostic(
    "ssh-address-changed",
    "SSH address has changed",
    `${host} now accepts SSH connections at ${address}, and this run continues there. Before the next run, set that address in "hosts", or make the host's name resolve to it.`,
  );
