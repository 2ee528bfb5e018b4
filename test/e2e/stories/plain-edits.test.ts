/** Applies edits of hand-written resources with plain OpenTofu and Terraform. See test/stories/README.md. */
import { cpSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { findEngines, withTitles } from "../../engines/engine.ts";
import { openWorkspace } from "../../engines/workspace.ts";
import type { Block, Machine } from "../../stories/plain/configuration.ts";
import { addInitialBlocks, makeRandomEdit, objectKey } from "../../stories/plain/edits.ts";
import { plantKey } from "../../stories/plain/objects.ts";
import { type PlannedEdit, runEdits } from "../../stories/plain/run-edits.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { testSeed } from "../../support/seed.ts";
import { conn3x, providerFile } from "../conn3x.ts";
import { labHostsPerTest } from "../engines/changing-hosts.ts";

const editCount = Number(process.env.CONN3X_TEST_EDITS ?? 5);
const editsPerRun = Math.min(editCount, 10);
const seeds = Array.from({ length: Math.ceil(editCount / editsPerRun) }, (_, index) => testSeed + index);

const createBlock = (
  name: string,
  type: Block["type"],
  machine: Machine,
  objects: readonly string[],
  options?: Partial<Block>,
): Block => ({
  name,
  type,
  usesCount: true,
  createsFirst: false,
  dependsOn: undefined,
  instances: [{ key: "only", machine, objects }],
  ...options,
});

/** The edits that have left an object behind without a warning. */
const knownFaults: readonly PlannedEdit[] = [
  async ({ configuration, foreign }) => {
    const [one, two] = configuration.machines as [Machine, Machine];
    [one.hostId, two.hostId] = ["i-one", "i-two"];
    await plantKey(one.host, "key-c");
    foreign.add(objectKey(one.host, "key-c"));
    const first = createBlock("first", "file", one, ["/etc/story-a.conf"]);
    configuration.blocks = [
      first,
      createBlock("second", "file", two, ["/etc/story-a.conf"], { dependsOn: first }),
      createBlock("own", "authorized_key", two, ["key-a"], { createsFirst: true }),
      createBlock("mixed", "authorized_key", one, ["key-b", "key-c"], { createsFirst: true }),
    ];
    return "first apply";
  },
  ({ configuration, options }) => {
    configuration.blocks[1]!.instances = [];
    options.push("-replace=conn3x_authorized_key.own[0]", "-replace=conn3x_authorized_key.mixed[0]");
    return "remove the second file, and replace the keys";
  },
];

describeLab("edits of plain resources", { timeout: 900_000 }, () => {
  const lab = labHostsPerTest(4);

  describe.each(withTitles(findEngines()))("%s", (_, engine) => {
    async function check(seed: number, edits: readonly PlannedEdit[], modules: readonly string[] = []) {
      const workspace = openWorkspace({ engine, files: {}, provider: { directory: dirname(providerFile) } });
      onTestFinished(() => workspace.remove());
      for (const name of modules) {
        const directory = join(workspace.directory, "modules", name);
        cpSync(join(import.meta.dirname, "../../../circuits", name), directory, { recursive: true });
        expect(await conn3x(directory, "compile", "-module")).toMatchObject({ status: 0 });
      }
      const outcomes = await runEdits({ lab: lab.lab, hosts: lab.hosts, workspace }, seed, edits);
      const transcript = outcomes
        .flatMap(({ edit, warnedObjects, warnings, problems }) => [
          `${edit}: ${warnedObjects} kept with a warning`,
          ...warnings.map((text) => `  warning: ${text}`),
          ...problems.map((text) => `  problem: ${text}`),
        ])
        .join("\n");
      if (process.env.CONN3X_TEST_EDITS) process.stdout.write(`seed ${seed}\n${transcript}\n`);
      const problems = outcomes.flatMap((outcome) => outcome.problems);
      expect(problems, transcript).toEqual([]);
    }

    test("deletes a file that another host also has, and the keys of a replaced instance", async () => {
      await check(testSeed, knownFaults);
      for (const host of lab.hosts) expect(await host.must("ls /var/lib")).not.toContain("conn3x-changes");
    });

    test.for(seeds)("leaves the hosts as configured after generated edits, or warns (seed %i)", (seed) =>
      check(seed, [addInitialBlocks, ...Array(editsPerRun).fill(makeRandomEdit)], ["accounts", "firewall"]),
    );
  });
});
