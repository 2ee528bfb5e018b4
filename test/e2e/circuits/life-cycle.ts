/**
 * @module Takes several ready-made circuits on one host through their life together, each called as its page shows.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { findEngines, titled } from "../../engines/engine.ts";
import type { HostsOfFile } from "../../support/lab/for-tests.ts";
import { upgradePackages } from "./package-upgrade.ts";
import { repository, type Workplace, workplace } from "./workplace.ts";

/** Scripts for the host, each with what it prints on both streams. */
export type Checks = Readonly<Record<string, string | RegExp>>;

/** Passages of the page's call, each with what replaces it. */
export type Edits = Readonly<Record<string, string>>;

export interface Story {
  /** The source packages of what it configures. */
  readonly packages: readonly string[];
  readonly works: Checks;
  /** A script after which `works` does not hold. */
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
 * @param stories by circuit, in the order of the calls
 * @param forLab replaces in the calls what the lab does not have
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
      // A daemon takes a reload on after the command has returned.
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
    /** @param edits by circuit */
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

/** These tests leave the host as the pages configure it. */
export function applyAndRepair({ stories, configure, checkAll, place, host }: Stage): void {
  const names = Object.keys(stories);
  const packages = Object.values(stories).flatMap((story) => story.packages);

  test("one apply sets them up without a warning, and no secret is shown or stored", async () => {
    const output = await configure().apply();
    expect(output + place().read("terraform.tfstate")).not.toContain("HUSH");
    expect(output).not.toContain("Warning:");
    await checkAll("works");
    await place().expectSettled();
  });

  test("the drift of each is seen and repaired", async () => {
    for (const { drift } of Object.values(stories)) await host().must(drift);
    const output = await place().apply();
    for (const name of names) expect(output).toContain(`${name} / `);
    await checkAll("works");
  });

  test("an upgrade of their packages leaves them working, with nothing to do", exhaustive, async () => {
    await upgradePackages(host(), packages, "confold");
    await checkAll("works");
    await place().expectSettled();
  });

  test("an upgrade that overwrites their configuration files is repaired", exhaustive, async () => {
    await upgradePackages(host(), packages, "confnew");
    expect(await place().apply()).toContain("will be reverted");
    await checkAll("works");
    await place().expectSettled();
  });

  test.each(names)("the transcript of %s", exhaustive, (name) => place().follow(`circuits/${name}`));

  test.each(titled(findEngines()))("%s finds nothing to do", exhaustive, async (_, { program }) => {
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

  test("removing them does what their pages say", async () => {
    await configure({}, []).apply();
    await checkAll("removed");
  });
}
