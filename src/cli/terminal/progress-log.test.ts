import pico from "picocolors";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Plan, PlannedChange } from "../../engine/index.ts";
import { change, plan } from "../render/testing/plan-builders.ts";
import { ProgressLog } from "./progress-log.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const step = (count: number, member = "config", action: "create" | "replace" = "create") =>
  Array.from({ length: count }, (_, i) => change({ host: `h${i}`, member, decision: { action } }));

function open(applied: Plan, expand = false) {
  const lines: string[] = [];
  const log = new ProgressLog({ colors: pico.createColors(false), live: false, expand }, (line) => {
    if (line !== undefined) lines.push(line.replace("web / ", "").trimEnd());
  });
  log.startApply(applied);
  const send =
    (kind: "apply_start" | "apply_complete" | "apply_errored") =>
    (subjects: readonly PlannedChange[], more = {}) => {
      for (const subject of subjects)
        log.event({ kind, subject, action: "create", at: 0, elapsed: 0, ...more });
    };
  const take = () => lines.splice(0);
  return { log, take, start: send("apply_start"), end: send("apply_complete"), fail: send("apply_errored") };
}

test("prints one line with the longest time when the last of 1,000 hosts finishes", () => {
  const config = step(1000);
  const { start, end, take } = open(plan(config));
  start(config);
  end(config.slice(1), { elapsed: 1500 });
  expect(take()).toEqual([]);
  end(config.slice(0, 1));
  expect(take()).toEqual(["config on 1000 hosts: Created after 1.5s"]);
});

test("prints a failure at once, does not wait for a skipped host, and names the hosts that differ", () => {
  const config = step(24);
  const { log, end, fail, take } = open(plan(config));
  fail(config.slice(0, 1));
  expect(take()).toEqual(["config on h0: Failed after 0.0s"]);
  end(config.slice(2, 4), { unchanged: true });
  end(config.slice(4));
  log.event({ kind: "apply_skipped", subject: config[1]!, because: `${config[0]!.address} failed`, at: 0 });
  expect(take()).toEqual([
    "config on h2 and h3: Finished without changes after 0.0s",
    "config on 20 hosts (not h0, h1, h2 and h3): Created after 0.0s",
  ]);
});

test("names the slow hosts in one line every ten seconds", () => {
  const config = step(4);
  const { log, start, end, take } = open(plan(config));
  start(config);
  end(config.slice(2));
  log.event({ kind: "apply_progress", subject: config[0]!, progress: { output: "Unpacking" }, at: 0 });
  vi.advanceTimersByTime(10_000);
  end(config.slice(0, 1));
  vi.advanceTimersByTime(10_000);
  expect(take()).toEqual([
    "config on h2 and h3: Created after 0.0s",
    "config on h0 and h1: Still creating after 10s: [h0] Unpacking",
    "config on h0: Created after 0.0s",
    "config on h1: Still creating after 20s",
  ]);
});

test("waits neither for a later batch nor for the other half of a replacement", () => {
  const config = step(3, "config", "replace");
  const { end, take } = open(
    plan(config, { rollouts: [{ circuit: "web", batches: [["h0", "h1"], ["h2"]] }] }),
  );
  end(config.slice(0, 2), { action: "delete" });
  expect(take()).toEqual(["config on h0 and h1: Deleted after 0.0s"]);
  end(config.slice(0, 2));
  expect(take()).toEqual(["config on h0 and h1: Created after 0.0s"]);
});

test.each(["timeout", "close"])("keeps the order of steps until the %s if a host never reports", (ending) => {
  const [config, later] = [step(2), step(1, "later")];
  const { log, end, take } = open(plan([...config, ...later]));
  end([config[0]!, ...later]);
  expect(take()).toEqual([]);
  if (ending === "close") log.close();
  else vi.advanceTimersByTime(10_000);
  expect(take()).toEqual(["config on h0: Created after 0.0s", "later on h0: Created after 0.0s"]);
});

test("reports a revocation, and no deletion, for a file that only loses its grants", () => {
  const removal = change({ member: "sudo", host: "h0", decision: { action: "delete", revokes: "grants" } });
  const { end, take } = open(plan([removal]));
  end([removal], { action: "delete" });
  expect(take()).toEqual(["sudo on h0: Revoked access after 0.0s"]);
});

test("omits a step that only changes the state, unless it fails", () => {
  const adopted = ["a", "b"].map((host) =>
    change({ host, decision: { action: "create", found: "as_wanted" } }),
  );
  const { end, fail, take } = open(plan(adopted));
  end(adopted.slice(0, 1));
  fail(adopted.slice(1));
  expect(take()).toEqual(["config on b: Failed after 0.0s"]);
});

test("prints every event at once with -expand", () => {
  const config = step(2);
  const { start, end, take } = open(plan(config), true);
  start(config.slice(1));
  end(config.slice(1));
  expect(take()).toEqual(["config on h1: Creating...", "config on h1: Created after 0.0s"]);
});

test("reports what happened to an object that a step declares or declared absent", () => {
  const absent = { name: "bob", state: "absent" };
  const user = { kind: "user", member: "bob" };
  const removals = ["h0", "h1", "h2"].map((host) =>
    change({ ...user, host, after: absent, decision: { action: "create" } }),
  );
  const after = { ...absent, state: "present" };
  const restored = change({ ...user, host: "h3", before: absent, after, decision: { action: "update" } });
  const { end, take } = open(plan([...removals, restored]));
  end(removals.slice(0, 1));
  end(removals.slice(1, 2), { runs: false });
  end(removals.slice(2), { skipped: true });
  end([restored], { action: "update" });
  expect(take()).toEqual([
    "bob on h0: Deleted after 0.0s",
    "bob on h1: Skipped (not needed) after 0.0s",
    "bob on h2: Skipped (when = false) after 0.0s",
    "bob on h3: Created after 0.0s",
  ]);
});
