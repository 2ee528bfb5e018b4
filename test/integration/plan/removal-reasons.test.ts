import { existsSync, rmSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { createLocalCircuit } from "./local-circuit.ts";
import { checkRemovalReasons } from "./removal-reasons.ts";
import { step } from "./step-text.ts";

test("a plan reports why each object is removed", { timeout: 300_000 }, () => checkRemovalReasons());

test("reports a directory as removed if it was emptied after the plan", async () => {
  let isApplying = false;
  const circuit = createLocalCircuit(["h1"], (provider) => ({
    ...provider,
    applyResource: (request) => {
      if (isApplying) rmSync(circuit.path("data/foreign"), { force: true });
      return provider.applyResource(request);
    },
  }));
  const other = step("other", "file", ['path = "ROOT/other"', 'content = ""']);
  await circuit.apply(other + step("data", "directory", ['path = "ROOT/data"']));
  writeFileSync(circuit.path("data/foreign"), "");
  expect(await circuit.shown(other)).toContain("left on the host");
  isApplying = true;
  const { text } = await circuit.apply(other);
  expect(existsSync(circuit.path("data"))).toBe(false);
  expect(text).toContain("1 removed");
});
