/**
 * @module Batches the read scripts of all steps of one resource type into a single request to the host. Each script
 * runs in its own subshell and has its own result.
 */

import {
  buildRecordsScript,
  type FactQuery,
  markOutput,
  notKnownYet,
  type Plain,
  parseRecords,
  type ReadResult,
  ResponseError,
  raw,
  type Script,
  script,
  takeCauseLines,
  truncate,
  unreadable,
} from "../../framework/index.ts";
import { type CommandSecretSettings, createOutputMasker } from "../command/secrets.ts";
import readFunction from "./read-scripts.sh";

/** The exit status and output of a script that reads a resource's current state. */
export interface ReadScriptResult {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** The settings that affect how a resource's `read` script runs. Steps with identical settings share a single run. */
export type ReadScriptQueryKey = { readonly timeout: number | null; readonly user?: string | null };

interface ReadScriptHooks<F, Q, O> {
  /** Returns the settings that are needed to read the resource, or null if any of them is still unknown. */
  readonly subject: (settings: O) => Q | null;
  /** Returns the `/bin/sh` script that reads the current state of one resource. */
  readonly script: (subject: Q) => string;
  readonly interpret: (result: ReadScriptResult, subject: Q) => ReadResult<F>;
}

/** The default time limit in seconds for a `read` script or an HTTP request. */
export const defaultReadTimeout = 20;

/**
 * Returns ` | cat` for a script that runs as another user, which gives it a separate output pipe. Otherwise that user
 * could keep the shared pipe open and forge the results of later scripts.
 */
const isolateOutput = ({ user }: ReadScriptQueryKey): Script => raw(typeof user === "string" ? " | cat" : "");

/** Defines a query that runs one read script per resource and interprets each script's exit status and output. */
export const defineScriptQuery = <F, Q extends ReadScriptQueryKey & Plain, O>(
  reader: ReadScriptHooks<F, Q, O>,
): FactQuery<F, Q | null, O> => ({
  subject: reader.subject,
  ownChannel: (subjects) => ({
    timeout: Math.max(...subjects.map((subject) => subject?.timeout ?? defaultReadTimeout)),
  }),
  buildScript(subjects) {
    const reads = subjects.flatMap((subject) =>
      subject === null ? [] : script`c3x_run_read_script ${reader.script(subject)}${isolateOutput(subject)}`,
    );
    return reads.length === 0 ? raw("") : buildRecordsScript(reads, raw(readFunction));
  },
  parse(output, subjects) {
    const results = parseResults(output, subjects.filter((subject) => subject !== null).length).values();
    return subjects.map((subject) =>
      subject === null ? notKnownYet : reader.interpret(results.next().value!, subject),
    );
  },
});

function parseResults(output: Buffer, count: number): readonly ReadScriptResult[] {
  try {
    return parseRecords(output, count).map((record) => ({
      status: Number(record.get("status")),
      stdout: record.get("stdout") ?? "",
      stderr: record.get("stderr") ?? "",
    }));
  } catch (cause) {
    throw new ResponseError("could not be read: its script did not finish", { cause });
  }
}

/** Returns the result for a failed read script. The message includes the end of its standard error. */
export function toReadFailure(
  scriptName: string,
  { status, stderr }: ReadScriptResult,
  settings: CommandSecretSettings,
): ReadResult<never> {
  const { text, cause } = takeCauseLines(stderr);
  const outcome = cause === "not-started" ? "could not be started" : `failed with exit status ${status}`;
  return unreadable(describeReadFailure(`${scriptName} ${outcome}`, text, settings), cause);
}

/** Describes a failed read with its output. The result ends with a phrase, because a message appends a period to it. */
export function describeReadFailure(
  failure: string,
  output: string,
  settings: CommandSecretSettings,
): string {
  const reason = `could not be read: ${failure}`;
  if (output.trim() === "") return reason;
  return `${reason}. The output was:\n${formatReadOutput(output, settings)}\nFix the cause of this failure`;
}

/** The limits for the output of a read in a message, which a plan may repeat for many hosts. */
const maxOutput = { lines: 10, lineLength: 500 };

/** Returns the last lines of an output, indented and marked so that the provider masks them. */
export function formatReadOutput(output: string, settings: CommandSecretSettings): string {
  const lines = output.trim().split(/\r?\n/).slice(-maxOutput.lines);
  const indented = lines.map((line) => `  ${truncate(line, maxOutput.lineLength)}`);
  return markOutput(indented.join("\n"), createOutputMasker(settings));
}
