import * as fc from "fast-check";
import { expect, test } from "vitest";
import { summarizeActions, type TestEngine, testEngine } from "../../../src/engine/testing/engine.ts";
import {
  circuit,
  hostLogEntries,
  hostNames,
  hostsWithoutHandler,
  type Scenario,
} from "../../../src/engine/testing/handler-circuit.ts";

const scenario: fc.Arbitrary<Scenario> = fc.record({
  hosts: fc.integer({ min: 1, max: 4 }),
  steps: fc.integer({ min: 1, max: 4 }),
  parallelism: fc.integer({ min: 1, max: 6 }),
});

async function withEngine(work: (engine: TestEngine) => Promise<void>): Promise<void> {
  const engine = testEngine();
  try {
    await work(engine);
  } finally {
    engine.remove();
  }
}

async function expectEmptyPlan(engine: TestEngine, text: string): Promise<void> {
  expect(new Set(Object.values(summarizeActions(await engine.plan(text))))).toEqual(new Set(["none"]));
}

test("starts a step only after the previous step has finished on every host", async () => {
  await fc.assert(
    fc.asyncProperty(scenario, (of) =>
      withEngine(async (engine) => {
        await engine.apply(circuit(of, "one"), { parallelism: of.parallelism });
        const places = engine.hosts.log.map((line) =>
          line.startsWith("run") ? of.steps : Number(/\/s(\d)$/.exec(line)![1]),
        );
        expect(places).toEqual([...places].sort());
        expect(places).toHaveLength(of.hosts * (of.steps + 1));
      }),
    ),
    { numRuns: 20 },
  );
});

test("skips the later steps and the handler only on the host where a step failed", async () => {
  const failing = fc.array(fc.tuple(fc.nat(3), fc.nat(3), fc.constantFrom("wholly", "partly")), {
    maxLength: 3,
  });
  await fc.assert(
    fc.asyncProperty(scenario, failing, (of, failures) =>
      withEngine(async (engine) => {
        const text = circuit(of, "one");
        for (const [host, step, how] of failures) engine.hosts.failing.set(`h${host}:/s${step}`, how);
        await engine.apply(text, { parallelism: of.parallelism });
        for (const host of hostNames(of)) {
          const first = Array.from({ length: of.steps }, (_, i) => i).find((i) =>
            engine.hosts.failing.has(`${host}:/s${i}`),
          );
          const partly = first !== undefined && engine.hosts.failing.get(`${host}:/s${first}`) === "partly";
          const written = first === undefined ? of.steps : first + (partly ? 1 : 0);
          const expected = Array.from({ length: written }, (_, i) => `write ${host}:/s${i}`);
          if (first === undefined) expected.push(`run ${host}:run`);
          expect(hostLogEntries(engine.hosts.log, host)).toEqual(expected);
        }
        const before = [...engine.hosts.log];
        engine.hosts.failing.clear();
        expect((await engine.apply(text)).failed).toEqual([]);
        expect(hostsWithoutHandler([...before, ...engine.hosts.log], of)).toEqual([]);
        await expectEmptyPlan(engine, text);
      }),
    ),
    { numRuns: 40 },
  );
});

test("runs pending handlers in the next apply after the process is killed at any point", async () => {
  await fc.assert(
    fc.asyncProperty(scenario, fc.nat(20), fc.boolean(), (of, survives, afresh) =>
      withEngine(async (engine) => {
        if (!afresh) await engine.apply(circuit(of, "one"));
        const text = circuit(of, "two");
        const run = await engine.start(text, { parallelism: of.parallelism });
        engine.hosts.log.length = 0;
        let calls = 0;
        let stuck = 0;
        engine.hosts.beforeApply = () => {
          if (calls++ < survives) return undefined;
          stuck++;
          return new Promise(() => undefined);
        };
        let ended = false;
        void run.apply().then(() => {
          ended = true;
        });
        // Wait until the run stalls, with all remaining work blocked on calls that never return.
        for (let quiet = 0; quiet < 20 && !ended; quiet++) {
          const before = calls;
          await new Promise((resolve) => setTimeout(resolve, 1));
          if (calls !== before || stuck === 0) quiet = 0;
        }
        // Like a kill, this releases the lock without saving the state.
        await run.close();
        engine.hosts.beforeApply = () => undefined;
        const before = [...engine.hosts.log];
        expect((await engine.apply(text)).failed).toEqual([]);
        expect(hostsWithoutHandler([...before, ...engine.hosts.log], of)).toEqual([]);
        await expectEmptyPlan(engine, text);
      }),
    ),
    { numRuns: 25 },
  );
}, 60_000);
