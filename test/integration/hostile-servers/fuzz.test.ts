/**
 * Fuzzes the client with a server that randomly corrupts its packets and shell output after the login. Every request
 * must promptly succeed or fail with an error for that host, and other hosts must not be affected.
 *
 * CONN3X_FUZZ_ROUNDS sets the number of rounds.
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import { type DemoHost, startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { script } from "../../../src/host/shell/script.ts";
import { HostError } from "../../../src/host/ssh/host-error.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import type { Session } from "../../../src/host/ssh/session.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { testSeed as seed } from "../../support/seed.ts";
import { type Attacker, type Channel, startHostileServer, type Victim } from "./hostile-server.ts";
import { createRandom, mutatedPackets, mutatedText, type Random } from "./mutations.ts";
import { data, extendedData } from "./packets.ts";

const rounds = Number(process.env.CONN3X_FUZZ_ROUNDS ?? 2000);
/** The maximum number of requests on one connection. */
const perConnection = 5;
/** The number of concurrent connections. */
const concurrency = 20;
/** The timeouts in seconds. They are short because every dropped packet makes the client wait for one. */
const limits = { login: 2, reading: 0.3 };

let healthy: DemoHost;
beforeAll(async () => {
  healthy = await startDemoHost();
});
afterAll(() => healthy.close());

test(`survives ${rounds} rounds of corrupted responses (seed ${seed})`, {
  timeout: 60_000 + rounds * 100,
}, async () => {
  const random = createRandom(seed);
  const server = await startHostileServer(createFuzzingAttacker(random));
  const other = createSessionPool();
  const outcomes = { answered: 0, failed: 0 };
  let begun = 0;
  const work = async (): Promise<void> => {
    while (begun < rounds) {
      const pool = createSessionPool({ reading: limits.reading });
      const session = pool.session({ ...server.login, connectTimeout: limits.login });
      for (let i = 0; i < perConnection && begun < rounds; i++) {
        const round = begun++;
        const error = await awaitOutcome(request(session, random(4)), round);
        if (error === undefined) outcomes.answered++;
        else outcomes.failed++;
        if (error !== undefined) break;
      }
      await awaitOutcome(pool.close(), begun);
    }
  };
  const watching = watch(other.session(resolveLogin(healthy.login)), () => begun < rounds);
  await Promise.all(Array.from({ length: concurrency }, work));
  expect(await watching).toBeGreaterThan(0);
  // Both outcomes must occur, or the test has not exercised the client.
  expect(outcomes.answered).toBeGreaterThan(rounds / 20);
  expect(outcomes.failed).toBeGreaterThan(rounds / 20);
  await other.close();
  await server.close();
});

function request(session: Session, kind: number): Promise<unknown> {
  if (kind === 0) return session.run({ script: "echo in", reads: true, timeout: 1 });
  if (kind === 1) return Promise.all([1, 2, 3].map((i) => session.query(script`echo ${i}`)));
  return session.query(script`echo in`);
}

/**
 * Waits for a request and returns its error, if any. A hang, or an error that is not attributed to the hostile host,
 * fails the test.
 */
async function awaitOutcome(work: Promise<unknown>, round: number): Promise<HostError | undefined> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<string>((resolve) => {
    timer = setTimeout(() => resolve("late"), 15_000);
  });
  try {
    const outcome = await Promise.race([work, late]);
    expect(outcome, `round ${round} hangs`).not.toBe("late");
    return undefined;
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    expect(error.host).toBe("hostile");
    return error;
  } finally {
    clearTimeout(timer);
  }
}

/** Queries the healthy host for as long as the condition holds, and returns the number of responses. */
async function watch(session: Session, goesOn: () => boolean): Promise<number> {
  let answers = 0;
  while (goesOn()) {
    expect((await session.query(script`echo ${answers}`)).stdout.toString()).toBe(`${answers}\n`);
    answers++;
    await new Promise((later) => setTimeout(later, 100));
  }
  return answers;
}

function createFuzzingAttacker(random: Random): Attacker {
  return {
    does: "corrupts its responses at random",
    mutate: (payload) => mutatedPackets(payload, random, [8, 20, 60][random(3)]!),
    command: (victim, channel, command) => imitateShell(victim, channel, command, random),
  };
}

/** Imitates the responses of the session's shell, with random corruption and without running any commands. */
function imitateShell(victim: Victim, channel: Channel, command: string, random: Random): void {
  const out = (text: string): void => void victim.send(data(channel.id, mutatedText(text, random, 12)));
  const errors = (text: string): void =>
    void victim.send(extendedData(channel.id, mutatedText(text, random, 12)));
  let received = "";
  let token: string | undefined;
  out(`${/READY-[0-9a-f]+/.exec(command)?.[0]}\n`);
  channel.stream.on("data", (chunk: Buffer) => {
    received += chunk.toString("latin1");
    if (token === undefined) {
      token = /echo (conn3x-[0-9a-f]+)-s;/.exec(received)?.[1];
      if (token === undefined) return;
      out(`${token}-s\n`);
      errors(`${token}-s\n`);
    }
    const requests = [...received.matchAll(new RegExp(`echo ${token}-b(\\d+) `, "g"))];
    received = "";
    for (const [, id] of requests) {
      out(`${token}-b${id}\nanswer\n${token}-e${id}-0\n`);
      errors(`${token}-e${id}\n`);
    }
  });
}
