/**
 * @module Runs the container tests of ready-made circuits with `conn3x test`. `test/integration/cli/circuits.test.ts`
 * runs their tests on mock hosts.
 */
import { join } from "node:path";
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { ensureTestImage } from "../../support/lab/test-image.ts";
import { builtProgram } from "../../support/program.ts";

/** Defines one test for each circuit. The circuits are spread over several files, so that the slices stay short. */
export function testCircuits(...names: readonly string[]): void {
  describeLab("conn3x test", () => {
    test.each(names)("passes in the circuit %s", { timeout: 900_000 }, async (name) => {
      const { image, env } = await ensureTestImage();
      const { status, stdout, stderr } = await builtProgram.run(
        ["test", "-filter", "tests/apply.circuittest.hcl"],
        {
          cwd: join(import.meta.dirname, "../../../circuits", name),
          env: { ...env, TF_VAR_image: image },
        },
      );
      expect(status, stdout + stderr).toBe(0);
      expect(stdout).toMatch(/Success! [1-9]\d* passed/);
    });
  });
}
