/**
 * @module Writes the synthesized files and runs `conn3x compile` on them. This reports errors early and lets OpenTofu
 * or Terraform use the directory directly.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { IConstruct } from "constructs";
import { formatLocation } from "../../diagnostics/render.ts";
import { mkdirSync, writeFileSync } from "../../platform/files/write.ts";
import { runProgramSync } from "../../platform/process/start.ts";
import { printWithLineMap } from "./line-map.ts";
import { getTarget, SynthesisError } from "./synthesis-target.ts";
import { synthesize } from "./synthesize.ts";

/**
 * Writes the files of an app or stack to its output directory and compiles them.
 *
 * @returns the compiler's warnings, such as for features that are unavailable when OpenTofu is run directly
 */
export function writeAndCompile(root: IConstruct): string {
  const files = synthesize(root);
  const directory = getTarget(root).directory();
  mkdirSync(directory, { recursive: true });
  for (const [name, content] of Object.entries(files))
    writeFileSync(join(directory, name), printWithLineMap(Object(content)));
  // Compile in a child process, because CDK synthesis is synchronous and each process can load plug-ins from only one
  // directory.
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
      `Failed to compile the circuits in ${directory}.\n${addMemberNames(stderr, directory)}`,
    );
  return stderr;
}

/**
 * Appends the names of the enclosing blocks to each source location in the compiler's messages, because a line number
 * in a generated file is of little use. The blocks are found by their indentation.
 */
function addMemberNames(diagnostics: string, directory: string): string {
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
