import type { SpareChannel } from "../../host/ssh/index.ts";
import type { CommandResponse, Operation } from "../../resources/framework/operation.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { changeHost } from "../change/change-host.ts";
import type { HostChange } from "../change/host-change.ts";
import { findChangeToProtect } from "../guards/change-to-protect.ts";
import type { GuardedStep } from "../guards/find-guarded-change.ts";
import { forgetGuardedPaths } from "../guards/guarded-paths.ts";
import { mayLoadAnyFile } from "../guards/kind-safeguards.ts";
import { protectChange } from "../guards/protect-change.ts";
import { confirmAfterStep, findBackgroundRun } from "../network/confirm-after-step.ts";
import { withHeldAddress } from "../network/file-holds.ts";
import { holdStepFiles } from "../network/hold-step-files.ts";
import { loadWithRollback } from "../network/load-with-rollback.ts";
import { findNetworkLoad, type NetworkLoad } from "../network/network-load.ts";
import type { HostWriter } from "../operations/host-writer.ts";
import { performAnsible } from "../operations/perform-ansible.ts";
import { performOperations } from "../operations/perform-operations.ts";
import { prepareChannel, withSpareChannel } from "../operations/spare-channels.ts";
import { prepareNextHandler, saveOldVersions, savesFiles } from "../restore/index.ts";

/**
 * Changes a step's object by performing its operations. The old files are saved first if a handler may restore them, and
 * a change to a guarded object is protected by an automatic rollback.
 *
 * @throws InstanceFailure if the host has changed since the plan, an operation fails or the change was rolled back
 */
export async function changeObject(
  step: GuardedStep & HostChange,
  object: PlainObject,
  operations: readonly Operation[],
  onLastQueued?: Parameters<typeof performOperations>[3],
): Promise<readonly CommandResponse[]> {
  const [first] = operations;
  if (first === undefined) return [];
  if (first.do === "ansible")
    return [await confirmAfterStep(step, object, () => performAnsible(step, first))];
  const load = findNetworkLoad(step.session, withHeldAddress(step, object), operations);
  const background = findBackgroundRun(step, object, operations);
  let spare: SpareChannel | undefined;
  const perform = (writer: HostWriter) => {
    if (load) return writeAndLoad(step, writer, load, operations);
    return background ? background(writer) : performGuarded(step, writer, object, operations, onLastQueued);
  };
  const performAndConfirm = (writer: HostWriter) =>
    mayLoadAnyFile(step.kind) || operations.some((one) => one.do === "script" && one.loads)
      ? confirmAfterStep(step, object, () => perform(writer), Boolean(load ?? background))
      : perform(writer);
  const modify = async (plain: HostWriter) => {
    if (!load && savesFiles(step.kind, step.request.planned)) spare = prepareChannel(plain, operations);
    await saveOldVersions([{ work: step, desired: object, operations }]);
    return holdStepFiles(step, object, operations, () => performAndConfirm(withSpareChannel(plain, spare)));
  };
  // A wait that polls a user's command may have side effects.
  const onlyWaits = operations.every((one) => one.do === "wait" && one.probe.type !== "command");
  const responses = await changeHost([step], modify, !onlyWaits).finally(() => spare?.close());
  prepareNextHandler(step, object);
  return responses;
}

/** Writes the files of a step that starts a network or firewall service, and then runs its scripts under the rollback timer. */
async function writeAndLoad(
  step: HostChange,
  writer: HostWriter,
  load: NetworkLoad,
  operations: readonly Operation[],
): Promise<readonly CommandResponse[]> {
  const written = operations.findLastIndex((one) => one.do === "put") + 1;
  const responses = await performOperations(writer, operations.slice(0, written), step.progress);
  return [...responses, ...(await loadWithRollback(step, writer, load, operations.slice(written)))];
}

/** Performs operations, as an unconfirmed change if they affect a guarded object. */
async function performGuarded(
  step: GuardedStep & HostChange,
  writer: HostWriter,
  object: PlainObject,
  operations: readonly Operation[],
  onLastQueued: Parameters<typeof performOperations>[3],
): Promise<readonly CommandResponse[]> {
  const { context, session, progress } = step;
  const change = step.isProtected ? undefined : await findChangeToProtect(step, object, operations);
  if (change === undefined)
    return performOperations(writer, operations, progress, onLastQueued).finally(() => {
      if (operations.some((one) => one.do === "trial")) forgetGuardedPaths(context, session);
    });
  // A refusal at the end reports a part that cannot be changed, and must not undo the parts that were changed.
  const end = operations.findLastIndex((one) => one.do !== "refuse") + 1;
  const changing = operations.slice(0, end).filter((one) => one.do !== "renew_logins");
  const responses = await protectChange(step, change, () => performOperations(writer, changing, progress));
  return [...responses, ...(await performOperations(writer, operations.slice(end), progress))];
}
