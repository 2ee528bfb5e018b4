/**
 * @module Writes a synthesized directory and compiles it, so that mistakes fail the synthesis and every engine can run there.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { IConstruct } from "constructs";
import { formatLocation } from "../../diagnostics/render.ts";
import { mkdirSync, writeFileSync } from "../../platform/files/write.ts";
import { runProgramSync } from "../../platform/process/start.ts";
import { synthesize } from "./synthesize.ts";
import { SynthesisError, targetOf } from "./target.ts";

/** @returns the warnings, among them what has no effect under an engine that `conn3x` does not drive */
export function writeAndCompile(root: IConstruct): string {
  const files = synthesize(root);
  const directory = targetOf(root).directory();
  mkdirSync(directory, { recursive: true });
  for (const [name, content] of Object.entries(files))
    writeFileSync(join(directory, name), `${JSON.stringify(content, undefined, 2)}\n`);
  // In a process of its own: a CDK's synthesis is synchronous, and a process has the plug-ins of one directory only.
  const { status, stderr, error } = runProgramSync(
    process.execPath,
    [join(__dirname, "conn3x.cjs"), "compile"],
    {
      cwd: directory,
      encoding: "utf8",
      maxBuffer: Infinity,
    },
  );
  if (error !== undefined) throw error;
  if (status !== 0)
    throw new SynthesisError(
      root,
      `Failed to compile the circuits in ${directory}.\n${withNames(stderr, directory)}`,
    );
  return stderr;
}

/** Adds the circuit and its member to each location: a line of a generated file says little. Indentation tells them apart. */
function withNames(diagnostics: string, directory: string): string {
  const locations = new RegExp(formatLocation("(main\\.circuit\\.hcl\\.json)", "(\\d+)"), "g");
  return diagnostics.replace(locations, (location, name, line) => {
    const before = readFileSync(join(directory, name), "utf8").split("\n", Number(line)).join("\n");
    const block = before.split(/^ {4}(?=")/m).at(-1)!;
    const circuit = /^(".*"): \[/.exec(block)?.[1];
    const member = [...block.matchAll(/^ {10}"(step|handler|module)": \{\n +(".*"):/gm)].at(-1);
    if (circuit === undefined) return location;
    return `${location}, in circuit ${circuit}${member ? `, ${member[1]} ${member[2]}` : ""}`;
  });
}
