/**
 * @module Runs the reading scripts of all objects of a kind in one request, each in a subshell, and separates their answers.
 */

import {
  buildRecordsScript,
  type FactQuery,
  notKnownYet,
  type Plain,
  parseRecords,
  type ReadResult,
  ResponseError,
  raw,
  type Script,
  script,
  takeCauseLines,
  unreadable,
} from "../../framework/index.ts";
import { createOutputMasker, type SecretSettings } from "../command/secrets.ts";
import readFunction from "./read-scripts.sh";

export interface ScriptResult {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** The settings that a read script depends on. Objects in which they are equal are read once. */
export type ScriptSubject = { readonly timeout: number | null; readonly user?: string | null };

interface ScriptReader<F, Q, O> {
  /** Returns the subject, or null while one of its settings is unknown. */
  readonly subject: (settings: O) => Q | null;
  /** Returns the text for `/bin/sh`. */
  readonly script: (subject: Q) => string;
  readonly interpret: (result: ScriptResult, subject: Q) => ReadResult<F>;
}

/** Seconds for a read where `timeout` is not set. */
export const defaultReadTimeout = 20;

/** Another user gets a pipe of its own: a process of theirs that kept ours could write into the answers of later objects. */
const isolateOutput = ({ user }: ScriptSubject): Script => raw(typeof user === "string" ? " | cat" : "");

export const defineScriptQuery = <F, Q extends ScriptSubject & Plain, O>(
  reader: ScriptReader<F, Q, O>,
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

function parseResults(output: Buffer, count: number): readonly ScriptResult[] {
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

/** The result of a read that failed, with the last lines of its errors and without the secrets of `settings`. */
export function toReadFailure(
  scriptName: string,
  { status, stderr }: ScriptResult,
  settings: SecretSettings,
): ReadResult<never> {
  const { text, cause } = takeCauseLines(stderr);
  const errors = createOutputMasker(settings)(text)
    .trim()
    .split("\n")
    .slice(-3)
    .join("; ")
    .replace(/\.$/, "");
  const outcome = cause === "not-started" ? "could not be started" : `failed with exit status ${status}`;
  return unreadable(`could not be read: ${scriptName} ${outcome}${errors && `: ${errors}`}`, cause);
}
