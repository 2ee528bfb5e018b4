/**
 * @module Calls a kind with the facts that it parses from a host's output, for table-driven tests.
 */
import { expect } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { withDefaults } from "../../framework/hook-requests.ts";
import type { StepKind } from "../../framework/kind.ts";
import { observeObject } from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";

/**
 * Returns helpers that call a kind with the facts parsed from fixed host output.
 *
 * @param stdout the output of the kind's query for one object
 */
export function withHostOutput(kind: StepKind, stdout: Buffer) {
  /** Returns the object and the result of its query, which are the input of `buildApplyOperations`. */
  function read(settings: PlainObject) {
    const object = testObject(kind, settings);
    const [found] = kind.read.query.parse(stdout, [kind.read.query.subject(withDefaults(kind, object))]);
    if (found?.state !== "present") throw new Error("The output contains no facts about the object.");
    return { object, found };
  }

  /** Returns the object as a refresh would store it. */
  function observe(settings: PlainObject): PlainObject {
    const { object, found } = read(settings);
    return observeObject(kind, object, found.facts);
  }

  return { read, observe };
}

/** Returns a pattern for `toMatchObject` that matches an operation whose script contains the text. */
export const scriptContaining = (text: string) => ({
  do: "script",
  script: { text: expect.stringContaining(text) },
});

/** Converts the result of `read` into the input of `buildDeleteOperations`. */
export const asRemoval = <F>({ object, found }: { object: PlainObject; found: F }) => ({
  prior: object,
  found,
});
