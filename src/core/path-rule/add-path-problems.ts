/** @module Reports in the plan the paths that are unsafe now, and those that an earlier step will make unsafe. */

import { posix } from "node:path";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { Claim } from "../../model/claim.ts";
import { getKeyPath, getProperty, pathKey, propertyKey } from "../../model/key.ts";
import { needTrustedOwner, needTrustedWriters } from "../../resources/framework/paths/need-trusted-path.ts";
import { adviseTrust } from "../../resources/framework/paths/path-facts.ts";
import type { PlannedClaims } from "../../resources/framework/plan-context.ts";
import { allAccounts } from "../../resources/framework/reach.ts";
import { markPersistent, selectPlanDiagnostics } from "../../resources/framework/setting-diagnostics.ts";
import { withAncestors } from "../../values/host-path.ts";
import {
  isInWorldWritableDirectory,
  worldWritableDirectories,
} from "../../values/world-writable-directories.ts";
import { getEffectiveUser } from "../hosts/effective-user.ts";
import type { PlanCheckResult } from "../plan/plan-check-result.ts";
import type { DeferredError } from "../provider.ts";
import { type CheckedPath, unsafePathError } from "./check-paths.ts";
import { createTrustTest } from "./create-trust-test.ts";
import { isGuarded } from "./list-declared-paths.ts";

interface PlannedRun {
  readonly session: ReadOnlySession;
  readonly plannedClaims: PlannedClaims;
  /** Whether another change may repair a path first. */
  readonly hasOthers: boolean;
  /** Whether the instance is certain to be applied. */
  readonly isCertain: boolean;
}

/** Adds the problems of an instance's paths to the result of its other plan checks. */
export function addPathProblems(
  result: PlanCheckResult,
  paths: readonly CheckedPath[],
  run: PlannedRun,
): PlanCheckResult {
  const deferred = run.isCertain ? paths.flatMap((path) => deferNeeds(path, run)) : [];
  const refused = paths.find(({ refusal }) => refusal !== undefined);
  if (refused === undefined) {
    if (deferred.length === 0) return result;
    return { ...result, deferredErrors: [...(result.deferredErrors ?? []), ...deferred] };
  }
  const { path, realPath } = refused;
  const error = unsafePathError(refused.refusal!);
  const keys = [path, realPath ?? path].map((one) => propertyKey(pathKey(posix.resolve(one)), "access"));
  // The diagnostics of a read that failed for the same cause would repeat the refusal.
  const isOther = ({ code }: Diagnostic) => code !== error.code && result.readFailure !== "unsafe-path";
  // A missing file in /tmp deserves no warning, because an earlier step may upload it.
  const isLasting = realPath !== undefined || isGuarded(refused) || !isInWorldWritableDirectory(path);
  return {
    ...result,
    diagnostics: [
      ...selectPlanDiagnostics([isLasting ? markPersistent(error) : error], run.hasOthers || !run.isCertain),
      ...result.diagnostics.filter(isOther),
    ],
    deferredErrors: run.isCertain
      ? [{ error, dependsOn: [...keys, ...allAccounts], needsRepair: true }, ...deferred]
      : [],
  };
}

function deferNeeds(checked: CheckedPath, run: PlannedRun): readonly DeferredError[] {
  const needs = listNeeds(checked, run);
  if (needs.length === 0) return [];
  return [
    {
      error: unsafePathError(`${checked.shownAs ?? checked.path} will not be safe to use`),
      needs,
      explain: (claim) => explain(claim, checked),
    },
  ];
}

function listNeeds(
  { path, check, user, worksOn, vacantIn }: CheckedPath,
  { session, plannedClaims }: PlannedRun,
): readonly Claim[] {
  const { login, access } = session;
  const mayBeTrusted = createTrustTest(session);
  if (vacantIn !== undefined) {
    const entry = withAncestors(posix.resolve(path)).find((one) => one.startsWith(vacantIn));
    // The owner of any other world-writable directory may be the user whom the earlier step names.
    if (entry === undefined || !worldWritableDirectories.includes(vacantIn) || /^\d+$/.test(user)) return [];
    return [needTrustedOwner(entry, (name) => name === user || mayBeTrusted(name))];
  }
  // An earlier step that gives the object away also changes the user that runs the program.
  if (worksOn !== undefined && user === "") return [];
  const isProtected = ["root", login.user, access.current()?.user].includes(user || getEffectiveUser(login));
  if (isGuarded({ check }) || !isProtected) return [];
  return withDeclaredTargets(posix.resolve(path), plannedClaims).flatMap((one) =>
    needTrustedWriters(check === "location" ? posix.dirname(one) : one, mayBeTrusted),
  );
}

/** Returns a path, and the paths to which the links that other steps declare lead it. */
const withDeclaredTargets = (path: string, plannedClaims: PlannedClaims): readonly string[] => [
  path,
  ...plannedClaims("path").flatMap(({ key, value }) => {
    if (getProperty(key) !== "target" || value === undefined) return [];
    const link = getKeyPath(key);
    if (!link || !`${path}/`.startsWith(`${link}/`)) return [];
    return posix.resolve(link, "..", value + path.slice(link.length));
  }),
];

function explain({ key, value }: Claim, { userSetting }: CheckedPath): string {
  const type = getProperty(key) === "writing group" ? "group" : "user";
  const isForEveryone = getProperty(key) === "mode";
  const who = isForEveryone ? "every user" : `the ${type} ${value}`;
  const name = isForEveryone ? "*" : value;
  const remedy =
    userSetting !== undefined && getProperty(key) === "owner"
      ? `Set ${userSetting} = "${name}"`
      : adviseTrust(name, type);
  return `An earlier step lets ${who} modify ${getKeyPath(key)}. ${remedy}.`;
}
