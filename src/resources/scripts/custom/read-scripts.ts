/**
 * @module Runs the reading scripts of all objects of a kind in one request, each in a subshell, and separates their answers.
 */

import { raw, type Script, script } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { notKnownYet } from "../../framework/obstacles.ts";
import { knownSettings } from "../../framework/plain-settings.ts";
import { AnswerError, type FactQuery, type Found } from "../../framework/reading.ts";
import { askRecords, parseRecords } from "../../framework/sections.ts";
import { masker } from "../command/secrets.ts";

export interface ScriptResult {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

interface Reader<F> {
  /** Names of the settings that the other two get; objects in which these are equal are read once. */
  readonly settings: readonly string[];
  /** Text for `/bin/sh`. */
  readonly script: (settings: PlainObject) => string;
  readonly interpret: (result: ScriptResult, settings: PlainObject) => Found<F>;
}

/** Seconds for a read where `timeout` is not set. */
export const readTimeout = 20;

const defineRead = script`c3x_read() {
  c3x_section stdout
  { c3x_errors=$(eval "set --; $1" 2>&1 >&3 3>&- </dev/null); c3x_status=$?; } 3>&1
  c3x_section status "$c3x_status"; c3x_section stderr "$c3x_errors"
}`;

/** Another user gets a pipe of its own: a process of theirs that kept ours could write into the answers of later objects. */
const isolation = ({ user }: PlainObject): Script => raw(typeof user === "string" ? " | cat" : "");

export const readByScripts = <F>(reader: Reader<F>): FactQuery<F, PlainObject | null> => ({
  subject: (object) => knownSettings(object, [...reader.settings, "timeout"]),
  ownChannel: (subjects) => ({
    timeout: Math.max(...subjects.map((subject) => Number(subject?.timeout ?? readTimeout))),
  }),
  ask(subjects) {
    const reads = subjects.flatMap((subject) =>
      subject === null ? [] : script`c3x_read ${reader.script(subject)}${isolation(subject)}`,
    );
    return reads.length === 0 ? raw("") : askRecords(reads, defineRead);
  },
  parse(answer, subjects) {
    const results = parseResults(answer, subjects.filter((subject) => subject !== null).length).values();
    return subjects.map((subject) =>
      subject === null ? notKnownYet : reader.interpret(results.next().value!, subject),
    );
  },
});

function parseResults(answer: Buffer, count: number): readonly ScriptResult[] {
  try {
    return parseRecords(answer, count).map((record) => ({
      status: Number(record.get("status")),
      stdout: record.get("stdout") ?? "",
      stderr: record.get("stderr") ?? "",
    }));
  } catch (cause) {
    throw new AnswerError("could not be read: its script did not come to an end", { cause });
  }
}

/** The result of a read that failed, with the last lines of its errors and without the secrets of `settings`. */
export function failedRead(
  what: string,
  { status, stderr }: ScriptResult,
  settings: PlainObject,
): Found<never> {
  const errors = masker(settings)(stderr).trim().split("\n").slice(-3).join("; ").replace(/\.$/, "");
  return {
    state: "unreadable",
    why: `could not be read: ${what} ended with status ${status}${errors && `: ${errors}`}`,
  };
}
