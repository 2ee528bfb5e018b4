/**
 * @module Executes a documentation page: writes its files, runs its commands in order and checks the documented output.
 * A line that contains only `…` matches any number of lines. A command may end in `>FILE`.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect } from "vitest";

export interface PageEnvironment {
  /** The second-level heading of the only section to execute. By default, the whole page is executed. */
  readonly section?: string | undefined;
  /** The second-level heading at which the execution ends. */
  readonly until?: string | undefined;
  /** The second-level heading of a section that is left to another test. */
  readonly except?: string | undefined;
  readonly directory: string;
  /**
   * Replaces the hosts and paths on the page with the test's hosts and paths. It is applied to files, commands and
   * output.
   */
  readonly ours: (text: string) => string;
  /** Runs `conn3x` and returns its output. */
  readonly run: (args: readonly string[]) => Promise<string>;
  /** Maps the names of the page's other programs to functions like {@link run}. */
  readonly programs?: Readonly<Record<string, PageEnvironment["run"]>>;
}

/** Executes the page at the given path, relative to `docs`, and returns the number of commands that were run. */
export async function followPage(
  page: string,
  { section, until, except, directory, ours, run, programs }: PageEnvironment,
): Promise<number> {
  const all = readFileSync(join(import.meta.dirname, "../../../docs", page), "utf8");
  const parts = all.split(`\n## ${until}\n`)[0]!.split(/^(?=## )/m);
  const whole = parts.filter((part) => !part.startsWith(`## ${except}\n`)).join("");
  const text =
    section === undefined ? whole : whole.split(/^## /m).find((part) => part.startsWith(`${section}\n`));
  if (text === undefined) throw new Error(`${page} has no section "${section}".`);
  let commands = 0;
  for (const [, info = "", block = ""] of text.matchAll(/^```(.+)\n([\s\S]*?)^```$/gm)) {
    const [language, name] = info.split(" ");
    if (name !== undefined) {
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), ours(block));
    }
    if (language !== "console") continue;
    for (const { command, shown } of parseTranscript(block)) {
      const [line = "", target] = ours(command).split(/ >([\w./-]+)$/);
      const [called = "", ...args] = splitWords(line);
      const program = called === "conn3x" ? run : programs?.[called];
      if (program === undefined) throw new Error(`${page} runs ${called}, which the test does not provide.`);
      const output = await program(args);
      if (target !== undefined) writeFileSync(join(directory, target), output);
      let rest = normalizeOutput(output);
      for (const passage of shown) {
        const expected = normalizeOutput(ours(passage));
        const at = rest.indexOf(expected);
        expect(at, `${command} should print\n${passage}\nin\n${rest}`).toBeGreaterThanOrEqual(0);
        rest = rest.slice(at + expected.length);
      }
      commands++;
    }
  }
  return commands;
}

/**
 * Normalizes output that varies between runs: durations, and the column widths and line breaks that depend on path
 * lengths.
 */
const normalizeOutput = (text: string): string =>
  text.replace(/(?<=after | {2})\d[\d.m]*s\b/g, "0.0s").replace(/(?<=\S)(?: {2,}|\n {6}(?=[a-z]))/g, "  ");

interface TranscriptCommand {
  readonly command: string;
  /** The passages that must appear in the output, in order. */
  readonly shown: readonly string[];
}

function parseTranscript(block: string): readonly TranscriptCommand[] {
  return block
    .split(/^\$ /m)
    .slice(1)
    .map((text) => {
      const [command = "", ...lines] = text.split("\n");
      return {
        command,
        shown: lines
          .join("\n")
          .split("…\n")
          .filter((passage) => passage !== ""),
      };
    });
}

/** Splits a command line into words. Only single quotes are supported, because the pages use no other shell quoting. */
const splitWords = (command: string): readonly string[] =>
  [...command.matchAll(/'([^']*)'|(\S+)/g)].map(([, quoted, plain]) => quoted ?? plain!);
