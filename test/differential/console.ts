/** @module Evaluates expressions in the console of a real engine, batching many of them into one process. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** The placeholder result of an expression that fails to evaluate. */
export const failure = '"@@ failed"';

export interface Engine {
  readonly name: "tofu" | "terraform";
  /**
   * Returns the console's output for each expression, or {@link failure} if the evaluation fails. Results are formatted
   * as object attributes, so every line after the first is indented by two spaces. Expressions may refer to the
   * declarations in `configuration`. `mayFail` must return true for every expression that is expected to fail.
   */
  readonly evaluate: (
    expressions: readonly string[],
    configuration?: string,
    mayFail?: (expression: string) => boolean,
  ) => readonly string[];
}

/** Returns the first engine that is found on the PATH, preferring OpenTofu. */
export function findEngine(): Engine | undefined {
  const name = (["tofu", "terraform"] as const).find(
    (candidate) => spawnSync(candidate, ["version"], { stdio: "ignore" }).status === 0,
  );
  return name === undefined ? undefined : openConsole({ name, program: name });
}

/** Returns the console of a specific program. */
export function openConsole({ name, program }: { name: Engine["name"]; program: string }): Engine {
  return {
    name,
    evaluate: (expressions, configuration = "", mayFail = () => false) =>
      evaluate(program, expressions, configuration, mayFail),
  };
}

function evaluate(
  program: string,
  expressions: readonly string[],
  configuration: string,
  mayFail: (expression: string) => boolean,
): readonly string[] {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-console-"));
  try {
    // An error would end the console. `try` is used only if needed, because it makes a partly unknown value entirely
    // unknown.
    const items = expressions.map((expression, i) =>
      mayFail(expression) ? `"@${i}" = try(${expression}, ${failure})` : `"@${i}" = (${expression})`,
    );
    // The expressions are in a file, because the console reads lines of at most 64 KiB.
    const results = `locals {\n  console_results = {\n${items.join("\n")}\n  }\n}\n`;
    writeFileSync(join(directory, "main.tf"), `${configuration}\n${results}`);
    const { stdout, stderr } = spawnSync(program, ["console"], {
      cwd: directory,
      input: "local.console_results",
      encoding: "utf8",
      maxBuffer: 1 << 28,
      env: { PATH: process.env.PATH, HOME: directory, CHECKPOINT_DISABLE: "1" },
    });
    const answers: string[] = [];
    // The console prints an object's attributes sorted by name.
    for (const [, position, answer] of stdout.matchAll(
      /^ {2}"@(\d+)" = ([\s\S]*?)(?=\n {2}"@\d+" = |\n\}$)/gm,
    )) {
      answers[Number(position)] = answer!;
    }
    return expressions.map((expression, i) => {
      const answer = answers[i];
      if (answer === undefined)
        throw new Error(`${program} console printed no result for ${expression}:\n${stderr}`);
      return answer;
    });
  } finally {
    rmSync(directory, { recursive: true });
  }
}
