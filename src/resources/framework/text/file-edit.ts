/** @module Applies the operations of a step to a copy of a file's content, without a host. */
import type { PlainObject } from "../../../values/plain-data.ts";
import type { Operation } from "../operation.ts";

/** The edit of a step that manages part of one file. The core uses it to compare the steps that edit the same file. */
export interface FileEdit {
  /** Returns the path of the file as it is configured. */
  readonly getPath: (object: PlainObject) => string;
  /** Returns the content after applying the step, or undefined if the edit is refused or a setting is unknown. */
  readonly apply: (object: PlainObject, content: Buffer) => Buffer | undefined;
  /** Returns the content after removing the step, or undefined if the edit is refused. */
  readonly remove: (object: PlainObject, content: Buffer) => Buffer | undefined;
}

/** Returns the content that a file has after the operations, or undefined if one of them is a refusal. */
export function getContentAfter(operations: readonly Operation[], content: Buffer): Buffer | undefined {
  if (operations.some((operation) => operation.do === "refuse")) return undefined;
  const written = operations.findLast((operation) => operation.do === "put")?.content;
  return Buffer.isBuffer(written) ? written : content;
}
