/** @module A fixture that runs the built CLI in a directory with one circuit for the lab hosts. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import type { TestHosts } from "../support/lab/host.ts";
import { conn3x } from "./conn3x.ts";
import { renderHostBlocks } from "./faults/interrupted-circuit.ts";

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
      const { status: code, output } = await conn3x(directory, ...commandLine.split(" "));
      expect(code, output).toBe(status);
      return output.replace(/\s+/g, " ");
    },
    state: (): string =>
      readFileSync(join(directory, readdirSync(directory).find((name) => name.endsWith("state"))!), "utf8"),
  };
}
