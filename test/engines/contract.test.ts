/**
 * Tests the lifecycle of every kind with real engines, which validate all provider responses. A kind only needs a row
 * in the contract table to be covered. The host runs in this process. Engines that are not installed are skipped.
 */

import { spawnSync } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { bundleProvider } from "../../provider/testing/bundle.ts";
import { type DemoHost, startDemoHost } from "../../src/host/demo/demo-host.ts";
import type { LifecycleCase } from "../../src/sdk/testing/lifecycle-case.ts";
import type { Json } from "../../src/values/json/json-tree.ts";
import type { PlainObject } from "../../src/values/plain-data.ts";
import { demoUnits } from "../contract/demo-units.ts";
import { lifecycleCases } from "../contract/kinds.ts";
import { type Engine, findEngines, withTitles } from "../engines/engine.ts";
import { findPlannedAction, type PlanJson } from "../engines/json.ts";
import { jsonConfiguration } from "../engines/json-syntax.ts";
import { openWorkspace, type Workspace } from "../engines/workspace.ts";

// An engine starts several processes for each of its commands.
vi.setConfig({ testTimeout: 180_000 });

const engines = findEngines();
let provider: { directory: string };
let host: DemoHost;
let workspace: Workspace | undefined;

beforeAll(async () => {
  provider = await bundleProvider("provider/main.ts");
});
afterAll(() => rmSync(provider.directory, { recursive: true, force: true }));
beforeEach(async () => {
  host = await startDemoHost({ units: demoUnits });
});
afterEach(async () => {
  workspace?.remove();
  await host.close();
});

interface Instance<R extends LifecycleCase = LifecycleCase> {
  readonly row: R;
  readonly name: string;
  readonly address: string;
  readonly root: string;
}

/** Creates one instance per row, each with its own directory. */
const createInstances = <R extends LifecycleCase>(rows: readonly R[]): readonly Instance<R>[] =>
  rows.map((row, i) => {
    const name = `row${i}`;
    const root = mkdtempSync(join(host.root, "case-"));
    // A plan does not show the content of files below a private directory.
    chmodSync(root, 0o710);
    return { row, name, address: `${row.type}.${name}`, root };
  });
/** A test case that covers the full lifecycle: edits, drift, external deletion and removal. */
type ContractCase = LifecycleCase & Required<Pick<LifecycleCase, "edited" | "drift" | "proof" | "vanish">>;
const isBasic = (row: LifecycleCase): row is ContractCase =>
  /^conn3x_(file|directory|link|line)$/.test(row.type) && row.title === undefined;
const contractCases = lifecycleCases.filter(isBasic);

const instances = (): readonly Instance<ContractCase>[] => createInstances(contractCases);

/** Runs a script with POSIX sh on the host, which is this machine, and returns the exit status. */
const shell = (script: string): number => spawnSync("/bin/sh", ["-c", script]).status ?? 128;

type SettingsVariant = "settings" | "edited" | "another";

/**
 * Returns a JSON configuration for the instances.
 *
 * @param later whether the settings come from another resource, which makes them unknown during the plan
 */
function configuration(
  all: readonly Instance[],
  which: SettingsVariant,
  later = false,
  more: PlainObject = {},
): string {
  const ssh = {
    address: host.address,
    port: host.port,
    user: host.user,
    private_key_file: join(host.root, "login-key"),
    host_key: host.hostKey,
    agent: false,
  };
  return jsonConfiguration(
    all.map(({ row, name, root }) => ({
      type: row.type,
      name,
      settings: { ...(row[which] ?? row.edited ?? row.settings)(root), ssh, ...more },
      ...(later ? { later: Object.keys(row.settings(root)) } : {}),
    })),
  );
}

function open(engine: Engine, all: readonly Instance[]): Workspace {
  writeFileSync(join(host.root, "login-key"), host.privateKey, { mode: 0o600 });
  const text = configuration(all, "settings", true);
  workspace = openWorkspace({ engine, files: { "main.tf.json": text }, provider });
  return workspace;
}

const actions = (all: readonly Instance[], plan: PlanJson | undefined) =>
  Object.fromEntries(all.map(({ address }) => [address, findPlannedAction(plan, address)]));
const each = (all: readonly Instance[], action: string) =>
  Object.fromEntries(all.map(({ address }) => [address, action]));
const proofs = (all: readonly Instance<ContractCase>[]) =>
  all.map(({ row, root }) => shell(row.proof(root)) === 0);

/** Returns the top-level attributes of an instance that have drifted. */
function listDriftedAttributes(plan: PlanJson | undefined, address: string): readonly string[] {
  const change = plan?.resource_drift?.find((drifted) => drifted.address === address)?.change;
  const [before, after] = [attributes(change?.before), attributes(change?.after)];
  return Object.keys(after).filter((name) => JSON.stringify(before[name]) !== JSON.stringify(after[name]));
}

const attributes = (value: Json<number> | undefined): Readonly<Record<string, Json<number>>> =>
  Object.fromEntries(typeof value === "object" && value !== null ? Object.entries(value) : []);

describe.each(withTitles(engines))("%s", (_, engine) => {
  const apply = async (): Promise<void> => {
    const { status, stdout, stderr } = await workspace!.apply();
    expect(status, stdout + stderr).toBe(0);
  };
  const nothingToDo = async (): Promise<void> => {
    const { status, stdout, stderr } = await workspace!.run(["plan", "-detailed-exitcode", "-no-color"]);
    expect(status, stdout + stderr).toBe(0);
  };

  it("creates, reverts drift, updates, recreates deleted objects and destroys", async () => {
    const all = instances();
    expect(all.length).toBeGreaterThan(1);
    const { plan, write, destroy } = open(engine, all);
    await apply();
    expect(proofs(all)).toEqual(all.map(() => true));
    await nothingToDo();

    for (const { row, root } of all) expect(shell(row.drift.script(root))).toBe(0);
    const drifted = await plan();
    expect(actions(all, drifted.plan)).toEqual(each(all, "update"));
    for (const { row, address } of all) {
      expect([...listDriftedAttributes(drifted.plan, address)].sort(), address).toEqual(
        [...row.drift.paths].sort(),
      );
    }
    await apply();
    expect(proofs(all)).toEqual(all.map(() => true));

    write("main.tf.json", configuration(all, "edited"));
    await apply();
    expect(proofs(all)).toEqual(all.map(() => false));
    await nothingToDo();
    write("main.tf.json", configuration(all, "settings"));
    await apply();

    for (const { row, root } of all) expect(shell(row.vanish(root))).toBe(0);
    await apply();
    expect(proofs(all)).toEqual(all.map(() => true));

    const destroyed = await destroy();
    expect(destroyed.status, destroyed.stderr).toBe(0);
    expect(proofs(all)).toEqual(all.map(() => false));
  });

  it("keeps edits and deletions under a hold, and repairs them when it ends", async () => {
    const [edited, deleted] = [
      instances(),
      instances().map((one) => ({ ...one, name: `${one.name}_deleted` })),
    ];
    const all = [...edited, ...deleted];
    const { run, write } = open(engine, all);
    await apply();
    // A refresh cannot see a hold that has not been applied, which only matters for a deletion.
    for (const { row, root } of edited) expect(shell(row.drift.script(root))).toBe(0);
    write("main.tf.json", configuration(all, "settings", false, { drift: { mode: "warn" } }));
    await apply();
    for (const { row, root } of deleted) expect(shell(row.vanish(root))).toBe(0);
    await apply();
    expect(proofs(all)).toEqual(all.map(() => false));
    const { status, stdout } = await run(["plan", "-detailed-exitcode", "-json"]);
    expect(status, stdout).toBe(0);
    for (const { name } of all) expect(stdout).toMatch(new RegExp(`"warning".*"address":"\\w+\\.${name}"`));
    write("main.tf.json", configuration(all, "settings"));
    await apply();
    expect(proofs(all)).toEqual(all.map(() => true));
    await nothingToDo();
  });
});

describe.each(withTitles(engines))("%s", (_, engine) => {
  it("creates, updates, replaces and destroys the remaining kinds, with an empty plan after each apply", async () => {
    const all = createInstances(lifecycleCases.filter((row) => !isBasic(row)));
    for (const { row, root } of all) expect(shell(row.prepare?.(root) ?? "true")).toBe(0);
    const { plan, run, apply, write, destroy } = open(engine, all);
    for (const which of ["settings", "edited", "another"] as const) {
      if (which !== "settings") write("main.tf.json", configuration(all, which));
      if (which === "another") {
        const replaced = all.filter(({ row }) => row.another !== undefined);
        expect(actions(replaced, (await plan()).plan)).toEqual(each(replaced, "delete,create"));
      }
      const applied = await apply();
      expect(applied.status, applied.stdout + applied.stderr).toBe(0);
      const again = await run(["plan", "-detailed-exitcode", "-no-color"]);
      expect(again.status, again.stdout + again.stderr).toBe(0);
    }
    const destroyed = await destroy();
    expect(destroyed.status, destroyed.stderr).toBe(0);
  });
});

describe.skipIf(engines.length < 2)("two engines that share a state", () => {
  it("each engine plans no changes after the other's apply, and can destroy its resources", async () => {
    const all = instances();
    const [first, second] = engines;
    const made = open(first!, all);
    expect((await made.apply()).status).toBe(0);
    const { directory } = made;
    const other = openWorkspace({ engine: second!, directory, files: {}, provider });
    const planned = await other.plan();
    expect(planned.status, planned.stdout + planned.stderr).toBe(0);
    expect((await other.apply()).status).toBe(0);
    expect((await made.plan()).status).toBe(0);
    expect((await other.destroy()).status).toBe(0);
    expect(proofs(all)).toEqual(all.map(() => false));
  });
});
