/**
 * Tests an update that is killed after it has changed the host. The next run must trigger the steps that depend on the
 * change.
 */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { journalPath } from "../../src/platform/files/state-paths.ts";
import { createEmbeddedFixture, type EmbeddedFixture } from "./embedded-fixture.ts";
import { publicKey } from "./public-keys.ts";

let embedded: EmbeddedFixture;
beforeEach(async () => {
  embedded = await createEmbeddedFixture();
});
afterEach(() => embedded.remove());

const conf = () => join(embedded.host.root, "conf");
const runs = () => readFileSync(join(embedded.host.root, "runs"), "utf8").split("\n").length - 1;
const circuit = (content = "ours") => `
  step "conf" {
    file {
      path    = "${conf()}"
      content = "${content}"
    }
  }
  step "reload" {
    command {
      run      = "echo run >>'${embedded.host.root}/runs'"
      triggers = { conf = step.conf.revision }
    }
  }`;
const expectEmptyPlan = async (text: string) => {
  const { changes } = await embedded.plan(text);
  expect(changes.map(({ decision: { action } }) => action)).toEqual(["none", "none"]);
  expect(existsSync(journalPath(embedded.statePath))).toBe(false);
};

test("runs a dependent command once after a killed run has reverted drift", async () => {
  await embedded.apply(circuit());
  expect(runs()).toBe(1);
  writeFileSync(conf(), "by hand");
  await embedded.killAfter(circuit(), /web__conf/);
  expect([readFileSync(conf(), "utf8"), runs()]).toEqual(["ours", 1]);

  const { failed, plan, updated } = await embedded.apply(circuit());
  expect(failed).toEqual([]);
  expect(plan.changes[0]!.decision.reasons).toEqual([{ kind: "last_apply_failed" }]);
  expect(plan.changes[1]!.decision.reasons).toMatchObject([
    { kind: "triggers", dependencies: ['conn3x_file.web__conf["h1"]'] },
  ]);
  expect([updated, runs()]).toEqual([2, 2]);
  await expectEmptyPlan(circuit());
});

test("runs a dependent command even if the killed edit is undone before the next run", async () => {
  await embedded.apply(circuit());
  await embedded.killAfter(circuit("newer"), /web__conf/);
  expect(readFileSync(conf(), "utf8")).toBe("newer");
  writeFileSync(conf(), "ours");
  await embedded.apply(circuit());
  expect(runs()).toBe(2);
  await expectEmptyPlan(circuit());
});

test("runs a dependent command once after two killed runs", async () => {
  await embedded.apply(circuit());
  writeFileSync(conf(), "by hand");
  await embedded.killAfter(circuit(), /web__conf/);
  await embedded.plan(circuit());
  await embedded.killAfter(circuit(), /web__conf/);
  expect(runs()).toBe(1);
  await embedded.apply(circuit());
  expect(runs()).toBe(2);
  await expectEmptyPlan(circuit());
});

test("keeps the dependent command pending across a refresh-only run", async () => {
  await embedded.apply(circuit());
  writeFileSync(conf(), "by hand");
  await embedded.killAfter(circuit(), /web__conf/);
  // The refresh stores the object again, which must not clear the pending change.
  await embedded.apply(circuit(), { mode: "refresh-only" });
  await embedded.apply(circuit());
  expect(runs()).toBe(2);
});

test("clears the journal when the interrupted step is removed", async () => {
  await embedded.apply(circuit());
  writeFileSync(conf(), "by hand");
  await embedded.killAfter(circuit(), /web__conf/);
  await embedded.apply("");
  expect(existsSync(journalPath(embedded.statePath))).toBe(false);
  await embedded.apply(circuit());
  await expectEmptyPlan(circuit());
});

describe("an object whose ID was changed by a killed update", () => {
  const line = (text: string) => `step "port" {\nline {\npath = "${conf()}"\nline = "${text}"\n}\n}`;
  beforeEach(async () => {
    writeFileSync(conf(), "theirs\n");
    await embedded.apply(line("80"));
    await embedded.killAfter(line("81"), /web__port/);
    expect(readFileSync(conf(), "utf8")).toBe("theirs\n81\n");
  });

  test.each<[string, () => unknown]>([
    ["immediately", () => undefined],
    ["after an apply", () => embedded.apply(line("81"))],
    ["after a refresh", () => embedded.apply(line("81"), { mode: "refresh-only" })],
    ["if the edit never reached the host", () => writeFileSync(conf(), "theirs\n80\n")],
  ])("is destroyed %s", async (_, between) => {
    await between();
    const { plan, failed } = await embedded.apply(line("81"), { mode: "destroy" });
    expect([plan.changes.length, failed, readFileSync(conf(), "utf8")]).toEqual([1, [], "theirs\n"]);
    expect(existsSync(journalPath(embedded.statePath))).toBe(false);
  });
});

test("removes a created parent after a killed update has changed the object's ID", async () => {
  const line = (text: string) =>
    `step "port" {\nline {\npath = "${conf()}/ports"\nline = "${text}"\ncreate = true\n}\n}`;
  await embedded.apply(line("80"));
  await embedded.killAfter(line("81"), /web__port/);
  expect(readFileSync(`${conf()}/ports`, "utf8")).toBe("81\n");
  await embedded.apply(line("81"), { mode: "destroy" });
  expect(existsSync(conf())).toBe(false);
});

test.each([
  ["adds", [1, 2, 3]],
  ["swaps in", [2]],
])("revokes the SSH key that a killed update %s if the configuration is reverted", async (_, attempted) => {
  const keys = (numbers: readonly number[]) =>
    `step "keys" {\nauthorized_key {\nuser = "${userInfo().username}"\npath = "${conf()}"\nkey = "${numbers.map(publicKey).join("\\n")}"\n}\n}`;
  writeFileSync(conf(), `${publicKey(3)}\n`);
  await embedded.apply(keys([1]));
  await embedded.killAfter(keys(attempted), /web__keys/);
  expect(readFileSync(conf(), "utf8")).toContain(publicKey(2));
  expect((await embedded.apply(keys([1]))).failed).toEqual([]);
  expect(readFileSync(conf(), "utf8")).toBe(`${publicKey(3)}\n${publicKey(1)}\n`);
});
