import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { objectValue } from "../../values/value.ts";
import type { RecordedResourceReference } from "../evaluate/resources/resource-values.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import { FailureTracker } from "./failure-tracker.ts";

/** Creates a planned instance from `circuit/member@host`, or from a plain name for a resource outside circuits. */
function instance(text: string, accesses: readonly RecordedResourceReference[] = []): PlannedInstance {
  const [, circuit, member, host] = /^(\w+)\/(\w+)@(\w+)$/.exec(text) ?? [];
  const resource = circuit === undefined ? text : `${circuit}__${member}`;
  const subject = { address: text, circuit, member, host, role: undefined };
  return {
    subject,
    resource,
    key: host,
    planned: objectValue(new Map()),
    accesses,
    decision: { action: "create" },
  } as unknown as PlannedInstance;
}

const all = ["web/a@h1", "web/a@h2", "web/b@h1", "web/b@h2", "db/a@d1", "db/b@d1", "db/b@h1"].map((text) =>
  instance(text),
);

describe("after web/a fails on h1", () => {
  const failureTracker = new FailureTracker(all);
  failureTracker.recordFailure(instance("web/a@h1"), "web/a failed on h1");

  for (const [label, text, after, isSkipped] of [
    ["a later step on the same host", "web/b@h1", ["web__a"], true],
    ["a later step on another host", "web/b@h2", ["web__a"], false],
    ["the same step on another host", "web/a@h2", [], false],
    ["a dependent step of another circuit on the same host", "db/b@h1", ["web__a"], true],
    ["a dependent step of another circuit on a different host", "db/b@d1", ["web__a"], false],
    ["an independent step of another circuit", "db/b@h1", [], false],
    ["a dependent resource without a host", "lone", ["web__a"], true],
    ["an independent resource without a host", "lone", [], false],
  ] as const) {
    test(`${isSkipped ? "skips" : "does not skip"} ${label}`, () => {
      expect(failureTracker.getSkipReason(instance(text), after) !== undefined).toBe(isSkipped);
    });
  }

  test("skips an instance on any host that refers to the failed instance", () => {
    const refers = (key: string): RecordedResourceReference => ({ resource: "web__a", of: "one", key });
    expect(failureTracker.getSkipReason(instance("db/b@d1", [refers("h1")]), [])).toBe("web/a failed on h1");
    expect(failureTracker.getSkipReason(instance("db/b@d1", [refers("h2")]), [])).toBeUndefined();
  });

  test("marks only the failed instance as failed", () => {
    expect(failureTracker.isFailedOrSkipped(instance("web/a@h1"))).toBe(true);
    expect(failureTracker.isFailedOrSkipped(instance("web/a@h2"))).toBe(false);
  });
});

test("skips all hosts of a circuit when a dependency fails on a host outside that circuit", () => {
  const failureTracker = new FailureTracker(all);
  failureTracker.recordFailure(instance("db/a@d1"), "db failed");
  for (const host of ["h1", "h2"]) {
    expect(failureTracker.getSkipReason(instance(`web/b@${host}`), ["db__a"])).toBe("db failed");
  }
});

test("propagates the original reason through a skipped instance", () => {
  const failureTracker = new FailureTracker(all);
  failureTracker.recordFailure(instance("lone"), "lone failed");
  failureTracker.recordFailure(instance("web/a@h1"), "lone failed");
  expect(failureTracker.getSkipReason(instance("web/b@h1"), ["web__a"])).toBe("lone failed");
});

test("skips the other instances of the same step on a host that changed since the plan", () => {
  const failureTracker = new FailureTracker(all);
  const [first, second] = ["one", "two"].map((key) => ({ ...instance("web/a@h1"), key }));
  failureTracker.recordFailure(first!, "web/a failed on h1");
  expect(failureTracker.getSkipReason(second!, [])).toBeUndefined();
  failureTracker.blockHost(first!, "h1 changed");
  expect(failureTracker.getSkipReason(second!, [])).toBe("web/a failed on h1");
  expect(failureTracker.getSkipReason(instance("web/a@h2"), [])).toBeUndefined();
});

describe("failed dependencies", () => {
  const members = ["web/a@h1", "web/a@h2", "db/a@h2", "db/a@d1", "db/a@h3", "lone"];
  const waits = ["web/b@h1", "web/b@h2", "db/b@h2", "db/b@d1", "other"];
  const known = [...members, ...waits].map((text) => instance(text));
  const getCircuitHosts = (circuit: string | undefined): ReadonlySet<string | undefined> =>
    new Set(known.map(({ subject }) => subject).flatMap((of) => (of.circuit === circuit ? [of.host] : [])));

  /** A naive reference implementation of the skip rule, which scans all failures. */
  function shouldSkip(
    waiting: PlannedInstance,
    failed: readonly PlannedInstance[],
    stopAll: boolean,
  ): boolean {
    const { circuit, host } = waiting.subject;
    return failed.some(({ subject }) => {
      if (circuit === undefined || subject.host === undefined) return true;
      return stopAll || subject.host === host || !getCircuitHosts(circuit).has(subject.host);
    });
  }

  test("matches the reference implementation for any sequence of failures and queries", async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(fc.constantFrom(...members), fc.constantFrom(...waits)), { maxLength: 12 }),
        fc.boolean(),
        (steps, stopAll) => {
          const failureTracker = new FailureTracker(known, new Set(stopAll ? ["web"] : []));
          const failed: PlannedInstance[] = [];
          for (const [fails, queried] of steps) {
            // The failure is placed in another circuit, so that only a dependency can cause a skip.
            const { subject, ...rest } = instance(fails);
            const circuit = subject.circuit && "before";
            const one = { ...rest, subject: { ...subject, circuit }, resource: "before" };
            failureTracker.recordFailure(one, "failed");
            failed.push(one);
            const waiting = instance(queried);
            const because = failureTracker.getSkipReason(waiting, ["nothing", "before"]);
            const stops = stopAll && waiting.subject.circuit === "web";
            expect(because !== undefined).toBe(shouldSkip(waiting, failed, stops));
          }
        },
      ),
    );
  });

  test("does not scan all failures for each query", () => {
    const fleet = Array.from({ length: 400 }, (_, i) => [`web/a@h${i}`, `web/b@h${i}`]).flat();
    const failureTracker = new FailureTracker(fleet.map((text) => instance(text)));
    let reads = 0;
    for (let i = 0; i < 200; i++) {
      const { subject, ...rest } = instance(`web/a@h${i}`);
      const counted = {
        ...rest,
        get subject() {
          reads++;
          return subject;
        },
      };
      failureTracker.recordFailure(counted as PlannedInstance, "failed");
    }
    for (let i = 200; i < 400; i++)
      expect(failureTracker.getSkipReason(instance(`web/b@h${i}`), ["web__a"])).toBeUndefined();
    expect(reads).toBeLessThan(10 * 200);
  });
});
