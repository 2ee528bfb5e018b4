/** @module Determines which guarded objects a step changes, from the paths that its kind declares or writes. */
import { getRoute } from "../../host/login/index.ts";
import { raw } from "../../host/shell/script.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import type { RunLogin } from "../../resources/framework/plan-context.ts";
import { allGuards, type Guard } from "../../resources/index.ts";
import { isWithin, normalizePath } from "../../values/host-path.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { listManagedPaths } from "../path-rule/list-managed-paths.ts";
import { getRunContext } from "../plan/plan-check-result.ts";
import type { ProviderContext } from "../provider-context.ts";
import { getGuardedPaths, mayBeGuarded } from "./guarded-paths.ts";
import { hasOwnPrediction, isMount } from "./kind-safeguards.ts";

/** One step on one host. */
export interface GuardedStep {
  readonly context: ProviderContext;
  readonly session: ReadOnlySession;
  readonly kind: StepKind;
  /** Whether the step already runs inside an unconfirmed change. Defaults to false. */
  readonly isProtected?: boolean;
}

/** The guarded objects that a step can change. */
export interface GuardedChange {
  /** The names of the objects, for messages. */
  readonly subject: string;
  /** The guards to evaluate. The objects that a login needs depend on each other, so they are evaluated together. */
  readonly guards: readonly Guard[];
  /** The guarded files and directories that the step can change. */
  readonly paths: readonly string[];
  /** The paths that the step declares or writes. They can be ancestors of {@link paths}. */
  readonly declared: readonly string[];
  readonly login: RunLogin | undefined;
  /** Whether the change is rolled back if a new login fails. */
  readonly affectsLogin: boolean;
  /** Whether a step requests a new login, which is then tested even if the guards find no difference. */
  readonly renewsLogin?: boolean;
  /** Whether the change combines several steps. It must then pass the test of a new login, even if one replaces a host key. */
  readonly isMerged?: boolean;
}

/** Combines the changes of several steps, so that they are saved, tested and rolled back together. */
export function mergeGuardedChanges(changes: readonly GuardedChange[]): GuardedChange {
  const union = <T>(select: (change: GuardedChange) => T | readonly T[]) => [
    ...new Set(changes.flatMap(select)),
  ];
  return {
    subject: union(({ subject }) => subject).join(" and "),
    guards: allGuards.filter((guard) => changes.some(({ guards }) => guards.includes(guard))),
    paths: union(({ paths }) => paths),
    declared: union(({ declared }) => declared),
    login: changes[0]!.login,
    affectsLogin: changes.some(({ affectsLogin }) => affectsLogin),
    renewsLogin: changes.some(({ renewsLogin }) => renewsLogin),
    isMerged: true,
  };
}

/**
 * Returns the guarded objects that a step can change, or undefined if there are none. The host is queried only if a path
 * is a known location of such an object, or has a name that suggests one.
 *
 * @param operations the step's operations, if they are known. They can write files that the kind does not declare.
 * @param candidates the guards to consider
 * @throws HostError if the host cannot be queried
 */
export async function findGuardedChange(
  step: GuardedStep,
  object: PlainObject,
  operations: readonly Operation[] = [],
  candidates: readonly Guard[] = allGuards,
): Promise<GuardedChange | undefined> {
  const { context, session, kind } = step;
  if (hasOwnPrediction(kind, object)) return undefined;
  const declared = listStepPaths(step, object, operations);
  const getLogin = () => getRunContext(context, session).login;
  const isMountTable = (path: string) => isMount(kind) && path === "/etc/fstab";
  if (!declared.some((path) => mayBeGuarded(path, getLogin()) && !isMountTable(path))) return undefined;
  // The login is known only once the session has connected, and the first step of a saved plan has not connected yet.
  if (getLogin() === undefined) await session.query(raw(":"), { purpose: "identify the login" });
  const login = getLogin();
  const known = await getGuardedPaths(context, session, login);
  const active = candidates.filter(({ protects, hasValidator }) => {
    if (isMount(kind)) return login !== undefined && protects === "login";
    return login !== undefined || hasValidator;
  });
  const touched = active
    .map((guard) => ({ guard, paths: known.get(guard)!.flatMap((path) => intersect(path, declared)) }))
    .filter(({ paths }) => paths.length > 0);
  if (touched.length === 0) return undefined;
  const protectsLogin = touched.some(({ guard }) => guard.protects === "login");
  return {
    subject: touched.map(({ guard }) => guard.subject).join(" and "),
    guards: active.filter(
      (guard) => touched.some((one) => one.guard === guard) || (protectsLogin && guard.protects === "login"),
    ),
    paths: [...new Set(touched.flatMap(({ paths }) => paths))],
    declared,
    login,
    affectsLogin: protectsLogin && login !== undefined && !isMount(kind),
  };
}

/** Returns the paths that a step declares or writes, both as they are written and with symbolic links resolved. */
export function listStepPaths(
  { context, session, kind }: GuardedStep,
  object: PlainObject,
  operations: readonly Operation[],
): readonly string[] {
  const host = getRoute(session);
  const paths = new Set<string>();
  const add = (path: string): void => {
    if (!path.startsWith("/")) return;
    const real = context.names.resolve(host, path);
    paths.add(normalizePath(path));
    if (real !== path) paths.add(normalizePath(real));
  };
  listManagedPaths(kind.schema, object).forEach(add);
  for (const operation of operations) listWrittenPaths(operation).forEach(add);
  return [...paths];
}

function listWrittenPaths(operation: Operation): readonly string[] {
  if (operation.do === "put") return [operation.path];
  if (operation.do === "renew_logins") return operation.files ?? [];
  if (operation.do !== "script") return [];
  return operation.deletesFile === undefined ? (operation.changedPaths ?? []) : [operation.deletesFile];
}

/** Returns the parts of a guarded path that lie within the declared paths. */
const intersect = (guarded: string, declared: readonly string[]): readonly string[] =>
  declared.flatMap((path) => {
    if (isWithin(guarded, path)) return [guarded];
    return isWithin(path, guarded) ? [path] : [];
  });
