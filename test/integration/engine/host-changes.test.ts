/**
 * Tests adding, removing and renaming hosts, for every way of writing `hosts` and every location of the login secret.
 * Each edit must apply and leave an empty plan. The login may fail only if a host's secret was removed with the host,
 * and the suggested command must then work.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { compileFiles } from "../../../src/compiler/testing/compile-files.ts";
import { SourceFile } from "../../../src/diagnostics/source.ts";
import { type RunAwaitingApply, startRun } from "../../../src/engine/embedded/run.ts";
import type { RunOptions } from "../../../src/engine/run-options.ts";
import { type MemoryHosts, memoryHosts, memoryKinds } from "../../../src/engine/testing/memory-hosts.ts";
import { addKind, removeKind } from "../../../src/resources/index.ts";
import {
  type Change,
  changes,
  forms,
  generateFiles,
  type HostScenario,
  type HostsForm,
  isPossible,
  listHostsWithoutSecret,
  type ScenarioEnvironment,
  type SecretLocation,
  secrets,
} from "./host-changes.ts";

// Only a registered kind has claims, which keep the objects of a renamed host.
beforeEach(() => {
  addKind(memoryKinds.get("conn3x_thing")!);
  return () => removeKind("conn3x_thing");
});

const stage: ScenarioEnvironment = {
  password: "S3CRET",
  kind: (step) => `thing {\n      name    = "${step}"\n      content = "x"\n    }`,
  ssh: 'user = "one"',
  usesConn3xResource: true,
  resource: (name, value) => ({
    text: `resource "conn3x_thing" "${name}" {\n  name = "${name}"\n  content = "${value}"\n  ssh = {\n    address = "own"\n  }\n}\n`,
    value: value === "any" ? `conn3x_thing.${name}.revision` : `conn3x_thing.${name}.content`,
  }),
};

let folder: string;
let fleet: MemoryHosts;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "conn3x-host-changes-"));
  return () => rmSync(folder, { recursive: true });
});

function start(edited: HostScenario, more: Partial<RunOptions> = {}): Promise<RunAwaitingApply> {
  const { "main.circuit.hcl": main, ...modules } = generateFiles(edited, stage);
  const compile = (name: string, text: string, more = {}) =>
    compileFiles([new SourceFile(name, text)], { directory: ".", kinds: memoryKinds, ...more });
  const called = Object.entries(modules).map(
    ([path, text]) => [`./${path.split("/")[0]}`, compile(path, text, { isModule: true })] as const,
  );
  return startRun({
    configuration: compile("main.circuit.hcl", main!, { modules: new Map(called) }),
    provider: fleet.provider(),
    variables: [],
    statePath: join(folder, "terraform.tfstate"),
    mode: "normal",
    refresh: true,
    lockTimeout: 0,
    events: () => undefined,
    parallelism: 4,
    ...more,
  });
}

/** Applies a scenario and returns its diagnostics. */
async function apply(edited: HostScenario, more: Partial<RunOptions> = {}): Promise<readonly string[]> {
  const run = await start(edited, more);
  const outcome = run.plan === undefined ? undefined : await run.apply();
  await run.close();
  return [...run.diagnostics, ...(outcome?.diagnostics ?? [])].map(
    ({ severity, summary, detail }) => `${severity} ${summary}: ${detail}`,
  );
}

/** Returns the names of the objects on each host of the circuit. */
const things = () =>
  Object.fromEntries(
    [...fleet.hosts].flatMap(([address, one]) =>
      address === "own" ? [] : [[address, [...one.things.keys()].sort()]],
    ),
  );

const expectedThings = ({ hosts = {}, steps }: HostScenario) =>
  Object.fromEntries(
    ["a1", "a2", "a3"].map((one) => [one, Object.values(hosts).includes(one) ? [...steps] : []]),
  );

/** Checks whether an address belongs to the circuit, as opposed to a standalone resource that supplies host values. */
const belongsToCircuit = (address: string): boolean => address.includes(".c__");

const cells = (Object.keys(forms) as HostsForm[]).flatMap((form) =>
  (Object.keys(secrets) as SecretLocation[])
    .filter((secret) => isPossible({ form, secret }, stage))
    .map((secret) => [form, secret] as const),
);

/** Returns the edits of a cell: the removal of a host, which can lose its login, and two of the others in rotation. */
function selectChanges(form: HostsForm, secret: SecretLocation): readonly Change[] {
  const others = (Object.keys(changes) as Change[]).filter((change) => change !== "a host is removed");
  const position = cells.filter((cell) => cell[1] === secret).findIndex((cell) => cell[0] === form);
  const first = 2 * (position + Object.keys(secrets).indexOf(secret));
  return ["a host is removed", ...[first, first + 1].map((i) => others[i % others.length]!)];
}

test("every edit meets every location of the secret", () => {
  const pairs = cells.flatMap(([form, secret]) =>
    selectChanges(form, secret).map((change) => secret + change),
  );
  expect(new Set(pairs).size).toBe(Object.keys(secrets).length * Object.keys(changes).length);
});

describe.each(cells)("hosts written as %s, secret location %s", (form, secret) => {
  test.each(selectChanges(form, secret))("%s", async (change) => {
    fleet = memoryHosts(["a1", "a2", "a3", "own"]);
    if (secret !== "none")
      for (const address of ["a1", "a2", "a3"]) fleet.hosts.get(address)!.password = stage.password;
    const before: HostScenario = { hosts: { h1: "a1", h2: "a2" }, form, secret, steps: ["s1", "s2"] };
    expect(await apply(before)).toEqual([]);
    expect(things()).toEqual(expectedThings(before));

    const after = changes[change](before, stage);
    const refused = listHostsWithoutSecret(before, after, change);
    const diagnostics = await apply(after);
    if (refused.length > 0) {
      for (const host of refused) {
        const advice = `run "conn3x destroy -circuit=c -limit=${host}`;
        expect(
          diagnostics.filter((text) => text.includes(advice)).length,
          diagnostics.join("\n"),
        ).toBeGreaterThan(0);
        expect(await apply(before, { mode: "destroy", circuit: ["c"], limit: [host] })).toEqual([]);
      }
      expect(await apply(after)).toEqual([]);
    } else if (change === "all hosts are removed")
      expect(diagnostics.filter((text) => !text.includes('Circuit "c" no longer has any hosts'))).toEqual([]);
    else if (change !== "a host is renamed") expect(diagnostics).toEqual([]);
    else expect(diagnostics.filter((text) => text.startsWith("error"))).toEqual([]);
    expect(things()).toEqual(expectedThings(after));

    const again = await start(after);
    const pending = again.plan!.changes.filter(
      ({ address, decision }) => decision.action !== "none" && belongsToCircuit(address),
    );
    await again.close();
    expect(pending.map(({ address }) => address)).toEqual([]);
  });
});
