/** @module Applies and plans the configuration in the working directory with one of the engines. */
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { findEngines } from "../../engines/engine.ts";
import { run } from "../../support/lab/run.ts";
import { loadProduct, type Product } from "../product.ts";

/** `tofu` is `conn3x -engine=tofu`, and `plain` is `conn3x compile` followed by OpenTofu itself. */
export const engineNames = ["embedded", "tofu", "plain"] as const;

export type EngineName = (typeof engineNames)[number];

export interface Engine extends Pick<Product, "run"> {
  readonly name: EngineName;
}

/**
 * Opens an engine, whose `run` accepts the arguments that Conn3x and OpenTofu have in common. For `plain`, it writes
 * OpenTofu's CLI configuration to the working directory.
 * @param product the absolute path of a `dist` directory
 */
export function openEngine(name: EngineName, product: string): Engine {
  if (name === "embedded") return { name, run: loadProduct(product).run };
  const tofu = findEngines().find((engine) => engine.name === "tofu")?.program;
  if (tofu === undefined) throw new Error(`The engine "${name}" requires OpenTofu.`);
  const env = { ...process.env, TF_CLI_CONFIG_FILE: resolve("engine.tfrc"), CHECKPOINT_DISABLE: "1" };
  const override = `"registry.opentofu.org/conn3x/conn3x" = ${JSON.stringify(join(product, "provider"))}`;
  const installation = `provider_installation {\n  dev_overrides {\n    ${override}\n  }\n}\n`;
  writeFileSync(env.TF_CLI_CONFIG_FILE, name === "plain" ? installation : "");
  // External engines leave state in the process that ran them, so each command gets its own.
  const spawn = async (...argv: [string, ...string[]]) => {
    const { status, stdout, stderr } = await run(argv, { env });
    return { status, output: stdout + stderr };
  };
  const conn3x = (...args: string[]) => spawn(process.execPath, join(product, "conn3x.cjs"), ...args);
  if (name === "tofu") return { name, run: (args) => conn3x(...args, `-engine=${tofu}`) };
  return {
    name,
    async run(args) {
      if (args[0] !== "apply") return spawn(tofu, ...args);
      let output = "";
      for (const command of [() => conn3x("compile"), () => spawn(tofu, "get"), () => spawn(tofu, ...args)]) {
        const result = await command();
        output += result.output;
        if (result.status !== 0) return { status: result.status, output };
      }
      return { status: 0, output };
    },
  };
}
