/**
 * @module Analyzers in TypeScript or JavaScript. Each runs in a process of its own (`script-host.ts`), which has none of this
 * one's secrets in its memory or environment, and can be ended when it hangs.
 */

import type { ChildProcess } from "node:child_process";
import { join, resolve } from "node:path";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { startProgram } from "../../platform/process/start.ts";
import { watchGroup } from "../../platform/process/watchdog.ts";
import {
  AnalyzerError,
  type DescribedRule,
  type OpenAnalyzer,
  type RuleViolation,
} from "../open-analyzer.ts";
import type { HostAnswer } from "./script-host.ts";

/** Characters at the end of its output that are shown when it fails. */
const keptOutput = 2000;

/** @param signal ends the process and those that it started @throws AnalyzerError */
export async function openScript(file: string, signal: AbortSignal): Promise<OpenAnalyzer> {
  const child = startProgram(process.execPath, [join(__dirname, "conn3x-analyzer.cjs"), resolve(file)], {
    stdio: ["ignore", "pipe", "pipe", "ipc"],
    env: { PATH: process.env.PATH },
    serialization: "advanced",
    signal,
    killSignal: "SIGKILL",
    detached: true,
  });
  if (child.pid !== undefined) child.once("exit", watchGroup(child.pid));
  const next = answersOf(child);
  // A daemon that it has started may keep the pipes open.
  signal.addEventListener("abort", () => [child.stdout?.destroy(), child.stderr?.destroy()], { once: true });
  const rules = await next<readonly DescribedRule[]>();
  const readsDocument = rules.some((rule) => rule.readsDocument);
  return {
    rules,
    analyze(request) {
      child.send(readsDocument ? request : { ...request, snapshot: undefined }, () => {});
      return next<readonly RuleViolation[]>();
    },
  };
}

/** @returns a function that waits for the next answer */
function answersOf(child: ChildProcess): <T>() => Promise<T> {
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream?.setEncoding("utf8").on("data", (text: string) => {
      output += text;
      // Whole lines only: a secret that was cut would not be recognised.
      if (output.length > keptOutput) output = output.slice(-keptOutput).replace(/^.*\n?/, "");
    });
  const ended = new Promise<HostAnswer<never>>((settle) => {
    child.on("error", (error) => settle({ failure: systemErrorSentence(error) }));
    child.on("close", (code, signal) =>
      settle({
        failure: `The analyzer process exited with ${signal ?? `status ${code}`} before it returned a result.`,
      }),
    );
  });
  return async <T>() => {
    const answered = new Promise<HostAnswer<T>>((settle) => child.once("message", settle));
    const answer = await Promise.race([answered, ended]);
    if ("result" in answer) return answer.result;
    throw new AnalyzerError(
      `${answer.failure}${output === "" ? "" : `\n\nLast output of the analyzer:\n${output.trimEnd()}`}`,
    );
  };
}
