import type { CommandResponse, Operation } from "../../resources/framework/operation.ts";
import { allGuards } from "../../resources/index.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { changeHost } from "../change/change-host.ts";
import type { HostChange } from "../change/host-change.ts";
import type { HostWriter } from "../operations/host-writer.ts";
import { performOperations } from "../operations/perform-operations.ts";
import { getRunContext } from "../plan/plan-check-result.ts";
import { saveOldVersions } from "../restore/save-old-versions.ts";
import {
  findGuardedChange,
  type GuardedChange,
  type GuardedStep,
  listStepPaths,
} from "./find-guarded-change.ts";
import { forgetGuardedPaths } from "./guarded-paths.ts";
import { isMount } from "./kind-safeguards.ts";
import { protectChange } from "./protect-change.ts";

/** The guards whose objects an apply can test. */
const testableGuards = allGuards.filter(({ protects, hasValidator }) => protects === "login" || hasValidator);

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
    renewsLogin: true,
  };
}

/**
 * Changes the host with a step's operations like `performOperations`, and protects the guarded objects that they change.
 *
 * @throws InstanceFailure if the host has changed since the plan, an operation fails or the change was rolled back
 */
export async function performGuarded(
  step: GuardedStep & HostChange,
  object: PlainObject,
  operations: readonly Operation[],
  onLastQueued?: Parameters<typeof performOperations>[3],
): Promise<readonly CommandResponse[]> {
  if (operations.length === 0) return [];
  const { context, session, progress } = step;
  const modify = async (writer: HostWriter) => {
    await saveOldVersions(step, object, operations);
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
  return changeHost([step], modify, !onlyWaits);
}

/** Returns the guarded objects at the paths that a step declares, before its operations are known. */
export const findDeclaredChange = (
  step: GuardedStep,
  object: PlainObject,
): Promise<GuardedChange | undefined> =>
  isMount(step.kind) ? Promise.resolve(undefined) : findGuardedChange(step, object, [], testableGuards);
