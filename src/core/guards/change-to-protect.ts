import type { Operation } from "../../resources/framework/operation.ts";
import { allGuards } from "../../resources/index.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { getRunContext } from "../plan/plan-check-result.ts";
import {
  findGuardedChange,
  type GuardedChange,
  type GuardedStep,
  listStepPaths,
} from "./find-guarded-change.ts";
import { isMount } from "./kind-safeguards.ts";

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

/** Returns the guarded objects at the paths that a step declares, before its operations are known. */
export const findDeclaredChange = (
  step: GuardedStep,
  object: PlainObject,
): Promise<GuardedChange | undefined> =>
  isMount(step.kind) ? Promise.resolve(undefined) : findGuardedChange(step, object, [], testableGuards);
