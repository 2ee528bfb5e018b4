/** @module Test helpers that apply a kind's edits to file content in memory. */
import { expect } from "vitest";
import type { Plain, PlainObject } from "../../../../values/plain-data.ts";
import { serializeClaimKey } from "../../claim.ts";
import type { StepKind } from "../../kind.ts";
import { textFile } from "./files.ts";

export function createEditTester(kind: StepKind<unknown, Plain>, defaults: PlainObject = {}) {
  const unset = Object.fromEntries(Object.keys(kind.schema.attributes).map((name) => [name, null]));
  const desired = (settings: PlainObject) => ({ ...unset, id: "id", path: "/f", ...defaults, ...settings });
  const found = (text: string) => ({ state: "present", facts: textFile(text) }) as const;
  return {
    /**
     * Returns the edited content, `unchanged`, or the detail of the refusal. It also asserts that the edit is
     * idempotent.
     */
    edit(text: string, settings: PlainObject = {}): string {
      const [operation] = kind.operate(desired(settings), found(text));
      if (operation?.do !== "put") return operation?.do === "refuse" ? operation.detail : "unchanged";
      expect(kind.operate(desired(settings), found(String(operation.content)))).toEqual([]);
      return String(operation.content);
    },
    /** Returns the content after the removal of a step that has created all of its parents. */
    remove(text: string, settings: PlainObject = {}): string {
      const parents = kind.parents!(desired(settings), textFile(text)).map(({ key }) =>
        serializeClaimKey(key),
      );
      const [operation] = kind.remove(desired(settings), found(text), false, undefined, parents);
      return operation?.do === "put" ? String(operation.content) : "unchanged";
    },
    /** Returns the summaries of the diagnostics from the plan check. */
    planned: (text: string, settings: PlainObject = {}) =>
      kind.planCheck!(desired(settings), found(text)).map(({ summary }) => summary),
    imported: (text: string, identity: string) =>
      kind.observe(textFile(text), { ...unset, ...kind.imported!(identity) }),
  };
}
