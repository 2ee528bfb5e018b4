/** @module Starts the rollback timer for a network or firewall file that no handler keeps (rule C27). */
import {
  acceptLiveState,
  addServices,
  addSnapshot,
  getSnapshotDirectory,
  recordOldContent,
  restoreSnapshots,
  stepHoldDirectory,
} from "../../host/shell/network-hold.ts";
import { lines, type Script } from "../../host/shell/script.ts";
import { rollBackChange } from "../../host/shell/unconfirmed-change.ts";
import { findServicesByPath } from "../../resources/framework/network-services.ts";
import { type Operation, quickScript } from "../../resources/framework/operation.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";
import type { HostChange } from "../change/host-change.ts";
import { type GuardedStep, listStepPaths } from "../guards/find-guarded-change.ts";
import { invalidContentError } from "../guards/guard-diagnostics.ts";
import { isRestorableObject } from "../guards/kind-safeguards.ts";
import { createPendingChange } from "../guards/pending-change.ts";
import { withRollbackLock } from "../guards/protect-change.ts";
import { buildSnapshot } from "../guards/snapshot.ts";
import { hasLaterEdits } from "../later-edits/conceal-edits.ts";
import { performOperations } from "../operations/perform-operations.ts";
import { InstanceFailure } from "../provider-context.ts";
import { savesFiles } from "../restore/index.ts";
import { adoptHold } from "./adopt-hold.ts";
import { findClosedLogin } from "./check-services.ts";
import { buildHoldStart, dropHold, formatHeldPaths, getHostHolds, renewHold } from "./file-holds.ts";
import type { FileHold } from "./host-holds.ts";
import { getRollbackSettings } from "./network-load.ts";

type Step = GuardedStep & HostChange;

/**
 * Runs `modify`, and first saves the network or firewall files that it changes. A step without such files costs no request.
 *
 * @throws InstanceFailure if the files cannot be saved, or if the new rules certainly block the login
 */
export async function holdStepFiles<T>(
  step: Step,
  object: PlainObject,
  operations: readonly Operation[],
  modify: () => Promise<T>,
): Promise<T> {
  const { context, session, kind, request, action, progress } = step;
  const instance = action === "apply" ? request.planned : request.prior;
  if (!isRestorableObject(kind, instance) || operations[0]!.do === "refuse") return modify();
  const paths = listStepPaths(step, object, operations).filter(isServiceFile);
  const settings = paths.length > 0 ? getRollbackSettings(session, object) : undefined;
  if (settings === undefined) return modify();
  const holds = getHostHolds(context, session);
  if (action === "apply") holds.newAddress ??= settings.newAddress;
  for (const path of paths) holds.paths.add(path);
  if (savesFiles(step.kind, instance)) return modify();

  const save = () => saveFiles(step, paths, settings.seconds);
  // A protected step already has the lock.
  const hold = await (step.isProtected ? save() : withRollbackLock(step, save));
  // A delivered file may need its later edits to accept the login.
  const rulesets = hasLaterEdits(request.planned) ? [] : paths.filter(isRuleset);
  const wasClosed = (await findClosedLogin(session, rulesets)) !== undefined;
  const doneBefore = progress.done;
  const result = await modify();
  const problem = wasClosed ? undefined : await findClosedLogin(session, rulesets);
  if (problem === undefined) return result;

  dropHold(holds, hold);
  const undo = lines([acceptLiveState(hold.pending, "none"), rollBackChange(hold.pending)]);
  await sendRequest(step, "restore the firewall rules", undo);
  progress.done = doneBefore;
  const others =
    holds.paths.size > paths.length ? `\nThe rollback covers these files:${formatHeldPaths(holds)}` : "";
  const text = `${problem}, so the file was restored. Accept that port in the file. To write these rules anyway, set rollback_timeout = 0 in this step.${others}`;
  throw new InstanceFailure(invalidContentError({ type: "lockout", text }));
}

const isServiceFile = (path: string): boolean => findServicesByPath([path]).length > 0;

const isNetworkFile = (path: string): boolean =>
  findServicesByPath([path]).some(({ type }) => type === "network");

const isRuleset = (path: string): boolean =>
  findServicesByPath([path]).some(({ rulesets }) => rulesets?.includes(path));

/** Adds files to the host's hold, and starts that if they are the first ones. */
async function saveFiles(step: Step, paths: readonly string[], seconds: number): Promise<FileHold> {
  const { context, session } = step;
  await adoptHold(context, session);
  const holds = getHostHolds(context, session);
  holds.adoption ??= Promise.resolve();
  if (holds.lockout) throw new InstanceFailure(holds.lockout);
  const running = holds.byDirectory.get(stepHoldDirectory);
  const pending = running?.pending ?? {
    ...createPendingChange(session, 0),
    directory: stepHoldDirectory,
    seconds,
  };
  const services = findServicesByPath(paths);
  const directory = getSnapshotDirectory(pending, holds.snapshotCount++);
  const start = running ? [] : [buildHoldStart({ pending, services: [] }, restoreSnapshots(pending))];
  const snapshot = addSnapshot(
    pending,
    directory,
    paths,
    buildSnapshot({ paths, declared: paths }, directory),
  );
  await sendRequest(
    step,
    "save the network or firewall files for a rollback",
    lines([
      ...start,
      snapshot,
      recordOldContent(directory, paths.filter(isNetworkFile)),
      addServices(pending, services),
    ]),
  );
  holds.isLoaded = false;
  return renewHold(context, { session, pending, services, isOver: () => false });
}

/** These scripts leave the step's object alone, so they do not count as its progress. */
const sendRequest = ({ session }: Step, purpose: string, body: Script): Promise<unknown> =>
  performOperations(getHousekeepingWriter(session), [quickScript(purpose, body)], { done: 0 });
