/**
 * Tests the order and counts of rollouts with random hosts, batches, failures, facts and limits. Expected values are
 * derived only from the generated input.
 */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { memoryProject, thingStep, unitHandler } from "../../../src/engine/testing/memory-project.ts";

const names = ["a1", "a10", "a2", "b1", "b2", "d"];

const rollouts = fc.shuffledSubarray(names, { minLength: 2 }).chain((hosts) =>
  fc.record({
    hosts: fc.constant(hosts),
    canaries: fc.subarray(hosts, { minLength: 1 }),
    first: fc.shuffledSubarray(["canary", hosts[0]!, `${hosts[1]![0]}*`]),
    sizes: fc.array(fc.constantFrom<number | "50%">(1, 1, 2, "50%"), { minLength: 1, maxLength: 2 }),
    maxFailures: fc.nat(2),
    failing: fc.subarray(hosts, { maxLength: 2 }),
    failsAt: fc.constantFrom("put config", "service unit0", "put check"),
    /** The hosts that are applied in advance, which changes their order in the plan. */
    stored: fc.subarray(hosts),
    limit: fc.oneof(fc.constant<string[]>([]), fc.shuffledSubarray(hosts)),
    facts: fc.boolean(),
    order: fc.constantFrom("step", "host"),
  }),
);
type Rollout = typeof rollouts extends fc.Arbitrary<infer T> ? T : never;

const renderCircuit = ({
  hosts,
  canaries,
  first,
  sizes,
  maxFailures,
  facts,
  order,
}: Rollout): string => `circuit "c" {
  hosts = {
    ${hosts.map((host) => `${host} = { address = "${host}", groups = [${canaries.includes(host) ? '"canary"' : ""}] }`).join("\n")}
  }
  order = "${order}"
  rollout {
    batch        = ${JSON.stringify(sizes)}
    first        = ${JSON.stringify(first)}
    max_failures = ${maxFailures}
  }
  ${thingStep("config", `notify = [handler.reload]\n${facts ? 'when = host.facts.hostname != "none"' : ""}`)}
  ${thingStep("check", "depends_on = [handler.reload]")}${unitHandler("reload", 0)}
}
`;

function computeExpectedBatches(
  { hosts, canaries, first, sizes }: Rollout,
  changing: readonly string[],
): string[][] {
  const fits = (pattern: string, host: string): boolean =>
    pattern === "canary" ? canaries.includes(host) : pattern === host || pattern === `${host[0]}*`;
  const rank = (host: string): number => [...first, host].findIndex((pattern) => fits(pattern, host));
  const waiting = names.filter((host) => changing.includes(host)).sort((a, b) => rank(a) - rank(b));
  const batches: string[][] = [];
  while (waiting.length > 0) {
    const size = sizes[batches.length] ?? sizes.at(-1)!;
    batches.push(waiting.splice(0, size === "50%" ? Math.floor(hosts.length / 2) : size));
  }
  return batches;
}

function expectInOrder(touched: readonly string[], batches: readonly string[][]): void {
  const numbers = touched.map((host) => batches.findIndex((batch) => batch.includes(host)));
  expect(numbers).toEqual(numbers.filter((number) => number >= 0).sort());
}

test("applies batches in order, counts only started hosts as failed, and finishes the remaining hosts in the next run", async () => {
  await fc.assert(
    fc.asyncProperty(rollouts, async (rollout) => {
      const { hosts, stored, limit, failing, failsAt, maxFailures } = rollout;
      const project = memoryProject(hosts);
      project.write(renderCircuit(rollout));
      if (stored.length > 0) expect((await project.apply("one", { limit: stored })).problems).toEqual([]);
      for (const host of failing) project.hosts.get(host)!.fails = failsAt;

      const batches = computeExpectedBatches(rollout, limit.length > 0 ? limit : hosts);
      const failedIn = (some: readonly string[][]) => some.flat().filter((host) => failing.includes(host));
      const started = batches.filter((_, i) => failedIn(batches.slice(0, i)).length <= maxFailures);
      const reasons = new Set<string>();
      const run = await project.apply("two", {
        limit,
        events: (event) => event.kind === "apply_skipped" && reasons.add(event.because),
      });
      expect(run.plan?.rollouts?.[0]?.batches).toEqual(batches.length > 1 ? batches : undefined);
      expectInOrder(run.hosts, started);
      expect(run.outcome?.failed.map(({ host }) => host).sort()).toEqual(failedIn(started).sort());
      const stop = `before batch ${started.length + 1} because ${failedIn(started).length} host`;
      expect([...reasons].filter((reason) => reason.includes("rollout"))).toEqual(
        started.length < batches.length ? [expect.stringContaining(stop)] : [],
      );

      for (const host of failing) delete project.hosts.get(host)!.fails;
      const rest = await project.apply("two");
      const unfinished = hosts.filter((host) => failing.includes(host) || !started.flat().includes(host));
      expectInOrder(rest.hosts, computeExpectedBatches(rollout, unfinished));
      for (const host of hosts) expect(`${run.on(host)} ${rest.on(host)}`.trim()).toBe("config unit0 check");
    }),
    { numRuns: 40 },
  );
}, 120_000);
