/** @module Applies and plans the configuration in the working directory with one of the engines. */
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { findEngines } from "../../engines/engine.ts";
import { type RunOptions, run } from "../../support/lab/run.ts";
import { loadProduct } from "../product.ts";

/** `tofu` is `conn3x -engine=tofu`, and `plain` is `conn3x compile` followed by OpenTofu itself. */
export const engineNames = ["embedded", "tofu", "plain"] as const;

export type EngineName = (typeof engineNames)[number];

export interface Engine {
  readonly name: EngineName;
  /** Runs a command in the working directory. The command receives Ctrl-C when `interrupt` aborts. */
  run(args: readonly string[], interrupt?: AbortSignal): ReturnType<typeof spawn>;
}

async function spawn(argv: readonly [string, ...string[]], options: RunOptions) {
  const { status, stdout, stderr } = await run(argv, options);
  return { status, output: stdout + stderr };
}

/**
 * Opens an engine, whose `run` accepts the arguments that Conn3x and OpenTofu have in common. For `plain`, it writes
 * OpenTofu's CLI configuration to the working directory.
 * @param product the absolute path of a `dist` directory
 */
export function openEngine(name: EngineName, product: string): Engine {
  const conn3x = [process.execPath, join(product, "conn3x.cjs")] as const;
  if (name === "embedded") {
    const cli = loadProduct(product);
    return {
      name,
      run: (args, interrupt) => (interrupt ? spawn([...conn3x, ...args], { interrupt }) : cli.run(args)),
    };
  }
  const tofu = findEngines().find((engine) => engine.name === "tofu")?.program;
  if (tofu === undefined) throw new Error(`The engine "${name}" requires OpenTofu.`);
  const env = { ...process.env, TF_CLI_CONFIG_FILE: resolve("engine.tfrc"), CHECKPOINT_DISABLE: "1" };
  const override = `"registry.opentofu.org/conn3x/conn3x" = ${JSON.stringify(join(product, "provider"))}`;
  const installation = `provider_installation {\n  dev_overrides {\n    ${override}\n  }\n}\n`;
  writeFileSync(env.TF_CLI_CONFIG_FILE, name === "plain" ? installation : "");
  // External engines leave state in the process that ran them, so each command gets its own.
  if (name === "tofu")
    return {
      name,
      run: (args, interrupt) => spawn([...conn3x, ...args, `-engine=${tofu}`], { env, interrupt }),
    };
  return {
    name,
    async run(args, interrupt) {
      if (args[0] !== "apply") return spawn([tofu, ...args], { env, interrupt });
      let output = "";
      for (const argv of [
        [...conn3x, "compile"],
        [tofu, "get"],
        [tofu, ...args],
      ] as const) {
        const result = await spawn(argv, { env, interrupt });
        output += result.output;
        if (result.status !== 0) return { status: result.status, output };
      }
      return { status: 0, output };
    },
  };
}
