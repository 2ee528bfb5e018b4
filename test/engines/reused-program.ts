/** @module Runs plans and applies of the built CLI in reused processes, also with an external engine. */
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { builtProgram, type Program } from "../support/program.ts";
import { canReuseProcess, runOnServer } from "../support/reused-cli.ts";

const bundle = join(dirname(builtProgram.file), "conn3x-commands.cjs");

/**
 * The built CLI. A reused process halves the CPU time of an apply with `-engine`. That option limits the process's heap
 * growth for good, so do not use this program to measure anything.
 */
export const reusedProgram: Program = {
  ...builtProgram,
  run(args, options = {}) {
    const { cwd, env, ...others } = options;
    const withoutEngine = args.filter((arg) => !arg.startsWith("-engine="));
    if (cwd === undefined || Object.keys(others).length > 0 || !canReuseProcess(cwd, withoutEngine))
      return builtProgram.run(args, options);
    const environment = { PATH: process.env.PATH, HOME: tmpdir(), ...env };
    return runOnServer({ bundle, env: environment, mergesStreams: false }, cwd, args);
  },
};
