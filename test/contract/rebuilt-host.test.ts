/**
 * Tests a host that is rebuilt at the same address. Objects that were created on the previous machine count as missing.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { createEmbeddedFixture, type EmbeddedFixture } from "./embedded-fixture.ts";

let embedded: EmbeddedFixture;
beforeEach(async () => {
  embedded = await createEmbeddedFixture();
  return () => embedded.remove();
});

const path = (name: string) => join(embedded.host.root, name);
const runs = (name: string) => readFileSync(path(name), "utf8").split("\n").length - 1;
const circuit = () => `
  step "conf" {
    file {
      path    = "${path("conf")}"
      content = "ours"
    }
    notify = [handler.note]
  }
  step "setup" {
    command {
      run = "echo run >>'${path("runs")}'"
    }
  }
  handler "note" {
    command {
      run = "echo run >>'${path("notes")}'"
    }
  }`;

interface Instance {
  private?: string;
}

/** Rewrites the private data of every instance in the state file. */
function rewritePrivate(change: (data: Record<string, unknown>) => Record<string, unknown>): void {
  const file = JSON.parse(readFileSync(embedded.statePath, "utf8")) as {
    resources: { instances: Instance[] }[];
  };
  for (const instance of file.resources.flatMap(({ instances }) => instances)) {
    if (instance.private === undefined) continue;
    const data = JSON.parse(Buffer.from(instance.private, "base64").toString()) as Record<string, unknown>;
    instance.private = Buffer.from(JSON.stringify(change(data))).toString("base64");
  }
  writeFileSync(embedded.statePath, JSON.stringify(file));
}

const actions = async () =>
  (await embedded.plan(circuit())).changes.map(({ member, decision: { action, reasons } }) => [
    member,
    action,
    ...reasons,
  ]);
const same = [
  ["conf", "none"],
  ["setup", "none"],
  ["note", "none"],
];

test("recreates files and reruns commands and handlers, and reports the rebuild as the reason", async () => {
  await embedded.apply(circuit());
  rewritePrivate((data) => ({ ...data, machine: "0".repeat(32) }));
  const { plan, failed } = await embedded.apply(circuit());
  expect(plan.changes.map(({ member, decision: { action } }) => [member, action])).toEqual([
    ["conf", "create"],
    ["setup", "create"],
    ["note", "replace"],
  ]);
  for (const { decision } of plan.changes.slice(0, 2))
    expect(decision.reasons).toEqual([{ kind: "gone", rebuilt: true }]);
  const warnings = plan.diagnostics.filter(
    ({ summary }) => summary === "Host has been replaced or reinstalled",
  );
  expect(warnings).toMatchObject([{ severity: "warning", host: "h1" }]);
  expect(failed).toEqual([]);
  expect([runs("runs"), runs("notes")]).toEqual([2, 2]);
  expect(await actions()).toEqual(same);
});

test("records a missing machine ID without changing the host", async () => {
  await embedded.apply(circuit());
  rewritePrivate(({ machine: _, ...data }) => data);
  expect(await actions()).toEqual(same);
  await embedded.apply(circuit());
  rewritePrivate((data) => {
    expect(data.machine).toMatch(/^[\da-f]{32}$/);
    return data;
  });
  expect(runs("runs")).toBe(1);
});

test("forgets removed steps without deleting anything on the new machine", async () => {
  await embedded.apply(circuit());
  rewritePrivate((data) => ({ ...data, machine: "0".repeat(32) }));
  await embedded.apply("", { mode: "destroy" });
  expect(readFileSync(path("conf"), "utf8")).toBe("ours");
});
