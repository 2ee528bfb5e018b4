/** @module Tests a new login after each step or handler that may load changed network or firewall files (rule C27). */
import { setTimeout as sleep } from "node:timers/promises";
import { getRoute } from "../../host/login/index.ts";
import { getSettleSeconds, renewChange } from "../../host/shell/network-change.ts";
import { markNetworkLoading, stepHoldDirectory } from "../../host/shell/network-hold.ts";
import { lines, raw, script } from "../../host/shell/script.ts";
import { confirmChange, resetCountdown, rollBackChange } from "../../host/shell/unconfirmed-change.ts";
import { isLoadCommand } from "../../resources/framework/network-services.ts";
import type { CommandResponse, Operation } from "../../resources/framework/operation.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";
import type { HostChange } from "../change/host-change.ts";
import { settle, unwrapSettled } from "../concurrency.ts";
import { isReboot } from "../guards/kind-safeguards.ts";
import { lockoutError } from "../guards/login-failure.ts";
import { continueOnNewLogin, getEndpoint } from "../guards/run-unconfirmed-change.ts";
import type { HostWriter } from "../operations/host-writer.ts";
import { InstanceFailure } from "../provider-context.ts";
import { dropHold, listActiveHolds, renewHold, withHeldAddress } from "./file-holds.ts";
import type { HostHolds } from "./host-holds.ts";
import { loadWithRollback } from "./load-with-rollback.ts";
import { checkRepeatable, findNewAddress, getRollbackSettings } from "./network-load.ts";
import { testHolds, waitUntilSettled } from "./test-holds.ts";
import { pollLogins } from "./watch-change.ts";

/** Returns the holds of the host, or undefined if none is active. */
function findHolds({ context, session }: HostChange): HostHolds | undefined {
  const holds = context.fileHolds.get(getRoute(session));
  return holds && listActiveHolds(holds).length > 0 ? holds : undefined;
}

const listTypes = (holds: HostHolds) =>
  listActiveHolds(holds).flatMap(({ services }) => services.map(({ type }) => type));

/** Checks whether the settings of a step or handler name a command that loads the held network files. */
function loadsNetworkFiles(
  holds: HostHolds,
  { run, argv, script: body, action, name }: PlainObject,
): boolean {
  const command = [run, argv, body, action, name]
    .flat()
    .filter((word) => typeof word === "string")
    .join(" ");
  return listActiveHolds(holds).some(({ services }) => services.some((one) => isLoadCommand(one, command)));
}

/**
 * Runs a step or handler. If the host holds changed files, a new login must succeed afterwards, even after a failure.
 *
 * @param isTested whether `perform` has its own timer, and has already waited for the network manager
 * @throws InstanceFailure if the host has rolled the files back
 */
export async function confirmAfterStep<T>(
  change: HostChange,
  settings: PlainObject,
  perform: () => Promise<T>,
  isTested = false,
): Promise<T> {
  const { context, request } = change;
  const holds = findHolds(change);
  if (holds === undefined) return perform();
  // A retry or a later command would otherwise succeed with the old files.
  if (holds.lockout) throw new InstanceFailure(holds.lockout);
  if (settings.rollback_timeout === 0 || settings.restore_on_failure === false) {
    await releaseStepHold(holds);
    return perform();
  }
  await adjustCountdowns(change, holds, settings);
  const isKnownLoader = loadsNetworkFiles(holds, settings);
  if (isKnownLoader && !isTested) await announceLoad(holds);

  const { session } = listActiveHolds(holds)[0]!;
  const newAddress = isTested
    ? undefined
    : findNewAddress(session, withHeldAddress(change, settings).new_address);
  const before = getEndpoint(session);
  const following = new AbortController();
  if (newAddress !== undefined) void keepFollowing(holds, newAddress, following.signal);
  try {
    const result = await settle(perform());
    const isRolledBack = isTested && result.status === "rejected";
    if (isRolledBack) return unwrapSettled(result);
    const loader = isReboot(request.type) && result.status === "fulfilled" ? "reboot" : "command";
    if (!isTested && loader === "command")
      holds.settledAt = Date.now() + (getSettleSeconds(listTypes(holds)) - 1) * 1000;
    // After any other command, the test waits only if the network has begun to change.
    if (isKnownLoader || newAddress !== undefined) await waitUntilSettled(holds);
    // A handler ends the hold of its own files.
    if (listActiveHolds(holds).length === 0) return unwrapSettled(result);
    const hasLoadedNetwork = isKnownLoader && result.status === "fulfilled";
    const step = { loader, hasLoadedNetwork, newAddress } as const;
    const { output, lockout } = await testHolds(holds, step, () => context.stopping.aborted);
    if (lockout) {
      holds.lockout = lockout;
      throw new InstanceFailure(lockout);
    }
    holds.isLoaded = output.includes(`loaded ${stepHoldDirectory}`);
    if (newAddress !== undefined) await continueOnNewLogin(session, before, change.progress.note);
    return unwrapSettled(result);
  } finally {
    following.abort();
  }
}

/** Records that the network is about to be loaded. Not every setting that blocks a login shows in the saved state. */
async function announceLoad(holds: HostHolds): Promise<void> {
  const active = listActiveHolds(holds).filter(({ services }) =>
    services.some(({ type }) => type === "network"),
  );
  const marks = lines(active.map(({ pending }) => markNetworkLoading(pending)));
  await getHousekeepingWriter(active[0]!.session).mutate(marks, {
    purpose: "prepare the rollback of the network",
  });
}

/** Accepts the files that no handler keeps without a test. */
async function releaseStepHold(holds: HostHolds): Promise<void> {
  const hold = holds.byDirectory.get(stepHoldDirectory);
  if (hold === undefined) return;
  dropHold(holds, hold);
  await getHousekeepingWriter(hold.session).mutate(confirmChange(hold.pending), {
    purpose: "cancel the rollback timer",
  });
}

/** Applies the `rollback_timeout` of a step to the running timers. */
async function adjustCountdowns(
  { context }: HostChange,
  holds: HostHolds,
  { rollback_timeout: seconds }: PlainObject,
): Promise<void> {
  if (typeof seconds !== "number") return;
  for (const hold of listActiveHolds(holds).filter(({ pending }) => pending.seconds !== seconds)) {
    const { session, pending } = renewHold(context, { ...hold, pending: { ...hold.pending, seconds } });
    await getHousekeepingWriter(session).mutate(resetCountdown(pending), {
      purpose: "set the rollback timer",
    });
  }
}

/** Repeats {@link followMove} after an error, because a wait that reconnects closes all pending logins of its session. */
async function keepFollowing(holds: HostHolds, address: string, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) await followMove(holds, address, signal).catch(() => sleep(200));
}

/** Restarts the countdowns at the new address as soon as the host has it. The session then moves there. */
async function followMove(holds: HostHolds, movedAddress: string, signal: AbortSignal): Promise<void> {
  const { session } = listActiveHolds(holds)[0]!;
  // The script fails, because a successful login waits until the session's requests at the old address have ended.
  const buildRenewal = () =>
    lines([
      ...listActiveHolds(holds).map(({ pending }) => script`${renewChange(pending)} || exit`),
      raw("echo renewed; exit 1"),
    ]);
  let isMoving = false;
  for await (const attempt of pollLogins(session, buildRenewal, { movedAddress }, () => signal.aborted)) {
    const hasAnswered = !(attempt instanceof Error) && attempt?.stdout.includes("renewed");
    if (!hasAnswered || isMoving || signal.aborted) continue;
    isMoving = true;
    session.access.logInAgain(raw(":"), { movedAddress }).catch(() => {
      isMoving = false;
    });
  }
}

/**
 * Returns a function that runs the command of a step in the background, if it may move the host. The old connection could
 * not return its result.
 */
export function findBackgroundRun(
  change: HostChange,
  settings: PlainObject,
  operations: readonly Operation[],
): ((writer: HostWriter) => Promise<readonly CommandResponse[]>) | undefined {
  const { context, session, request } = change;
  const holds = findHolds(change);
  if (holds === undefined || !operations.every((one) => one.do === "command")) return undefined;
  const rollback = getRollbackSettings(session, withHeldAddress(change, settings));
  if (rollback?.newAddress === undefined) return undefined;
  if (checkRepeatable(context.kinds.get(request.type)!, request) !== undefined) return undefined;
  const active = listActiveHolds(holds);
  const load = {
    ...rollback,
    services: [...new Set(active.flatMap(({ services }) => services))],
    // The address of a file applies to whichever step loads it.
    mayStay: typeof settings.new_address !== "string",
  };
  return (writer) =>
    loadWithRollback(change, writer, load, operations, {
      prepare: script`printf 'changed %s\n' ${[...holds.paths]}`,
      restoreFiles: lines(active.map(({ pending }) => rollBackChange(pending))),
      revert: raw(":"),
      onRollback() {
        const detail = `${session.login.host} has rolled back its changed network or firewall files after an earlier step. Fix or revert the change, then apply again.`;
        holds.lockout = lockoutError(detail);
      },
      verify: () => Promise.resolve(),
    });
}
