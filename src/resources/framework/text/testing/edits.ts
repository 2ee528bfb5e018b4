/**
 * @module What a kind makes of a file's content, for tests.
 */
import { expect } from "vitest";
import type { Plain, PlainObject } from "../../../../values/plain.ts";
import type { StepKind } from "../../kind.ts";
import { textFile } from "./files.ts";

export function editsOf(kind: StepKind<unknown, Plain>, standard: PlainObject = {}) {
  const unset = Object.fromEntries(Object.keys(kind.schema.attributes).map((name) => [name, null]));
  const want = (settings: PlainObject) => ({ ...unset, id: "id", path: "/f", ...standard, ...settings });
  const found = (text: string) => ({ state: "present", facts: textFile(text) }) as const;
  return {
    /** The new content, which a second run must leave alone; `unchanged`; or why it is refused. */
    edit(text: string, settings: PlainObject = {}): string {
      const [operation] = kind.operate(want(settings), found(text));
      if (operation?.do !== "put") return operation?.do === "refuse" ? operation.detail : "unchanged";
      expect(kind.operate(want(settings), found(String(operation.content)))).toEqual([]);
      return String(operation.content);
    },
    /** Summaries of what a plan reports. */
    planned: (text: string, settings: PlainObject = {}) =>
      kind.planCheck!(want(settings), found(text)).map(({ summary }) => summary),
    imported: (text: string, identity: string) =>
      kind.observe(textFile(text), { ...unset, ...kind.imported!(identity) }),
  };
}
