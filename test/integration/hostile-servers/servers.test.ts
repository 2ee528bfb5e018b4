import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type DemoHost, startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { script } from "../../../src/host/shell/script.ts";
import { HostError } from "../../../src/host/ssh/host-error.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { flooders, otherAttackers, phaseTimeout, requests } from "./attackers.ts";
import { type Attacker, startHostileServer } from "./hostile-server.ts";

/** The allowed memory growth of the process in MiB, including the server's buffers. */
const maxMemoryGrowth = 250;

let healthy: DemoHost;
beforeAll(async () => {
  healthy = await startDemoHost();
});
afterAll(() => healthy.close());

// `npm run bench -- hostile` measures how long each of these attacks takes to fail.
describe("fails a query, a command and an upload without affecting other hosts if a server", () => {
  test.each(flooders)("$does", async (attacker) => {
    const memory = peakMemory();
    try {
      await expectAttackContained(attacker);
      expect(memory.peak()).toBeLessThan(maxMemoryGrowth);
    } finally {
      memory.end();
    }
  });

  test.concurrent.each(otherAttackers)("$does", expectAttackContained);
});

async function expectAttackContained(attacker: Attacker): Promise<void> {
  const hostile = await startHostileServer(attacker);
  const pools = requests.map(() => createSessionPool({ reading: phaseTimeout }));
  try {
    const outcomes = requests.map((request, i) =>
      request(pools[i]!.session(hostile.login)).catch((error: unknown) => error),
    );
    // The healthy host must keep responding during the attack.
    const other = pools[0]!.session(resolveLogin({ ...healthy.login, host: "healthy" }));
    for (let i = 0; i < 5; i++)
      expect((await other.query(script`echo ${i}`)).stdout.toString()).toBe(`${i}\n`);
    for (const outcome of await Promise.all(outcomes)) {
      if (attacker.mayAnswer && !(outcome instanceof Error)) continue;
      expect(outcome).toBeInstanceOf(HostError);
      const { host, message, advice } = outcome as HostError;
      expect(host).toBe("hostile");
      expect(message.length).toBeLessThan(1000);
      expect(advice.length).toBeLessThan(4000);
    }
    // Closing must finish even if the server does not cooperate.
    await Promise.all(pools.map((pool) => pool.close()));
  } finally {
    await Promise.all(pools.map((pool) => pool.close()));
    await hostile.close();
  }
}

/** Starts tracking the peak memory growth of the process, in MiB. */
function peakMemory(): { peak(): number; end(): void } {
  const before = process.memoryUsage.rss();
  let most = before;
  const timer = setInterval(() => {
    most = Math.max(most, process.memoryUsage.rss());
  }, 20);
  return { peak: () => (most - before) / 2 ** 20, end: () => clearInterval(timer) };
}
