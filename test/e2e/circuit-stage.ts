/**
 * @module A directory with one circuit on lab hosts, and the built command to run in it.
 */
import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import type { labHosts } from "../support/lab/for-tests.ts";
import { fleetBlocks } from "./faults/interrupted-circuit.ts";

const program = join(import.meta.dirname, "../../dist/conn3x.cjs");

/** To be called in a test. @param outside HCL beside the circuit */
export function circuitStage(lab: ReturnType<typeof labHosts>, steps: string, outside = "") {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-circuit-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const text = `${outside}\ncircuit "test" {\n${fleetBlocks(lab.lab, lab.hosts)}${steps}\n}\n`;
  writeFileSync(join(directory, "main.circuit.hcl"), text);
  return {
    directory,
    /** Expects the exit status. @returns the output, with each run of white space as one blank */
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
