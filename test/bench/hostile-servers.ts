/**
 * @module Measures how long a hostile SSH server can delay a run. `test/integration/hostile-servers` checks the resulting errors.
 */
import { startDemoHost } from "../../src/host/demo/demo-host.ts";
import { script } from "../../src/host/shell/script.ts";
import type { SshLoginSettings } from "../../src/host/ssh/login/login.ts";
import { resolveLogin } from "../../src/host/ssh/login/login-defaults.ts";
import { createSessionPool } from "../../src/host/ssh/session-pool.ts";
import {
  flooders,
  otherAttackers,
  phaseTimeout,
  requests,
} from "../integration/hostile-servers/attackers.ts";
import { type Attacker, startHostileServer } from "../integration/hostile-servers/hostile-server.ts";
import { checkBudget } from "./check-budget.ts";

/** Prints three durations for each server against their budgets, and sets a failing exit status if one is exceeded. */
export async function hostileServersBench(): Promise<void> {
  const healthy = await startDemoHost();
  try {
    const login = resolveLogin({ ...healthy.login, host: "healthy" });
    for (const attacker of [...flooders, ...otherAttackers]) await measureAttack(attacker, login);
  } finally {
    await healthy.close();
  }
}

const secondsSince = (start: number): number => (performance.now() - start) / 1000;

async function measureAttack(attacker: Attacker, healthy: SshLoginSettings): Promise<void> {
  console.log(`A server that ${attacker.does}`);
  const hostile = await startHostileServer(attacker);
  const pools = requests.map(() => createSessionPool({ reading: phaseTimeout }));
  const start = performance.now();
  const outcomes = Promise.allSettled(
    requests.map((request, i) => request(pools[i]!.session(hostile.login))),
  );
  const other = pools[0]!.session(healthy);
  for (let i = 0; i < 5; i++) await other.query(script`echo ${i}`);
  checkBudget("  five queries of another host", secondsSince(start), 5, "s");
  await outcomes;
  checkBudget("  all requests end", secondsSince(start), 3 * phaseTimeout + 2, "s");
  const closing = performance.now();
  await Promise.all(pools.map((pool) => pool.close()));
  checkBudget("  the connections close", secondsSince(closing), 2.5, "s");
  await hostile.close();
}
