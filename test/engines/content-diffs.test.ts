/** Checks that every engine shows the diff of a file whose old content is not in the state. */
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { step } from "../integration/plan/step-text.ts";
import { builtProgram } from "../support/program.ts";
import { findEngines } from "./engine.ts";

test.each([{ name: "embedded", program: "embedded" }, ...findEngines()])(
  "$name shows the drift of a copied file, and its change to inline content",
  { timeout: 300_000 },
  async (engine) => {
    const cwd = mkdtempSync(join(tmpdir(), "conn3x-content-"));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    // A plan does not show the content of files below a private directory.
    chmodSync(cwd, 0o710);
    async function conn3x(content: string, ...args: string[]): Promise<string> {
      const steps = step("f", "file", [`path = "${cwd}/f"`, content]);
      writeFileSync(
        join(cwd, "main.circuit.hcl"),
        `circuit "c" {\nhosts = { h = "h" }\nssh { transport = "local" }\n${steps}}\n`,
      );
      const env = { TF_CLI_CONFIG_FILE: "/dev/null" };
      const { stdout, stderr } = await builtProgram.run([...args, `-engine=${engine.program}`], { cwd, env });
      return stdout + stderr;
    }
    const [copied, inline] = ['source = "ports"', 'content = "443\\n"'];
    writeFileSync(join(cwd, "ports"), "80\n443\n");
    await conn3x(copied, "apply", "-auto-approve");
    expect(await conn3x(inline, "plan")).toMatch(/- 80\n +443\n/);
    writeFileSync(join(cwd, "f"), "80\n443\nhunter2\n");
    expect(await conn3x(copied, "drift")).toMatch(/\(- expected, \+ found\)\n +80\n +443\n +\+ hunter2\n/);
    chmodSync(join(cwd, "f"), 0o600);
    const hidden = await conn3x(copied, "drift");
    expect(hidden).toContain("not world-readable");
    expect(hidden).not.toContain("hunter2");
  },
);
