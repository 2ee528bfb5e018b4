/**
 * @module Tests that no engine deletes an object that a step still declares, and that plans report data loss. Each test
 * file runs the suite for the kinds whose software is installed on its host.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import type { labHosts } from "../../support/lab/for-tests.ts";
import { alternativeSteps, type RemovalCase, respell, setUpRemovalTest, step } from "./removal-fixture.ts";

/**
 * Registers the test that moves the given objects between steps.
 * @param flags the options of each command, such as `-engine=tofu`
 */
export function defineRemovalTests(
  lab: ReturnType<typeof labHosts>,
  rows: readonly RemovalCase[],
  flags: readonly string[] = [],
): void {
  describe(`removal of ${rows.map(({ kind }) => kind).join(", ")}`, () => {
    const host = () => lab.hosts[0]!;
    const onHost = (script: (row: RemovalCase) => string) =>
      host().must(rows.map((row) => `{ ${script(row)}\n} || { echo ${row.kind} >&2; exit 1; }`).join("\n"));
    const steps = (name: string, edit = (row: RemovalCase) => row) =>
      rows.map((row) => step(name, edit(row))).join("");

    test("keeps the data of an object that moves between steps", { timeout: 300_000 }, async () => {
      const { apply, configure, directory, run } = setUpRemovalTest(lab, flags);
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
    });
  });
}
