/** @module A fixture that runs the built CLI in a directory with one circuit for the lab hosts. */
import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import type { TestHosts } from "../support/lab/host.ts";
import { renderHostBlocks } from "./faults/interrupted-circuit.ts";

const program = join(import.meta.dirname, "../../dist/conn3x.cjs");

/** Creates the configuration directory. Call it inside a test. `outside` is HCL to place outside the circuit block. */
export function createCircuitFixture(lab: TestHosts, steps: string, outside = "") {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-circuit-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const text = `${outside}\ncircuit "test" {\n${renderHostBlocks(lab.lab, lab.hosts)}${steps}\n}\n`;
  writeFileSync(join(directory, "main.circuit.hcl"), text);
  return {
    directory,
    /** Runs a command, asserts its exit status, and returns its output with whitespace collapsed. */
    async run(commandLine: string, status = 0): Promise<string> {
      const [code, output] = await new Promise<[unknown, string]>((resolve) =>
        execFile(
          process.execPath,
          [program, ...commandLine.split(" ")],
          { cwd: directory },
          (error, stdout, stderr) => resolve([error?.code ?? 0, stdout + stderr]),
        ),
      );
      expect(code, output).toBe(status);
      return output.replace(/\s+/g, " ");
    },
    state: (): string =>
      readFileSync(join(directory, readdirSync(directory).find((name) => name.endsWith("state"))!), "utf8"),
  };
}
