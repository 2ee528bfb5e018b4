import pico from "picocolors";
import { describe, expect, test } from "vitest";
import type { Event, EventSubject } from "../../engine/event.ts";
import { RunStatusRenderer } from "./live-status.ts";
import { change, plan } from "./testing/plan-builders.ts";

const colors = pico.createColors(false);
const subject = (host: string, member = "config"): EventSubject => ({
  address: `conn3x_file.web__${member}["${host}"]`,
  host,
  circuit: "web",
  member,
});
const startEvent = (host: string, at: number, action: "create" | "delete" = "create"): Event => ({
  kind: "apply_start",
  subject: subject(host),
  action,
  at,
});
const endEvent = (kind: "apply_complete" | "apply_errored", host: string, at: number): Event => ({
  kind,
  subject: subject(host),
  action: "create",
  at,
  elapsed: at,
});
const applyingStatus = (...hosts: string[]): RunStatusRenderer => {
  const model = new RunStatusRenderer();
  model.startApply(plan(hosts.map((host) => change({ host, decision: { action: "create" } }))));
  return model;
};

/** Returns the status of a run with many hosts and some failures, which produces the longest possible heading. */
function busyFleet(): RunStatusRenderer {
  const hosts = Array.from({ length: 200 }, (_, i) => `h${i}`);
  const model = applyingStatus(...hosts);
  for (const host of hosts) model.event(startEvent(host, 0));
  for (const host of hosts.slice(0, 50)) model.event(endEvent("apply_complete", host, 1000));
  for (const host of hosts.slice(50, 90)) model.event(endEvent("apply_errored", host, 1000));
  return model;
}

describe("RunStatusRenderer", () => {
  test.each([80, 40, 10])("keeps every line within a terminal width of %i columns", (width) => {
    const lines = busyFleet().lines(100_000, width, colors);
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(width);
    expect(lines[0]!.slice(0, 6)).toBe("Hosts:");
  });

  test.each([
    [2, 0],
    [3, 1],
    [4, 1],
    [5, 3],
    [10, 8],
    [24, 10],
  ])("limits the output on a terminal with %i rows to %i lines (pulumi/pulumi#5441)", (height, count) => {
    expect(busyFleet().lines(100_000, 80, colors, height)).toHaveLength(count);
  });

  test("counts wide characters as two columns", () => {
    const model = applyingStatus("a");
    model.event({ kind: "apply_start", subject: subject("a", "設定ファイル"), action: "create", at: 0 });
    expect(model.lines(0, 16, colors)[1]).toBe("  web / 設定フ…");
  });

  test("keeps the colours of a truncated line", () => {
    const [heading] = busyFleet().lines(100_000, 60, pico.createColors(true));
    const { bold, red } = pico.createColors(true);
    expect(heading).toContain(`${bold("Hosts:")} 50 of 200 done, 110 running, ${red("40 failed")};`);
  });

  test("shows nothing while no operation is running", () => {
    expect(new RunStatusRenderer().lines(0, 80, colors)).toEqual([]);
    expect(applyingStatus("a").lines(0, 80, colors)).toEqual([]);
  });

  test("shows the number of completed reads", () => {
    const model = new RunStatusRenderer();
    for (const host of ["a", "b"]) model.event({ kind: "refresh_start", subject: subject(host), at: 1000 });
    model.event({ kind: "refresh_complete", subject: subject("a"), at: 1500 });
    expect(model.lines(2000, 80, colors)).toEqual(["Reading the hosts: 1 of 2 done, 1.0s"]);
    model.event({ kind: "refresh_complete", subject: subject("b"), at: 2500 });
    expect(model.lines(3000, 80, colors)).toEqual([]);
  });

  test("names the hosts that are still being read after three seconds", () => {
    const model = new RunStatusRenderer();
    for (const host of ["a", "b", "b"]) model.event({ kind: "refresh_start", subject: subject(host), at: 0 });
    for (const host of ["a", "b"]) model.event({ kind: "refresh_complete", subject: subject(host), at: 500 });
    expect(model.lines(2900, 80, colors)).toEqual(["Reading the hosts: 2 of 3 done, 2.9s"]);
    expect(model.lines(3000, 80, colors)).toEqual(["Reading the hosts: 2 of 3 done, 3.0s; waiting for b"]);
    expect(model.lines(3000, 40, colors)[0]).toHaveLength(40);
  });

  test("shows the number of finished, running and failed hosts", () => {
    const model = applyingStatus("a", "b", "c");
    for (const host of ["a", "b", "c"]) model.event(startEvent(host, 0));
    model.event(endEvent("apply_complete", "a", 1000));
    model.event(endEvent("apply_errored", "b", 1000));
    expect(model.lines(2000, 80, colors)).toEqual([
      "Hosts: 1 of 3 done, 1 running, 1 failed; steps: 2 of 3; 2.0s",
      "  web / config on c (2.0s)",
    ]);
    expect(model.lines(4000, 80, colors)[0]).toBe(
      "Hosts: 1 of 3 done, 1 running, 1 failed; steps: 2 of 3; 4.0s, about 2.0s left",
    );
  });

  test("counts the two halves of a replacement as one step", () => {
    const model = new RunStatusRenderer();
    model.startApply(plan([change({ host: "a", decision: { action: "replace" } })]));
    model.event(startEvent("a", 0, "delete"));
    model.event({ ...endEvent("apply_complete", "a", 10), action: "delete" } as Event);
    model.event(startEvent("a", 10));
    expect(model.lines(20, 80, colors)[0]).toContain("0 of 1 done, 1 running; steps: 0 of 1");
  });

  test("truncates long lines and shows the number of omitted steps", () => {
    const hosts = Array.from({ length: 11 }, (_, i) => `host-with-a-long-name-${i}`);
    const model = applyingStatus(...hosts);
    for (const host of hosts) model.event(startEvent(host, 0));
    const lines = model.lines(0, 20, colors);
    expect(lines).toHaveLength(10);
    expect(lines[1]).toBe("  web / config on h…");
    expect(lines.at(-1)).toBe("  and 3 more");
  });
});

test("shows the uploaded bytes without the delay that applies to output lines", () => {
  const model = applyingStatus("a", "b");
  for (const host of ["a", "b"]) model.event(startEvent(host, 0));
  const upload = { sentBytes: 1.5 * 2 ** 20, totalBytes: 6 * 2 ** 20 };
  model.event({ kind: "apply_progress", subject: subject("a"), progress: upload, at: 1000 });
  model.event({ kind: "apply_progress", subject: subject("b"), progress: { output: "Working" }, at: 1000 });
  expect(model.lines(1000, 100, colors).slice(1)).toEqual([
    "  web / config on a (1.0s): Uploaded 1.5 MiB of 6.0 MiB (25%)",
    "  web / config on b (1.0s)",
  ]);
});
