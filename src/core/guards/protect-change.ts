/**
 * @module Makes a change to guarded objects as an unconfirmed change. The objects are saved first, and they are restored
 * if their programs reject them or a new login fails.
 */

import { warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getRoute } from "../../host/login/index.ts";
import { lines, type Script, script } from "../../host/shell/script.ts";
import {
  beginUnconfirmedChange,
  confirmChange,
  finishChange,
  type PendingChange,
  rollBackAbandonedChange,
  rollbackDirectory,
} from "../../host/shell/unconfirmed-change.ts";
import { HostError } from "../../host/ssh/index.ts";
import { quickScript } from "../../resources/framework/operation.ts";
import {
  buildSshdRestart,
  buildSshdRestartUndo,
  changesLoginKeyLines,
  hasChanged,
  type InspectedChange,
  listSshPorts,
  needsSshdRestart,
  replacesHostKey,
} from "../../resources/index.ts";
import { isWithin } from "../../values/host-path.ts";
import { isEditConflict } from "../apply/repeat-on-conflict.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";
import type { HostChange } from "../change/host-change.ts";
import { performOperations } from "../operations/perform-operations.ts";
import { InstanceFailure } from "../provider-context.ts";
import type { GuardedChange, GuardedStep } from "./find-guarded-change.ts";
import { invalidContentError, listFindings } from "./guard-diagnostics.ts";
import { forgetGuardedPaths } from "./guarded-paths.ts";
import { inspectObjects } from "./inspect-objects.ts";
import {
  confirmOverNewLogin,
  createPendingChange,
  getCurrentPort,
  isPrivileged,
  lockoutFailure,
  rollBack,
} from "./pending-change.ts";
import { runUnconfirmedChange } from "./run-unconfirmed-change.ts";
import { buildSnapshot } from "./snapshot.ts";

/** The number of new ports on which a login is tried after sshd has moved. */
const maxOtherPorts = 2;

const lockoutAdvice =
  'To replace the access that Conn3x uses, first grant the new access, switch the ssh settings to it, and then remove the old access. To remove a step but keep its object, set on_remove = "keep" and apply that first.';

/** Runs a task while no other step of the run has an unconfirmed change on the host. */
export const withRollbackLock = <T>(
  { context, session }: Pick<GuardedStep, "context" | "session">,
  task: () => Promise<T>,
): Promise<T> =>
  context.locks.withLock(`${getRoute(session)} ${rollbackDirectory}`, () =>
    session.access.holdConnection(task),
  );

/**
 * Runs `modify` as an unconfirmed change, and returns its result.
 *
 * @throws InstanceFailure if `modify` fails or the change was rolled back
 */
export const protectChange = <T>(
  step: GuardedStep & HostChange,
  change: GuardedChange,
  modify: () => Promise<T>,
): Promise<T> =>
  withRollbackLock(step, () => modifyAndTest(step, change, modify)).finally(() =>
    forgetGuardedPaths(step.context, step.session),
  );

function modifyAndTest<T>(step: HostChange, change: GuardedChange, modify: () => Promise<T>): Promise<T> {
  const { session, progress } = step;
  const { subject, guards, login } = change;
  const writer = getHousekeepingWriter(session);
  // These scripts leave the step's object alone, so they do not count as its progress.
  const run = (purpose: string, body: Script) =>
    performOperations(writer, [quickScript(purpose, body)], { ...progress });
  const pending = createPendingChange(
    session,
    guards.length === 0 ? 0 : maxOtherPorts,
    isPrivileged(session),
  );
  const doneBefore = progress.done;
  let inspected: InspectedChange;
  let isLockout = false;
  return runUnconfirmedChange(session, progress.note, {
    begin: () => run(`save ${subject}`, buildBeginning(change, pending)),
    async modify() {
      const before = await inspectObjects(session, change);
      const result = await modify();
      inspected = { before, after: await inspectObjects(session, change), login };
      const invalid = listFindings(change, inspected).find(({ type }) => type === "invalid");
      if (invalid !== undefined) throw new InstanceFailure(invalidContentError(invalid));
      if (needsSshdRestart(inspected)) await run("restart sshd", buildSshdRestart(pending.directory));
      return result;
    },
    async confirm() {
      if (needsNewLogin(change, inspected)) {
        await run("start the rollback timer", finishChange(pending));
        const ports = needsSshdRestart(inspected) ? listSshPorts(inspected.after) : [];
        const otherPorts = ports.filter((port) => port !== getCurrentPort(session)).slice(0, maxOtherPorts);
        const refusal = await confirmOverNewLogin(session, pending, otherPorts);
        if (refusal === undefined) return true;
        isLockout = !acceptNewHostKey(step, change, inspected, refusal);
        if (isLockout) throw lockoutFailure(session, `change ${subject}`, refusal);
      }
      await run("confirm the change", confirmChange(pending));
      return false;
    },
    async rollBack(error) {
      // A rollback would overwrite the other process's edit, and this step has changed nothing.
      if (isEditConflict(error) && progress.done === doneBefore) {
        await run("cancel the rollback", script`${confirmChange(pending)} || :`);
        return undefined;
      }
      const { isRestored, text } = await rollBack(writer, pending);
      const isPartial = isRestored && !isFullySaved(change);
      if (isRestored && !isPartial) progress.done = doneBefore;
      const outcome = isPartial ? `Only the changes to ${subject} were rolled back.` : text;
      return isLockout ? `${outcome}\n${lockoutAdvice}` : outcome;
    },
  });
}

/** Checks whether a login has failed only because this run has replaced a host key. If so, it records the key and warns. */
function acceptNewHostKey(
  { context, session, progress }: HostChange,
  change: GuardedChange,
  inspected: InspectedChange,
  refusal: Error,
): boolean {
  const host = getRoute(session);
  if (!change.isMerged && onlyReplacesHostKey(change, inspected)) context.machines.hostsWithNewKeys.add(host);
  const isExpected =
    refusal instanceof HostError &&
    refusal.code === "host_key_changed" &&
    context.machines.hostsWithNewKeys.has(host);
  if (!isExpected) return false;
  const type = session.access.current()?.hostKey?.split(" ")[0];
  const keys = inspected.after.lines("host-keys");
  const newKey = keys.find((key) => key.startsWith(`${type} `)) ?? keys[0];
  if (newKey !== undefined) session.access.recordHostKey?.(newKey);
  const detail = `This run has replaced a host key of ${session.login.host}, so Conn3x could not test a new login. This run continues over its existing connection. Update host_key or known_hosts before the next run.`;
  progress.note?.(warningDiagnostic("login-renewal-failed", "Current login no longer works", detail));
  return true;
}

/** Checks whether restoring the guarded paths undoes the whole step. */
export const isFullySaved = ({ declared, paths }: GuardedChange): boolean =>
  declared.every((path) => paths.some((saved) => isWithin(path, saved)));

/**
 * Returns the script that saves the guarded paths and starts the change. It first rolls back an abandoned change, because
 * `rollBackAbandoned` does not run for an undeclared path, and releases the lock before this script runs.
 */
function buildBeginning(change: GuardedChange, pending: PendingChange): Script {
  const { save, restore } = buildSnapshot(change, pending.directory);
  const undo = script`${restore}
c3x_restored=$?
${buildSshdRestartUndo(pending.directory)} && exit $c3x_restored`;
  return lines([
    rollBackAbandonedChange,
    beginUnconfirmedChange({ ...pending, change: save, undo, isOpen: true }),
  ]);
}

/**
 * Checks whether a change can have affected the login. An entry for another key cannot, and skipping its test avoids
 * connections that would count towards a rate limit such as `ufw limit`.
 */
function needsNewLogin(change: GuardedChange, inspected: InspectedChange): boolean {
  if (!change.affectsLogin) return false;
  const sections = [...inspected.before.names, ...inspected.after.names].filter(
    (name) => name !== "key-lines",
  );
  return (
    change.renewsLogin ||
    listFindings(change, inspected).length > 0 ||
    changesLoginKeyLines(inspected) ||
    sections.some((name) => hasChanged(inspected, name))
  );
}

/** Checks whether the only problem of a change is a new host key, which no later login of the run can accept. */
const onlyReplacesHostKey = (change: GuardedChange, inspected: InspectedChange): boolean =>
  replacesHostKey(inspected) && listFindings(change, inspected).length === 1;
