/** @module Compares the Jinja engine with results that were recorded from Ansible. A recorded null is an error. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { JinjaError } from "../../../src/lang/jinja/index.ts";
import { evaluateCase, jinjaCases, recordPath } from "./cases.ts";

const recorded: Record<string, string | null> = JSON.parse(readFileSync(recordPath, "utf8"));

describe("the Jinja engine", () => {
  it.for(jinjaCases.filter(({ form }) => form !== "unsupported"))("agrees with Ansible on $title", (one) => {
    const expected = recorded[one.title];
    expect(evaluateCase(one)).toEqual(expected === null ? expect.any(JinjaError) : expected);
  });

  it.for(jinjaCases.filter(({ form }) => form === "unsupported"))(
    "rejects $source, which Ansible accepts",
    (one) => {
      expect(recorded[one.title]).toBeTypeOf("string");
      expect(evaluateCase(one)).toMatchObject({ kind: "unsupported", line: 1 });
    },
  );
});
