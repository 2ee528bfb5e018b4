/** @module Gives a machine that the same run has created time to accept SSH, as the provisioners of OpenTofu do. */
import { setTimeout as delay } from "node:timers/promises";
import { isUnreachable, type Provider } from "../../src/core/index.ts";
import { getSshBlock } from "../../src/host/login/index.ts";
import type { ReadOnlySession } from "../../src/host/ssh/index.ts";
import { memoize } from "../../src/values/memoize.ts";
import { getFields } from "../../src/values/nested-values.ts";
import { isNull, type Value } from "../../src/values/value.ts";

const bootTimeoutMs = 300_000;

/**
 * Wraps a provider so that a new instance waits for a host that has not responded yet. A login with its own
 * `connect_timeout` or `retries` does not wait.
 *
 * @param isApplying whether the engine is known to be applying before it requests a change. A plan must not wait.
 * @param mayCreateMachines whether the run may create a machine
 */
export function withBootWait(
  provider: Provider,
  isApplying: () => boolean,
  mayCreateMachines: () => boolean = () => true,
): Provider {
  const stopping = new AbortController();
  let hasApplied = false;
  const poll = memoize((session: ReadOnlySession) => waitForBoot(session, stopping.signal));
  const wait = async (type: string, config: Value, prior?: Value): Promise<void> => {
    const isNew = (prior === undefined || isNull(prior)) && getFields(config)?.get("when")?.data !== false;
    const login = getSshBlock(config);
    if (!isNew || login === undefined) return;
    const isInApply = hasApplied || isApplying();
    if (!isInApply || !mayCreateMachines()) return;
    const session = provider.findSession?.({ type, current: config, private: new Uint8Array(), login });
    if (session !== undefined) await poll(session);
  };
  return {
    ...provider,
    readData: (request) => wait(request.type, request.config).then(() => provider.readData(request)),
    planResource: (request) =>
      wait(request.type, request.config, request.prior).then(() => provider.planResource(request)),
    applyResource(request) {
      hasApplied = true;
      return wait(request.type, request.config, request.prior).then(() => provider.applyResource(request));
    },
    stop() {
      stopping.abort();
      provider.stop();
    },
  };
}

/** Polls a host that has not responded yet, unless its login has its own `connect_timeout` or `retries`. */
export async function waitForBoot(session: ReadOnlySession, stopping: AbortSignal): Promise<void> {
  const { defaulted, retries } = session.login;
  if (retries !== undefined || !defaulted?.includes("connectTimeout")) return;
  const deadline = Date.now() + bootTimeoutMs;
  while (session.access.current() === undefined && !stopping.aborted && Date.now() < deadline) {
    if (!(await isUnreachable(session))) return;
    // The session would otherwise repeat the failure without connecting.
    await session.reset();
    await delay(1000, undefined, { signal: stopping }).catch(() => undefined);
  }
}
