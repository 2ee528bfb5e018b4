/**
 * @module Lifecycle tests for several ready-made circuits that share one host. Each circuit is called with the example
 * in its README.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { findEngines, withTitles } from "../../engines/engine.ts";
import type { ReservedHosts } from "../../support/lab/for-tests.ts";
import { createLabProject, type LabProject, repositoryRoot } from "./lab-project.ts";
import { upgradePackages } from "./package-upgrade.ts";

/** Maps shell scripts to their expected output on the host (stdout and stderr combined). */
export type HostChecks = Readonly<Record<string, string | RegExp>>;

/** Maps substrings of the module call in a README to their replacements. */
export type CallEdits = Readonly<Record<string, string>>;

/**
 * The changes and expected results for each phase of one circuit's lifecycle test. `drift`, `upgrade` and `upgraded` are
 * only for circuits that cannot check them on a container, in their own `tests` folder.
 */
export interface CircuitScenario {
  /** The Debian source packages of the software that the circuit configures. */
  readonly packages: readonly string[];
  readonly works: HostChecks;
  /** A script that causes drift, so that the checks in `works` fail. */
  readonly drift?: string;
  readonly upgrade?: CallEdits;
  readonly upgraded?: HostChecks;
  /** Whether the circuit keeps its settings by default. `removed` then describes `on_remove = "delete"`. */
  readonly keepsSettings?: boolean;
  readonly removed: HostChecks;
}

export const secrets = {
  backup_password: "HUSH backup's",
  database_password: "HUSH-database",
  odd_password: 'HUSH "a+b" \\@/%',
  redis_password: "HUSH-redis-0123456789",
};

function readModuleCall(name: string, edits: CallEdits = {}): string {
  const page = readFileSync(join(repositoryRoot, "circuits", name, "README.md"), "utf8");
  return Object.entries(edits).reduce(
    (call, [from, to]) => {
      expect(call).toContain(from);
      return call.replace(from, () => to);
    },
    /^```hcl\n(.*?)^```/ms.exec(page)![1]!,
  );
}

const configuration = (address: string, calls: string): string => `
${Object.keys(secrets)
  .map((name) => `variable "${name}" { ephemeral = true }`)
  .join("\n")}
circuit "web" {
  hosts = { web1 = { address = "${address}", user = "deploy", become = true, groups = ["web"] } }
${calls}
}
`;

/**
 * Registers the hooks that create and delete a test directory, and returns helpers that configure and check the
 * circuits.
 * @param stories the scenario for each circuit name, in call order
 * @param forLab rewrites parts of the module calls that cannot work in the lab
 */
export function setUpCircuitScenarios(
  lab: ReservedHosts<1>,
  stories: Readonly<Record<string, CircuitScenario>>,
  forLab = (calls: string) => calls,
) {
  let place: LabProject;
  beforeAll(() => {
    place = createLabProject(mkdtempSync(join(tmpdir(), "conn3x-circuits-")), lab.lab, secrets);
  });
  afterAll(() => rmSync(place.directory, { recursive: true, force: true }));

  async function check(checks: HostChecks): Promise<void> {
    for (const [script, expected] of Object.entries(checks)) {
      const output = async () => (await lab.hosts[0].exec(`exec 2>&1; cd /; ${script}`)).stdout.trim();
      // A daemon may finish reloading after the reload command has returned.
      await expect
        .poll(output, { message: script, timeout: 60_000, interval: 1000 })
        .toEqual(typeof expected === "string" ? expected : expect.stringMatching(expected));
    }
  }
  return {
    stories,
    check,
    place: () => place,
    host: () => lab.hosts[0],
    /** Writes a configuration that calls the named circuits. `edits` is keyed by circuit name. */
    configure(edits: Readonly<Record<string, CallEdits>> = {}, names = Object.keys(stories)): LabProject {
      const calls = names.map((name) => readModuleCall(name, edits[name])).join("\n");
      place.write("main.circuit.hcl", configuration(lab.hosts[0].address, forLab(calls)));
      return place;
    },
    async checkAll(phase: "works" | "upgraded" | "removed"): Promise<void> {
      for (const scenario of Object.values(stories)) await check(scenario[phase] ?? scenario.works);
    },
  };
}

type ScenarioFixture = ReturnType<typeof setUpCircuitScenarios>;

/** Registers the tests for the first apply and for drift repair. They leave the host configured as in the READMEs. */
export function defineApplyAndRepairTests({
  stories,
  configure,
  checkAll,
  place,
  host,
}: ScenarioFixture): void {
  const names = Object.keys(stories);
  const packages = Object.values(stories).flatMap((scenario) => scenario.packages);

  test("sets up all circuits in one apply without warnings, and neither prints nor stores secrets", async () => {
    const output = await configure().apply();
    expect(output + place().read("terraform.tfstate")).not.toContain("HUSH");
    expect(output.match(/Warning:.{0,1200}/s)?.[0]).toBeUndefined();
    await checkAll("works");
    await place().expectSettled();
  });

  const drifting = names.filter((name) => stories[name]!.drift !== undefined);
  if (drifting.length > 0)
    test("detects and repairs drift in each circuit", async () => {
      for (const name of drifting) await host().must(stories[name]!.drift!);
      const output = await place().apply();
      for (const name of drifting) expect(output).toContain(`${name} / `);
      await checkAll("works");
    });

  test("keeps working and plans no changes after a package upgrade", async () => {
    await upgradePackages(host(), packages);
    await checkAll("works");
    await place().expectSettled();
  });

  test.each(names)("the README transcript of %s matches the real output", (name) =>
    place().follow(`circuits/${name}`),
  );

  test.each(withTitles(findEngines()))("%s plans no changes", async (_, { program }) => {
    await place().expectSettled(`-engine=${program}`);
  });
}

export function defineUpgradeAndRemovalTests({ stories, configure, checkAll, place }: ScenarioFixture): void {
  if (Object.values(stories).some(({ upgrade }) => upgrade !== undefined))
    test("changed variables take effect", async () => {
      const edits = Object.entries(stories).map(([name, { upgrade }]) => [name, upgrade]);
      await configure(Object.fromEntries(edits)).apply();
      await checkAll("upgraded");
      await place().expectSettled();
    });

  test("removing the circuits has the effect that their READMEs describe", async () => {
    const hardening = Object.entries(stories).filter(([, { keepsSettings }]) => keepsSettings);
    const edits = Object.entries(stories).map(([name, { upgrade, keepsSettings }]) => [
      name,
      { ...upgrade, ...(keepsSettings && { source: 'on_remove = "delete"\nsource' }) },
    ]);
    if (hardening.length > 0) await configure(Object.fromEntries(edits)).apply();
    await configure({}, []).apply();
    await checkAll("removed");
  });
}
