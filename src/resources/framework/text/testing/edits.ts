/** @module Test helpers that apply a kind's edits to file content in memory. */
import { expect } from "vitest";
import { isPathKey } from "../../../../model/key.ts";
import type { PlainObject } from "../../../../values/plain-data.ts";
import { toReadRequest, withoutUndefined } from "../../hook-requests.ts";
import type { StepKind } from "../../kind.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  checkStep,
  observeObject,
} from "../../step-lifecycle.ts";
import { asEditedFile } from "../text-file.ts";
import { regularFile, textFile } from "./files.ts";

export function createEditTester(kind: StepKind, defaults: PlainObject = {}) {
  const unset = Object.fromEntries(Object.keys(kind.schema.attributes).map((name) => [name, null]));
  const desired = (settings: PlainObject) => ({ ...unset, id: "id", path: "/f", ...defaults, ...settings });
  const found = (text: string) => ({ state: "present", facts: textFile(text) }) as const;
  return {
    /**
     * Returns the edited content, `unchanged`, or the detail of the refusal. It also asserts that the edit is
     * idempotent.
     */
    edit(text: string, settings: PlainObject = {}): string {
      const [operation] = buildApplyOperations(kind, { object: desired(settings), found: found(text) });
      if (operation?.do !== "put") return operation?.do === "refuse" ? operation.detail : "unchanged";
      expect(
        buildApplyOperations(kind, { object: desired(settings), found: found(String(operation.content)) }),
      ).toEqual([]);
      return String(operation.content);
    },
    /** Reads a file as an editing kind does, and returns its bytes after the edit or the reason for the refusal. */
    editBytes(content: Buffer, settings: PlainObject = {}): Buffer | string {
      const file = asEditedFile({ state: "present", facts: { ...regularFile, content } });
      if (file.state === "unreadable") return file.why;
      const [operation] = buildApplyOperations(kind, { object: desired(settings), found: file });
      if (operation?.do === "refuse") return operation.detail;
      return operation?.do === "put" ? (operation.content as Buffer) : content;
    },
    /** Returns the content after the removal of a step that has created all of its parents. */
    remove(text: string, settings: PlainObject = {}): string {
      const created = kind.occupies.claims!({
        ...toReadRequest(kind, desired(settings), textFile(text)),
        realNames: undefined,
      })
        .map(({ key }) => key)
        .filter((key) => !isPathKey(key));
      const [operation] = buildDeleteOperations(kind, {
        prior: desired(settings),
        found: found(text),
        ownership: { created, kept: [] },
      });
      return operation?.do === "put" ? String(operation.content) : "unchanged";
    },
    /** Returns the summaries of the diagnostics from the plan check. */
    planned: (text: string, settings: PlainObject = {}) =>
      checkStep(kind, { object: desired(settings), found: found(text) }).map(({ summary }) => summary),
    imported: (text: string, identity: string) =>
      observeObject(
        kind,
        { ...unset, ...withoutUndefined(kind.import!.parse({ id: identity })) },
        textFile(text),
      ),
  };
}
