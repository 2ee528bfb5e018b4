/**
 * @module Tests that no engine deletes an object that a step still declares, that plans report data loss, and that an
 * apply does not create an object that it planned to adopt. Each test file runs the suite for the kinds whose software
 * is installed on its host.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import type { labHosts } from "../../support/lab/for-tests.ts";
import { bundledProgram } from "../bundled.ts";
import { alternativeSteps, type RemovalCase, respell, setUpRemovalTest, step } from "./removal-fixture.ts";

/**
 * Registers the removal tests for the given objects.
 * @param externalEngine whether the test with `-engine` runs by default or only with the tag `exhaustive`
 */
export function defineRemovalTests(
  lab: ReturnType<typeof labHosts>,
  rows: readonly RemovalCase[],
  externalEngine: "default" | "exhaustive" = "exhaustive",
): void {
  describe(`removal of ${rows.map(({ kind }) => kind).join(", ")}`, () => {
    const program = bundledProgram();
    const host = () => lab.hosts[0]!;
    const onHost = (script: (row: RemovalCase) => string) =>
      host().must(rows.map((row) => `{ ${script(row)}\n} || { echo ${row.kind} >&2; exit 1; }`).join("\n"));
    const steps = (name: string, edit = (row: RemovalCase) => row) =>
      rows.map((row) => step(name, edit(row))).join("");

    async function moveBetweenSteps(flags: readonly string[]): Promise<void> {
      const { apply, configure, directory, run } = setUpRemovalTest(lab, program, flags);
      await apply(alternativeSteps(rows, "first"));
      await onHost(({ fill }) => fill);
      const moves: readonly (readonly [steps: string, circuit?: string])[] = [
        [alternativeSteps(rows, "second")],
        [alternativeSteps(rows, "first")],
        [steps("renamed", respell), "other"],
      ];
      for (const move of moves) {
        expect(await apply(...move)).not.toContain("all data in");
        await onHost(({ hasData }) => hasData);
      }

      // A disabled step declares nothing, so the objects are deleted now.
      configure(alternativeSteps(rows, "neither"));
      // The renamed step is gone, and the state does not store the password that its deletion needs.
      for (const { kind, respelled = "" } of rows) {
        const [password] = /login_password = ".*"/.exec(respelled) ?? [];
        if (password === undefined) continue;
        const provider = `provider "conn3x" {\ncredentials = { "other/renamed_${kind}" = { ${password} } }\n}\n`;
        writeFileSync(join(directory, "credentials.tf"), provider);
      }
      const removal = await run("apply -auto-approve");
      for (const { location } of rows)
        if (location !== undefined) expect(removal).toContain(`all data in ${location} is deleted`);
      await onHost(({ hasData }) => `! { ${hasData}; }`);
    }

    async function adoptMissing(flags: readonly string[], row: RemovalCase): Promise<void> {
      await setUpRemovalTest(lab, program).apply(step("made", row));
      const { configure, run } = setUpRemovalTest(lab, program, flags);
      configure(step("adopting", row));
      await run("plan -out=saved");
      await host().must(row.remove);
      expect(await run("apply saved", 1)).toContain("Missing object to adopt");
      await host().must(`! { ${row.remove}; }`);
    }

    const variants = [
      { name: "the embedded engine", flags: [], tags: [] },
      ...findEngines().map(({ name, program: path }, i) => ({
        name: `-engine=${name}`,
        flags: [`-engine=${path}`],
        tags: externalEngine === "default" && i === 0 ? [] : ["exhaustive"],
      })),
    ];
    for (const { name, flags, tags } of variants) {
      test(`${name} keeps the data of an object that moves between steps`, { tags, timeout: 300_000 }, () =>
        moveBetweenSteps(flags),
      );
      for (const [i, row] of rows.entries()) {
        const options = {
          tags: i === 0 && externalEngine === "default" ? tags : ["exhaustive"],
          timeout: 120_000,
        };
        test(`${name} does not create a missing ${row.kind} that a saved plan adopts`, options, () =>
          adoptMissing(flags, row),
        );
      }
    }
  });
}
