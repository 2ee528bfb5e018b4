/**
 * @module Serialises applies that must not run at the same time on one host.
 */

import { getHostIdentity } from "../../host/login/index.ts";
import type { Session } from "../../host/ssh/index.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { ProviderContext } from "../provider-context.ts";
import type { AnyStepKind } from "../read/step-facts.ts";

/**
 * Runs `work` while holding the step's lock on the host, so that two steps never edit the same file concurrently, for
 * example. The lock key comes from {@link AnyStepKind.exclusive}.
 */
export function withApplyLock<T>(
  context: ProviderContext,
  session: Session,
  kind: AnyStepKind,
  object: PlainObject,
  work: () => Promise<T>,
): Promise<T> {
  const key = lockKey(context, session, kind, object);
  return key === undefined ? work() : context.locks.withLock(key, work);
}

/** Returns the key of the lock that applying an object requires, or undefined if its kind needs no lock. */
export function lockKey(
  context: ProviderContext,
  session: Session,
  kind: AnyStepKind,
  object: PlainObject,
): string | undefined {
  const key = kind.exclusive?.(object);
  if (key === undefined) return undefined;
  // Use the canonical path, because symbolic links can give one file several paths.
  const host = getHostIdentity(session);
  return `${host} ${removeExtraSlashes(context.names.resolve(host, key))}`;
}
