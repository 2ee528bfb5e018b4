/**
 * @module Runs the operations of a step that changes guarded objects as an unconfirmed change. The objects are saved
 * first, and they are restored if their programs reject them or a new login fails.
 */
import { warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getHostIdentity } from "../../host/login/index.ts";
import { lines, type Script, script } from "../../host/shell/script.ts";
import {
  beginUnconfirmedChange,
  confirmChange,
  finishChange,
  type PendingChange,
  rollBackAbandonedChange,
  rollbackDirectory,
} from "../../host/shell/unconfirmed-change.ts";
import { HostError, type Session } from "../../host/ssh/index.ts";
import { type CommandResponse, type Operation, quickScript } from "../../resources/framework/operation.ts";
import {
  allGuards,
  buildSshdRestart,
  buildSshdRestartUndo,
  hasChanged,
  type InspectedChange,
  listSshPorts,
  needsSshdRestart,
  replacesHostKey,
} from "../../resources/index.ts";
import { isWithin } from "../../values/host-path.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import {
  confirmOverNewLogin,
  createPendingChange,
  getCurrentPort,
  lockoutFailure,
  rollBack,
} from "../access/pending-change.ts";
import { type OperationRunState, performOperations } from "../apply/perform-operations.ts";
import { getRunContext } from "../plan/plan-check-result.ts";
import { InstanceFailure } from "../provider-context.ts";
import {
  findGuardedChange,
  type GuardedChange,
  type GuardedStep,
  listStepPaths,
} from "./find-guarded-change.ts";
import { invalidContentError, listFindings } from "./guard-diagnostics.ts";
import { forgetGuardedPaths } from "./guarded-paths.ts";
import { inspectObjects } from "./inspect-objects.ts";
import { isMount } from "./kind-safeguards.ts";
import { buildSnapshot } from "./snapshot.ts";

/** The guards whose objects an apply can test. */
const testableGuards = allGuards.filter(({ protects, hasValidator }) => protects === "login" || hasValidator);

/** The number of new ports on which a login is tried after sshd has moved. */
const maxOtherPorts = 2;

const lockoutAdvice =
  'To replace the access that Conn3x uses, first grant the new access, switch the ssh block to it, and then remove the old access. To remove a step but keep its object, set on_remove = "keep" and apply that first.';

/**
 * Returns the guarded objects that must be restored if the operations break them. Returns undefined if there are none, or
 * if the kind rolls its change back itself.
 *
 * @throws HostError if the host cannot be queried
 */
export async function findChangeToProtect(
  step: GuardedStep,
  object: PlainObject,
  operations: readonly Operation[],
): Promise<GuardedChange | undefined> {
  if (operations.every(({ do: type }) => type === "refuse" || type === "wait")) return undefined;
  if (operations.some(({ do: type }) => type === "trial") || isMount(step.kind)) return undefined;
  const { login } = getRunContext(step.context, step.session);
  const renewsOwnLogin = operations.some(
    (one) => one.do === "renew_logins" && (one.user === undefined || step.session.access.actsAs(one.user)),
  );
  if (login === undefined || !renewsOwnLogin)
    return findGuardedChange(step, object, operations, testableGuards);
  // The kind has validated its change, so only the login remains to be tested.
  const paths = listStepPaths(step, object, operations);
  return {
    subject: `the access of ${login.user}`,
    guards: [],
    paths,
    declared: paths,
    login,
    affectsLogin: true,
  };
}

/**
 * Runs a step's operations like `performOperations`, and protects the guarded objects that they change.
 *
 * @throws InstanceFailure if an operation fails or the change was rolled back
 */
export async function performGuarded(
  step: GuardedStep,
  object: PlainObject,
  operations: readonly Operation[],
  progress: OperationRunState,
  onLastQueued?: () => void,
): Promise<readonly CommandResponse[]> {
  const { context, session } = step;
  const change = await findChangeToProtect(step, object, operations);
  try {
    if (change === undefined) return await performOperations(session, operations, progress, onLastQueued);
    // A refusal at the end reports a part that cannot be changed, and must not undo the parts that were changed.
    const end = operations.findLastIndex((one) => one.do !== "refuse") + 1;
    const changing = operations.slice(0, end).filter((one) => one.do !== "renew_logins");
    const responses = await context.locks.withLock(`${getHostIdentity(session)} ${rollbackDirectory}`, () =>
      performUnconfirmed(session, change, changing, progress),
    );
    return [...responses, ...(await performOperations(session, operations.slice(end), progress))];
  } finally {
    if (change !== undefined || operations.some((one) => one.do === "trial"))
      forgetGuardedPaths(context, session);
  }
}

async function performUnconfirmed(
  session: Session,
  change: GuardedChange,
  operations: readonly Operation[],
  progress: OperationRunState,
): Promise<readonly CommandResponse[]> {
  const { subject, guards, login } = change;
  // These scripts leave the step's object alone, so they do not count as its progress.
  const run = (purpose: string, body: Script) =>
    performOperations(session, [quickScript(purpose, body)], { ...progress });
  const pending = createPendingChange(
    session,
    guards.length === 0 ? 0 : maxOtherPorts,
    isPrivileged(session),
  );
  const doneBefore = progress.done;
  const undo = async () => {
    const { isRestored, text } = await rollBack(session, pending);
    if (!isRestored) return text;
    if (!isFullySaved(change)) return `Only the changes to ${subject} were rolled back.`;
    progress.done = doneBefore;
    return text;
  };

  await run(`save ${subject}`, buildBeginning(change, pending));
  let responses: readonly CommandResponse[];
  let inspected: InspectedChange;
  try {
    const before = await inspectObjects(session, change);
    responses = await performOperations(session, operations, progress);
    inspected = { before, after: await inspectObjects(session, change), login };
    const invalid = listFindings(change, inspected).find(({ type }) => type === "invalid");
    if (invalid !== undefined)
      throw new InstanceFailure(invalidContentError(invalid, progress.isQuiet === true));
    if (needsSshdRestart(inspected)) await run("restart sshd", buildSshdRestart(pending.directory));
  } catch (error) {
    const outcome = await undo();
    if (!(error instanceof InstanceFailure)) throw error;
    throw new InstanceFailure({ ...error.diagnostic, detail: `${error.diagnostic.detail}\n${outcome}` });
  }

  if (needsNewLogin(change, inspected)) {
    await run("start the rollback timer", finishChange(pending));
    const ports = needsSshdRestart(inspected) ? listSshPorts(inspected.after) : [];
    const otherPorts = ports.filter((port) => port !== getCurrentPort(session)).slice(0, maxOtherPorts);
    const refusal = await confirmOverNewLogin(session, pending, otherPorts, progress.note);
    if (refusal === undefined) return responses;
    if (!isHostKeyRotation(change, inspected, refusal))
      throw lockoutFailure(session, `change ${subject}`, refusal, `${await undo()}\n${lockoutAdvice}`);
    const detail = `This step has replaced a host key of ${session.login.host}, so Conn3x could not test a new login. This run continues over its existing connection. Update host_key or known_hosts before the next run.`;
    progress.note?.(warningDiagnostic("login-renewal-failed", "Current login no longer works", detail));
  }
  await run("confirm the change", confirmChange(pending));
  return responses;
}

const isPrivileged = ({ login, access }: Session): boolean =>
  (login.become ? login.becomeUser : access.current()?.user) === "root";

/** Checks whether restoring the guarded paths undoes the whole step. */
const isFullySaved = ({ declared, paths }: GuardedChange): boolean =>
  declared.every((path) => paths.some((saved) => isWithin(path, saved)));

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
 * Checks whether a change can have affected the login. An additional key cannot, and skipping its test avoids connections
 * that would count towards a rate limit such as `ufw limit`.
 */
function needsNewLogin(change: GuardedChange, inspected: InspectedChange): boolean {
  if (!change.affectsLogin) return false;
  const sections = [...inspected.before.names, ...inspected.after.names].filter(
    (name) => name !== "key-lines",
  );
  return (
    change.guards.length === 0 ||
    listFindings(change, inspected).length > 0 ||
    sections.some((name) => hasChanged(inspected, name))
  );
}

/** Checks whether a login failed only because the step has replaced a host key, which no new login can accept. */
const isHostKeyRotation = (change: GuardedChange, inspected: InspectedChange, refusal: Error): boolean =>
  refusal instanceof HostError &&
  refusal.code === "host_key_changed" &&
  replacesHostKey(inspected) &&
  listFindings(change, inspected).length === 1;
