/** @module Tests through new logins whether a host is still reachable while it holds changed network or firewall files. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { renewChange } from "../../host/shell/network-change.ts";
import {
  acceptLiveState,
  hasNetworkChanged,
  hasNewAddresses,
  hasUnloadedFiles,
  type Loader,
  markNetworkLoaded,
  stepHoldDirectory,
} from "../../host/shell/network-hold.ts";
import { lines, raw, type Script, script } from "../../host/shell/script.ts";
import { expireChange, isPending } from "../../host/shell/unconfirmed-change.ts";
import { verifyNetwork } from "../../resources/framework/network-services.ts";
import { lockoutError } from "../guards/login-failure.ts";
import { partialLoadProblem } from "./check-services.ts";
import { listActiveHolds } from "./file-holds.ts";
import type { FileHold, HostHolds } from "./host-holds.ts";
import { adviseAfterLockout, describeRollback, pollLogins, rollbackMs } from "./watch-change.ts";

const stalePrefix = "stale ";

/**
 * Returns a script that ends the countdown if a command has loaded new addresses, and the login still depends on an old one
 * that the files no longer have. A handler checks its own files.
 */
const rejectStaleLogin = ({ pending }: FileHold): Script =>
  script`if ${hasNewAddresses(pending)} && ! c3x_problem=$(exec 2>&1; ${verifyNetwork}); then
  ${expireChange(pending)}
  printf '%s%s\n' ${stalePrefix} "$c3x_problem"
  exit 1
fi`;

/** Returns a script that counts the network files as loaded, unless the login depends on a setting that they no longer have. */
const acceptLoadedFiles = ({ pending }: FileHold): Script =>
  script`! ${verifyNetwork} 2>/dev/null || ${markNetworkLoaded(pending)}`;

/** The step that a test follows. */
export interface TestedStep {
  readonly loader: Loader;
  /** Whether a command that is known to load the network files has succeeded. Defaults to false. */
  readonly hasLoadedNetwork?: boolean;
  /** The address to which the host should have moved, for the error. */
  readonly newAddress?: string | undefined;
}

/**
 * The script always fails, because the session would otherwise wait for its running commands to change the connection.
 *
 * @param isSettled whether the network manager has had the time to finish. Until then, a changed network proves nothing.
 */
function buildTest(
  holds: readonly FileHold[],
  { loader, hasLoadedNetwork }: TestedStep,
  isSettled: boolean,
): Script {
  const stepHolds = holds.filter(({ pending }) => pending.directory === stepHoldDirectory);
  return lines([
    ...holds.map(({ pending }) => script`[ -d ${pending.directory} ] || { echo reverted; exit 1; }`),
    ...holds.map(({ pending }) => script`${isPending(pending)} || exit 1`),
    ...(isSettled ? [] : holds.map(({ pending }) => script`! ${hasNetworkChanged(pending)} || exit 1`)),
    ...(isSettled && loader === "command" ? stepHolds.map(rejectStaleLogin) : []),
    ...(hasLoadedNetwork ? stepHolds.map(acceptLoadedFiles) : []),
    ...holds.flatMap(({ pending }) => [
      renewChange(pending),
      acceptLiveState(pending, loader),
      script`${hasUnloadedFiles(pending)} || echo loaded ${pending.directory}`,
    ]),
    raw("echo confirmed; exit 1"),
  ]);
}

/** Waits until the network manager has reacted to the last command. */
export async function waitUntilSettled({ settledAt }: HostHolds): Promise<void> {
  // A timer can fire a millisecond early.
  while (Date.now() < settledAt) await sleep(settledAt - Date.now());
}

export interface HoldTest {
  /** The lines that a successful test has printed. */
  readonly output: readonly string[];
  readonly lockout: Diagnostic | undefined;
}

/**
 * Logs in until that succeeds, or until the timers have rolled the files back. A success restarts the countdowns, and makes
 * the kernel's current state the one to return to.
 *
 * @param givesUp checks whether to stop after a failed login
 */
export async function testHolds(
  holds: HostHolds,
  step: TestedStep,
  givesUp: () => boolean,
): Promise<HoldTest> {
  const active = listActiveHolds(holds);
  const { session } = active[0]!;
  const seconds = Math.max(...active.map(({ pending }) => pending.seconds));
  const end = Date.now() + seconds * 1000 + rollbackMs;
  let output: readonly string[] = [];
  let refusal = "the connection was lost";
  let staleLogin: string | undefined;
  holds.testCount++;
  try {
    const attempts = pollLogins(session, () =>
      buildTest(listActiveHolds(holds), step, Date.now() >= holds.settledAt),
    );
    for await (const attempt of attempts) {
      if (attempt instanceof Error) refusal = attempt.message;
      else output = attempt?.stdout.toString("utf8").split("\n") ?? [];
      staleLogin ??= output.find((line) => line.startsWith(stalePrefix))?.slice(stalePrefix.length);
      if (output.includes("confirmed")) return { output, lockout: undefined };
      if (output.includes("reverted") || Date.now() > end || givesUp()) break;
    }
  } finally {
    holds.testCount--;
  }
  const types = [...new Set(active.flatMap(({ services }) => services.map(({ type }) => type)))];
  const problem = staleLogin
    ? `${partialLoadProblem}\n  ${staleLogin}`
    : `no new login succeeded within ${seconds} s after its changed ${types.join(" and ")} files were loaded: ${refusal}\n${adviseAfterLockout(types, step.newAddress)}`;
  const outcome = describeRollback(output.includes("reverted"), !staleLogin, [...holds.paths]);
  return { output, lockout: lockoutError(`${session.login.host}: ${problem}\n${outcome}`) };
}
