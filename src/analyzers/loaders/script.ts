/**
 * @module Loads analyzers that are written in TypeScript or JavaScript. Each runs in a separate process
 * (`script-host.ts`), which keeps secrets out of its memory and environment and allows it to be killed if it hangs.
 */

import type { ChildProcess } from "node:child_process";
import { join, resolve } from "node:path";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { startProgram } from "../../platform/process/start.ts";
import { watchGroup } from "../../platform/process/watchdog.ts";
import {
  AnalyzerError,
  type LoadedAnalyzer,
  type LoadedRule,
  type RuleViolation,
} from "../loaded-analyzer.ts";
import type { ScriptAnalyzerResponse } from "./script-host.ts";

/** The maximum number of characters to show from the end of a failed analyzer's output. */
const maxOutputLength = 2000;

/**
 * Starts a TypeScript or JavaScript analyzer in a child process and fetches its list of rules.
 *
 * @param signal an abort signal that kills the process and its descendants
 * @throws AnalyzerError if the script fails to load
 */
export async function loadScriptAnalyzer(file: string, signal: AbortSignal): Promise<LoadedAnalyzer> {
  // The warning about `stripTypeScriptTypes` would be shown as the output of a failed analyzer.
  const args = [
    "--disable-warning=ExperimentalWarning",
    join(__dirname, "conn3x-analyzer.cjs"),
    resolve(file),
  ];
  const child = startProgram(process.execPath, args, {
    stdio: ["ignore", "pipe", "pipe", "ipc"],
    env: { PATH: process.env.PATH },
    serialization: "advanced",
    signal,
    killSignal: "SIGKILL",
    detached: true,
  });
  if (child.pid !== undefined) child.once("exit", watchGroup(child.pid));
  const next = createResponseReader(child);
  // Close the pipes explicitly, because a daemon that the analyzer started may keep them open.
  signal.addEventListener("abort", () => [child.stdout?.destroy(), child.stderr?.destroy()], { once: true });
  const rules = await next<readonly LoadedRule[]>();
  const readsDocument = rules.some((rule) => rule.readsDocument);
  return {
    rules,
    analyze(request) {
      child.send(readsDocument ? request : { ...request, snapshot: undefined }, () => {});
      return next<readonly RuleViolation[]>();
    },
  };
}

/** Returns a function that waits for the next response from the child process. */
function createResponseReader(child: ChildProcess): <T>() => Promise<T> {
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream?.setEncoding("utf8").on("data", (text: string) => {
      output += text;
      // Keep only complete lines, because a truncated secret would not be recognized and masked.
      if (output.length > maxOutputLength) output = output.slice(-maxOutputLength).replace(/^.*\n?/, "");
    });
  const ended = new Promise<ScriptAnalyzerResponse<never>>((settle) => {
    child.on("error", (error) => settle({ failure: systemErrorSentence(error) }));
    child.on("close", (code, signal) =>
      settle({
        failure: `The analyzer process exited with ${signal ?? `status ${code}`} before it returned a result.`,
      }),
    );
  });
  return async <T>() => {
    const received = new Promise<ScriptAnalyzerResponse<T>>((settle) => child.once("message", settle));
    const response = await Promise.race([received, ended]);
    if ("result" in response) return response.result;
    throw new AnalyzerError(
      `${response.failure}${output === "" ? "" : `\n\nLast output of the analyzer:\n${output.trimEnd()}`}`,
    );
  };
}
