/**
 * @module Does what a page of the documentation says: writes its files, runs its commands in their order, and expects what it
 * shows of their output. `…` on a line of its own stands for any lines.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect } from "vitest";

export interface Reader {
  readonly directory: string;
  /** Replaces the page's hosts and paths by those of the test, in files, commands and output. */
  readonly ours: (text: string) => string;
  /** Runs `conn3x`. @returns its output */
  readonly run: (args: readonly string[]) => Promise<string>;
}

/** @param page its path from `docs` @returns the number of commands */
export async function followPage(page: string, { directory, ours, run }: Reader): Promise<number> {
  const text = readFileSync(join(import.meta.dirname, "../../../docs", page), "utf8");
  let commands = 0;
  for (const [, info = "", block = ""] of text.matchAll(/^```(.+)\n([\s\S]*?)^```$/gm)) {
    const [language, name] = info.split(" ");
    if (language === "hcl" && name !== undefined) {
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), ours(block));
    }
    if (language !== "console") continue;
    for (const { command, shown } of stepsOf(block)) {
      const [called, ...args] = words(ours(command));
      expect(called).toBe("conn3x");
      let rest = masked(await run(args));
      for (const passage of shown) {
        const expected = masked(ours(passage));
        const at = rest.indexOf(expected);
        expect(at, `${command} shows\n${passage}\nin\n${rest}`).toBeGreaterThanOrEqual(0);
        rest = rest.slice(at + expected.length);
      }
      commands++;
    }
  }
  return commands;
}

/** What differs from run to run: times, and the columns and breaks of rows, which follow from the length of paths. */
const masked = (text: string): string =>
  text.replace(/after [\d.m]+s/g, "after 0.0s").replace(/(?<=\S)(?: {2,}|\n {6}(?=[a-z]))/g, "  ");

interface Step {
  readonly command: string;
  /** Passages that follow each other. */
  readonly shown: readonly string[];
}

function stepsOf(block: string): readonly Step[] {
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

/** Words of a command line as the shell takes them, as far as the pages go: single quotes. */
const words = (command: string): readonly string[] =>
  [...command.matchAll(/'([^']*)'|(\S+)/g)].map(([, quoted, plain]) => quoted ?? plain!);
