/** Checks that a partial run of an external engine keeps the data that an unselected step declares. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { conn3x } from "../e2e/conn3x.ts";
import { findEngines } from "./engine.ts";

const step = (name: string, meta = "") =>
  `step "${name}" {\n${meta}\ndirectory {\npath = "\${path.cwd}/data"\non_remove = "delete"\n}\n}\n`;

describe.each(findEngines())("under $name", { timeout: 240_000 }, ({ program }) => {
  test.each([
    ["is new", step("a"), step("a", "when = false") + step("b"), "apply -step=a"],
    [
      "becomes enabled",
      step("a") + step("b", "when = false"),
      step("a", "when = false") + step("b"),
      "apply -step=a",
    ],
    ["is not destroyed", step("a") + step("b"), step("a") + step("b"), "destroy -step=b"],
  ])("keeps the data of an unselected step that %s", async (_, before, after, commandLine) => {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-unselected-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    const run = async (steps: string, args: readonly string[]) => {
      const circuit = `circuit "web" {\nhosts = { h1 = "h1" }\nssh {\ntransport = "local"\n}\n${steps}}\n`;
      writeFileSync(join(directory, "main.circuit.hcl"), circuit);
      const { status, output } = await conn3x(directory, ...args, "-auto-approve", `-engine=${program}`);
      expect(status, output).toBe(0);
    };
    await run(before, ["apply"]);
    writeFileSync(join(directory, "data/rows"), "");
    await run(after, commandLine.split(" "));
    expect(existsSync(join(directory, "data/rows"))).toBe(true);
  });
});
