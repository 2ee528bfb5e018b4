/**
 * @module Lifecycle tests for several ready-made circuits that share one host. Each circuit is called with the example
 * in its README.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { findEngines, titled } from "../../engines/engine.ts";
import type { HostsOfFile } from "../../support/lab/for-tests.ts";
import { upgradePackages } from "./package-upgrade.ts";
import { repository, type Workplace, workplace } from "./workplace.ts";

/** Maps shell scripts to their expected output on the host (stdout and stderr combined). */
export type Checks = Readonly<Record<string, string | RegExp>>;

/** Maps substrings of the module call in a README to their replacements. */
export type Edits = Readonly<Record<string, string>>;

/** The changes and expected results for each phase of one circuit's lifecycle test. */
export interface Story {
  /** The Debian source packages of the software that the circuit configures. */
  readonly packages: readonly string[];
  readonly works: Checks;
  /** A script that causes drift, so that the checks in `works` fail. */
  readonly drift: string;
  readonly upgrade: Edits;
  readonly upgraded: Checks;
  readonly removed: Checks;
}

export const secrets = {
  backup_password: "HUSH backup's",
  database_password: "HUSH-database",
  odd_password: 'HUSH "a+b" \\@/%',
  redis_password: "HUSH-redis-0123456789",
};

function callOf(name: string, edits: Edits = {}): string {
  const page = readFileSync(join(repository, "circuits", name, "README.md"), "utf8");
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
export function storyStage(
  lab: HostsOfFile<1>,
  stories: Readonly<Record<string, Story>>,
  forLab = (calls: string) => calls,
) {
  let place: Workplace;
  beforeAll(() => {
    place = workplace(mkdtempSync(join(tmpdir(), "conn3x-circuits-")), lab.lab, secrets);
  });
  afterAll(() => rmSync(place.directory, { recursive: true, force: true }));

  async function check(checks: Checks): Promise<void> {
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
    configure(edits: Readonly<Record<string, Edits>> = {}, names = Object.keys(stories)): Workplace {
      const calls = names.map((name) => callOf(name, edits[name])).join("\n");
      place.write("main.circuit.hcl", configuration(lab.hosts[0].address, forLab(calls)));
      return place;
    },
    async checkAll(phase: "works" | "upgraded" | "removed"): Promise<void> {
      for (const story of Object.values(stories)) await check(story[phase]);
    },
  };
}

type Stage = ReturnType<typeof storyStage>;

export const exhaustive = { tags: ["exhaustive"] };

/** Registers the tests for the first apply and for drift repair. They leave the host configured as in the READMEs. */
export function applyAndRepair({ stories, configure, checkAll, place, host }: Stage): void {
  const names = Object.keys(stories);
  const packages = Object.values(stories).flatMap((story) => story.packages);

  test("sets up all circuits in one apply without warnings, and neither prints nor stores secrets", async () => {
    const output = await configure().apply();
    expect(output + place().read("terraform.tfstate")).not.toContain("HUSH");
    expect(output).not.toContain("Warning:");
    await checkAll("works");
    await place().expectSettled();
  });

  test("detects and repairs drift in each circuit", async () => {
    for (const { drift } of Object.values(stories)) await host().must(drift);
    const output = await place().apply();
    for (const name of names) expect(output).toContain(`${name} / `);
    await checkAll("works");
  });

  test("keeps working and plans no changes after a package upgrade", exhaustive, async () => {
    await upgradePackages(host(), packages, "confold");
    await checkAll("works");
    await place().expectSettled();
  });

  test("restores configuration files that a package upgrade overwrote", exhaustive, async () => {
    await upgradePackages(host(), packages, "confnew");
    expect(await place().apply()).toContain("will be reverted");
    await checkAll("works");
    await place().expectSettled();
  });

  test.each(names)("the README transcript of %s matches the real output", exhaustive, (name) =>
    place().follow(`circuits/${name}`),
  );

  test.each(titled(findEngines()))("%s plans no changes", exhaustive, async (_, { program }) => {
    await place().expectSettled(`-engine=${program}`);
  });
}

export function upgradeAndRemove({ stories, configure, checkAll, place }: Stage): void {
  test("changed variables take effect", async () => {
    const edits = Object.entries(stories).map(([name, { upgrade }]) => [name, upgrade]);
    await configure(Object.fromEntries(edits)).apply();
    await checkAll("upgraded");
    await place().expectSettled();
  });

  test("removing the circuits has the effect that their READMEs describe", async () => {
    await configure({}, []).apply();
    await checkAll("removed");
  });
}
