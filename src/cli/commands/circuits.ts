/** @module Implements `conn3x circuits list`, `conn3x circuits show` and `conn3x circuits copy`. */
import { existsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join, relative } from "node:path";
import {
  checkReadyMade,
  loadConfiguration,
  readyMadeDirectory,
  readyMadeNames,
} from "../../compiler/index.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { makeDirectory } from "../../platform/files/make-directory.ts";
import { readRegular } from "../../platform/files/read-regular.ts";
import { writeFile } from "../../platform/files/write.ts";
import { kinds } from "../../resources/index.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import { formatCircuit, formatCircuitList } from "../reference/bundled-module-help.ts";

const readPage = async (name: string): Promise<string> =>
  (await readRegular(join(readyMadeDirectory(name), "README.md"))).toString("utf8");

export async function runCircuitsList({ terminal }: CommandContext): Promise<ExitCode> {
  const pages = (await readyMadeNames()).map(async (name) => [name, await readPage(name)] as const);
  terminal.out(formatCircuitList(await Promise.all(pages), terminal.width));
  terminal.out('\nRun "conn3x circuits show NAME" to see the usage and variables of a circuit.\n');
  return 0;
}

export async function runCircuitsShow({ terminal, args: [name = ""] }: CommandContext): Promise<ExitCode> {
  const problem = await checkReadyMade(name);
  if (problem !== undefined) {
    terminal.report([problem]);
    return 1;
  }
  const configuration = await loadConfiguration(readyMadeDirectory(name), { kinds });
  terminal.out(formatCircuit(await readPage(name), configuration, terminal.width));
  return 0;
}

export async function runCircuitsCopy({ terminal, args }: CommandContext): Promise<ExitCode> {
  const [name = "", target = join("modules", name)] = args;
  const problem = (await checkReadyMade(name)) ?? (await copyCircuit(readyMadeDirectory(name), target));
  if (problem !== undefined) {
    terminal.report([problem]);
    return 1;
  }
  const path = relative(".", target);
  const source = path.startsWith("../") ? path : `./${path}`;
  terminal.out(`Copied ${name} to ${target}. Call it with source = ${JSON.stringify(source)}.\n`);
  return 0;
}

/**
 * Copies a bundled module (a "ready-made circuit") and its tests to a new directory. File modes are not preserved, so
 * the copy is editable even if Conn3x is installed read-only.
 */
async function copyCircuit(from: string, to: string) {
  if (existsSync(to))
    return errorDiagnostic(
      "destination-exists",
      "Destination already exists",
      `The circuit was not copied because ${to} already exists. Choose a different directory, or remove the existing one.`,
    );
  try {
    await copyDirectory(from, to);
    return undefined;
  } catch (error) {
    return errorDiagnostic(
      "circuit-copy-failed",
      "Failed to copy circuit",
      `Could not copy the circuit to ${to}: ${systemErrorSentence(error)}`,
    );
  }
}

async function copyDirectory(from: string, to: string): Promise<void> {
  makeDirectory(to);
  for (const entry of await readdir(from, { withFileTypes: true })) {
    const [source, target] = [join(from, entry.name), join(to, entry.name)];
    if (entry.isDirectory()) await copyDirectory(source, target);
    else await writeFile(target, await readRegular(source), { flag: "wx" });
  }
}
