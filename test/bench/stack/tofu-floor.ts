/** @module Measures the shortest time in which OpenTofu can create a plan and print it, whatever the provider does. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { reattachVariable } from "../../../provider/server/handshake.ts";
import type { Command } from "../measure.ts";
import { startReplayProvider } from "./replay-provider.ts";

/**
 * Repeats the `plan` and `show` commands of a Conn3x plan against a provider that only returns recorded responses.
 *
 * @param tofu the path or name of OpenTofu
 * @param runPlan runs a Conn3x plan in `directory` with the given `-engine` option, and throws an error if it fails
 * @param measure receives a command that runs both commands of OpenTofu. It can run it repeatedly in `directory`.
 * @returns the result of `measure`
 */
export async function withTofuFloor<T>(
  directory: string,
  tofu: string,
  runPlan: (engineOption: string) => Promise<unknown>,
  measure: (command: Command) => Promise<T>,
): Promise<T> {
  const socketPath = join(directory, "replay.sock");
  const attach = `export TF_REATTACH_PROVIDERS='${reattachVariable(socketPath)}'`;
  const recorder = [
    "#!/bin/sh",
    'printf %s "$TF_REATTACH_PROVIDERS" >"$1.attached"',
    'printf "%s\\n" "$@" >"$1.arguments"',
    attach,
    `exec '${tofu}' "$@"`,
  ];
  writeFileSync(join(directory, "recorded-tofu"), recorder.join("\n"), { mode: 0o700 });
  const read = (name: string) => readFileSync(join(directory, name), "utf8");
  const getAttachedSocket = (): string => /"String":"([^"]+)"/.exec(read("plan.attached"))![1]!;
  const provider = await startReplayProvider(socketPath);
  try {
    await provider.record(getAttachedSocket, () => runPlan("-engine=./recorded-tofu"));
    const options = read("plan.arguments")
      .trim()
      .replace(/^-out=.*/m, "-out=floor.plan")
      .split("\n");
    const script = `${attach}; "$0" "$@" && "$0" show -json floor.plan`;
    return await measure(["sh", "-c", script, tofu, ...options]);
  } finally {
    await provider.close();
  }
}
