/**
 * @module Provides locks that keep conflicting steps, such as two edits of one file, from running concurrently on a
 * host.
 */

import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { getRoute } from "../../host/login/index.ts";
import type { Claim } from "../../model/claim.ts";
import { getKeyPath } from "../../model/key.ts";
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import { removeExtraSlashes, withAncestors } from "../../values/host-path.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { selectPathClaims } from "../ownership/created-directories.ts";
import type { StepScope } from "../ownership/step-scope.ts";
import { InstanceFailure, type ProviderContext } from "../provider-context.ts";

/**
 * Returns the key of the lock to hold while a step is applied or removed, or undefined if it has neither
 * `occupies.lock` nor `loop_lock`. The latter does not apply on the controller, where commands usually act on other
 * machines (rule X15).
 */
export function lockKey({ context, session, kind }: StepScope, object: PlainObject): string | undefined {
  const isLoop = typeof object.loop_lock === "string" && session.login.transport !== "local";
  const key = isLoop ? `loop ${object.loop_lock}` : kind.occupies.lock?.(toObjectRequest(kind, object));
  if (key === undefined) return undefined;
  // Use the canonical path, because symbolic links can give one file several paths.
  const host = getRoute(session);
  return `${host} ${removeExtraSlashes(context.names.resolve(host, key))}`;
}

/**
 * Runs `work` with the locks of some steps on one host. A step that has a lock also locks the paths that it writes, and
 * shares the locks of their parents, which it may create or remove. It therefore never overlaps with the step that
 * manages such a parent, but still does with other steps in the same directory.
 */
export function withStepLocks<T>(
  steps: readonly (readonly [scope: StepScope, object: PlainObject, claims: readonly Claim[]])[],
  work: () => Promise<T>,
): Promise<T> {
  const [{ context, session }] = steps[0]!;
  const paths = steps
    .flatMap(([{ kind }, , claims]) => (kind.occupies.lock ? selectPathClaims(claims) : []))
    .flatMap(({ key, role }) => (role === "needs" ? [] : getKeyPath(key)!));
  const toKey = (path: string) => `${getRoute(session)} ${path}`;
  const keys = [...steps.flatMap(([scope, object]) => lockKey(scope, object) ?? []), ...paths.map(toKey)];
  return context.locks.withLock(keys, work, paths.flatMap(withAncestors).map(toKey));
}

/** The error of a change that had not started when the run was interrupted. */
export const stoppedDiagnostic = errorDiagnostic(
  "run-interrupted",
  "Run interrupted",
  "The run was interrupted before this change started. Run apply again to continue.",
);

/**
 * Keeps the changes that were waiting for a lock from starting one after another in an interrupted run.
 *
 * @throws InstanceFailure if the run has been interrupted
 */
export function assertNotStopped({ stopping }: ProviderContext): void {
  if (stopping.aborted) throw new InstanceFailure(stoppedDiagnostic);
}
