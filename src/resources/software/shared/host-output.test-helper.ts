/**
 * @module Calls a kind with the facts that it parses from a host's output, for table-driven tests.
 */
import { expect } from "vitest";
import type { Plain, PlainObject } from "../../../values/plain-data.ts";
import type { StepKind } from "../../framework/kind.ts";
import { testObject } from "../../framework/testing/test-object.ts";

/**
 * Returns helpers that call a kind with the facts parsed from fixed host output.
 *
 * @param stdout the output of the kind's query for one object
 */
export function withHostOutput(kind: StepKind<unknown, Plain>, stdout: Buffer) {
  /** Returns the object and the result of its query, which are the first arguments of `operate` and `remove`. */
  function read(settings: PlainObject) {
    const object = testObject(kind, settings);
    const [found] = kind.facts.parse(stdout, [kind.facts.subject(object)]);
    if (found?.state !== "present") throw new Error("The output contains no facts about the object.");
    return [object, found] as const;
  }

  /** Returns the object as a refresh would store it. */
  function observe(settings: PlainObject): PlainObject {
    const [object, { facts }] = read(settings);
    return kind.observe(facts, object);
  }

  return { read, observe };
}

/** Returns a pattern for `toMatchObject` that matches an operation whose script contains the text. */
export const scriptContaining = (text: string) => ({
  do: "script",
  script: { text: expect.stringContaining(text) },
});
