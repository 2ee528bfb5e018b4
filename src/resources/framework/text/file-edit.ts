/** @module Applies the operations of a step to a copy of a file's content, without a host. */

import type { Claim } from "../../../model/claim.ts";
import type { FileDiff } from "../../../revision/file-diff.ts";
import type { Plain, PlainObject } from "../../../values/plain-data.ts";
import { toPlanRequest, toReadRequest } from "../hook-requests.ts";
import type { StepKind } from "../kind.ts";
import { hasUnknown } from "../known-setting-values.ts";
import type { Operation } from "../operation.ts";
import { claimEdit, claimPath } from "../paths/path-claims.ts";
import { buildApplyOperations, buildDeleteOperations } from "../step-lifecycle.ts";
import { diffEditedFiles } from "./file-diffs.ts";
import type { TextFile } from "./text-file.ts";
import { fileExists } from "./write.ts";

/**
 * Returns a file's content after applying a step that edits it, or undefined if the edit is refused or a setting is
 * unknown. The facts of the kind must be a `TextFile`.
 */
export const applyEdit = (kind: StepKind, object: PlainObject, content: Buffer): Buffer | undefined =>
  toPlanRequest(kind, object).known &&
  getContentAfter(
    buildApplyOperations(kind, { object: withUnknownAsNull(object), found: asFound(content) }),
    content,
  );

/** Like {@link applyEdit}, but returns the content after removing the step. */
export const removeEdit = (kind: StepKind, object: PlainObject, content: Buffer): Buffer | undefined =>
  toPlanRequest(kind, object).known &&
  getContentAfter(
    buildDeleteOperations(kind, { prior: withUnknownAsNull(object), found: asFound(content) }),
    content,
  );

interface DiffInput {
  readonly object: PlainObject;
  readonly facts: unknown;
  /** Returns the operations that apply or remove the object, whose unknown attributes are null. */
  readonly getOperations: (known: PlainObject) => readonly Operation[];
}

/** Returns the lines that would change in the files of `plan.editedFiles`, or an empty list while a setting is unknown. */
export function diffStepFiles(
  kind: StepKind,
  { object, facts, getOperations }: DiffInput,
): readonly FileDiff[] {
  // The diff is also shown if the step may be skipped, because the plan must show every possible change.
  if (toPlanRequest(kind, { ...object, when: null }).known === undefined) return [];
  const files = kind.plan!.editedFiles!(toReadRequest(kind, object, facts));
  return diffEditedFiles(files, getOperations(withUnknownAsNull(object)));
}

const asFound = (content: Buffer) => ({ state: "present", facts: { content } }) as const;

const withUnknownAsNull = (object: PlainObject): PlainObject =>
  Object.fromEntries(Object.entries(object).map(([name, value]) => [name, hasUnknown(value) ? null : value]));

/** Returns the content that a file has after the operations, or undefined if one of them is a refusal. */
function getContentAfter(operations: readonly Operation[], content: Buffer): Buffer | undefined {
  if (operations.some((operation) => operation.do === "refuse")) return undefined;
  const written = operations.findLast((operation) => operation.do === "put")?.content;
  return Buffer.isBuffer(written) ? written : content;
}

/**
 * Returns the claims of a step that manages one part of the file in its `path` setting.
 *
 * @param part a key segment that names the part
 * @param write returns the step's operations for a file. It is undefined while a setting is unknown.
 */
export function claimFilePart(
  {
    path,
    state,
    create,
    follow,
  }: { readonly path: string } & { readonly [K in "state" | "create" | "follow"]?: Plain | undefined },
  part: string,
  write: ((facts: TextFile) => readonly Operation[]) | undefined,
  file?: TextFile,
): readonly Claim[] {
  const [isAbsent, followsLinks] = [state === "absent", follow === true];
  const edit = (content: Buffer) => write && getContentAfter(write({ content }), content);
  const checkPosition = (content: Buffer) =>
    write?.({ content })
      .filter((operation) => operation.do === "refuse")
      .find(({ isAboutPosition }) => isAboutPosition);
  return [
    ...(isAbsent
      ? []
      : claimPath(path, {
          role: create ? "creates-if-missing" : "needs",
          type: "file",
          followsLinks,
          exists: fileExists(file),
        })),
    claimEdit(path, part, { edit, checkPosition, isAbsent, followsLinks, setting: "path" }),
  ];
}
