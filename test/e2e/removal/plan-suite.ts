/**
 * @module Tests that every plan which drops a database reports the data loss: for each cause, in each format, and under plain
 * OpenTofu and Terraform.
 */
import { dirname } from "node:path";
import { describe, expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { openWorkspace } from "../../engines/workspace.ts";
import type { labHosts } from "../../support/lab/for-tests.ts";
import { providerFile } from "../conn3x.ts";
import {
  alternativeSteps,
  oneLine,
  type RemovalCase,
  respell,
  setUpRemovalTest,
  step,
} from "./removal-fixture.ts";

const dataLoss = "all data in the database is deleted";

/**
 * Registers the tests that check for data loss warnings in plans.
 * @param row a database whose `settings` begin with its name
 */
export function defineDataLossPlanTests(lab: ReturnType<typeof labHosts>, row: RemovalCase): void {
  const causes = {
    removal: "",
    when: step("first", row, "when = false"),
    absent: step("first", { ...row, settings: `${row.settings}\nstate = "absent"` }),
    replacement: step("first", { ...row, settings: row.settings.replace('"', '"other_') }),
  };

  describe("plans that drop a database", { timeout: 300_000 }, () => {
    const host = () => lab.hosts[0]!;

    test("report the data loss for every cause and in every format", async () => {
      const { apply, configure, run } = setUpRemovalTest(lab);
      await apply(step("first", row));
      expect(
        await run(`plan -replace=conn3x_${row.kind}.test__first_${row.kind}["${host().name}"]`),
      ).toContain(dataLoss);
      for (const [cause, steps] of Object.entries(causes)) {
        configure(steps);
        expect(await run("plan"), cause).toContain(dataLoss);
      }
      configure(causes.when);
      for (const format of ["-format=resources", "-format=markdown", "-format=html", "-json"])
        expect(await run(`plan ${format}`), format).toContain(dataLoss);
      expect(await run("destroy -auto-approve")).toContain(dataLoss);
    });

    for (const engine of findEngines()) {
      const openPlain = async () => {
        const { directory, configure, run, apply } = setUpRemovalTest(lab);
        await apply(alternativeSteps([row], "first"));
        const provider = { directory: dirname(providerFile) };
        const workspace = openWorkspace({ engine, directory, files: {}, provider });
        return async (steps: string, commandLine: string, expected = 0): Promise<string> => {
          configure(steps);
          await run("compile");
          const { status, stdout, stderr } = await workspace.run([...commandLine.split(" "), "-no-color"]);
          expect(status, stdout + stderr).toBe(expected);
          return oneLine(stdout + stderr);
        };
      };

      test(`plain ${engine.name} never drops a database that another step declares`, async () => {
        const plain = await openPlain();
        await host().must(row.fill);
        expect(await plain(alternativeSteps([row], "second"), "apply -auto-approve", 1)).toContain(
          "Cannot delete an object that is still declared",
        );
        await host().must(row.hasData);
        // Unlike the update above, a destroy can keep the database for the other step.
        expect(await plain(step("renamed", respell(row)), "apply -auto-approve")).not.toContain(dataLoss);
        await host().must(row.hasData);
        expect(await plain(causes.when, "apply -auto-approve")).toMatch(
          new RegExp(`Warning: Data will be deleted.*${dataLoss}`),
        );
        await host().must(`! { ${row.hasData}; }`);
      });

      test(`plain ${engine.name} warns of the data loss for every cause`, async () => {
        const plain = await openPlain();
        await host().must(row.fill);
        // The previous test covers `when`.
        for (const cause of ["removal", "absent", "replacement"] as const)
          expect(await plain(causes[cause], "plan"), cause).toContain(dataLoss);
        // Follow the advice in the error about an object that is still declared.
        await plain(step("first", row).replace('"delete"', '"keep"'), "apply -auto-approve");
        expect(await plain(alternativeSteps([row], "second"), "apply -auto-approve")).not.toContain(dataLoss);
        await host().must(row.hasData);
        expect(await plain(alternativeSteps([row], "second"), "destroy -auto-approve")).toContain(dataLoss);
      });
    }
  });
}
