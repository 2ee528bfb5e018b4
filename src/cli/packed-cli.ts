/** @module Loads the commands of the CLI from their pack. It is built as `conn3x-commands.cjs`. */
import { join } from "node:path";
import { delayOptimization, tuneGarbageCollector } from "../platform/v8/flags.ts";
import { openModulePack } from "../platform/v8/module-pack.ts";

tuneGarbageCollector();
delayOptimization();
const pack = openModulePack(join(__dirname, "conn3x-modules.pack"));
const cli = pack.load("src/cli/cli.ts") as typeof import("./cli.ts");

export const { load, saveCodeCache } = pack;
export const { runCli } = cli;
export const clearSecretRegistry = (): void => cli.clearSecretRegistry();
