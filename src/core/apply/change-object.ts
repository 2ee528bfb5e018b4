import type { SpareChannel } from "../../host/ssh/index.ts";
import type { CommandResponse, Operation } from "../../resources/framework/operation.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { changeHost } from "../change/change-host.ts";
import type { HostChange } from "../change/host-change.ts";
import { findChangeToProtect } from "../guards/change-to-protect.ts";
import type { GuardedStep } from "../guards/find-guarded-change.ts";
import { forgetGuardedPaths } from "../guards/guarded-paths.ts";
import { protectChange } from "../guards/protect-change.ts";
import { loadWithRollback } from "../network/load-with-rollback.ts";
import { findNetworkLoad } from "../network/network-load.ts";
import type { HostWriter } from "../operations/host-writer.ts";
import { performAnsible } from "../operations/perform-ansible.ts";
import { performOperations } from "../operations/perform-operations.ts";
import { prepareChannel, withSpareChannel } from "../operations/spare-channels.ts";
import { mustSaveFiles, prepareNextHandler, saveOldVersions } from "../restore/index.ts";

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
  if (operations.length === 0) return [];
  if (operations[0]!.do === "ansible") return [await performAnsible(step, operations[0]!)];
  const { context, session, progress } = step;
  let spare: SpareChannel | undefined;
  const modify = async (plain: HostWriter) => {
    const load = findNetworkLoad(session, object, operations);
    if (!load && mustSaveFiles(step, step.request.planned)) spare = prepareChannel(plain, operations);
    const writer = withSpareChannel(plain, spare);
    await saveOldVersions([{ work: step, desired: object, operations }]);
    if (load) {
      const written = operations.findLastIndex((one) => one.do === "put") + 1;
      const responses = await performOperations(writer, operations.slice(0, written), progress);
      return [...responses, ...(await loadWithRollback(step, writer, load, operations.slice(written)))];
    }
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
  };
  // A wait that polls a user's command may have side effects.
  const onlyWaits = operations.every((one) => one.do === "wait" && one.probe.type !== "command");
  const responses = await changeHost([step], modify, !onlyWaits).finally(() => spare?.close());
  prepareNextHandler(step, object);
  return responses;
}
