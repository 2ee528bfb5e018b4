/** @module Determines which content on a host an earlier apply has written, from the stored object and the latest facts. */

import { isDeepStrictEqual } from "node:util";
import type { Claim } from "../../model/claim.ts";
import { isSameKey, pathKey, propertyKey } from "../../model/key.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import { metadataSettingNames } from "../../resources/framework/paths/settings.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  observeObject,
} from "../../resources/framework/step-lifecycle.ts";
import { once } from "../../values/memoize.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { attributeEntries } from "../../values/schema/schema.ts";
import { findFile } from "../later-edits/conceal-edits.ts";
import { belongsToInstance } from "../read/step-facts.ts";
import type { EditedFileRecords } from "../stored/edited-file-records.ts";
import type { ContentOrigins } from "./content-origins.ts";

/** What the last apply of a step has left on its host. */
export interface LastWrite {
  /** Checks whether the object is still as it was applied, apart from its owner and mode. */
  isIntact(): boolean;
  /** Checks whether a file that the step delivers still has the content that the step and its later edits gave it. */
  hasDelivered(path: string): boolean;
  /** Returns the hash of that content, or undefined if the step has not delivered a regular file at the path. */
  getWrittenHash(path: string): string | undefined;
  /**
   * Returns the content of an edited file without the part that the step has written.
   *
   * @param target the path of the file, or the `work` key of the command that writes it
   */
  omitOwnPart(target: string, content: Buffer): Buffer;
}

/** The evidence for a step that has not written anything yet. */
export const noWrite: LastWrite = {
  isIntact: () => false,
  hasDelivered: () => false,
  getWrittenHash: () => undefined,
  omitOwnPart: (_, content) => content,
};

interface Evidence {
  readonly kind: StepKind;
  /** The object as it was last applied. */
  readonly applied: PlainObject;
  readonly found: ReadResult<unknown>;
  readonly editedFiles: EditedFileRecords | undefined;
  readonly origins: ContentOrigins;
  /** Checks whether a failed handler has given a file the content of an earlier apply again (rule C24). */
  readonly isReverted: (path: string) => boolean;
  /** Returns the claims of the applied object. */
  readonly listClaims: () => readonly Claim[];
}

export function describeLastWrite(evidence: Evidence): LastWrite {
  const { kind, applied, found, editedFiles, origins, isReverted, listClaims } = evidence;
  const isIntact = once(() => {
    if (found.state !== "present" || hasDrifted(kind, applied, found.facts)) return false;
    return !wouldRewrite(kind, applied, found);
  });
  const listDeletions = once(() => buildDeleteOperations(kind, { prior: applied, found }));
  return {
    isIntact,
    hasDelivered(path) {
      if (isReverted(path)) return true;
      const { delivered, actual } = findFile(kind, applied, found, path) ?? {};
      if (actual === undefined) return false;
      const own = [delivered, editedFiles?.get(path)?.edited];
      return own.includes(actual) || own.includes(origins.get(actual) ?? actual);
    },
    getWrittenHash: (path) =>
      editedFiles?.get(path)?.edited ?? findFile(kind, applied, found, path)?.delivered,
    // The step's own part is the whole file if it claims that, and otherwise the part that its removal would take away.
    omitOwnPart(target, content) {
      if (!isIntact()) return content;
      if (listClaims().some((claim) => setsWholeFile(claim, target))) return Buffer.alloc(0);
      const remainders = listDeletions().map((operation) => findRemainder(operation, target));
      return remainders.find((remainder) => remainder !== undefined) ?? content;
    },
  };
}

const setsWholeFile = ({ key, role }: Claim, path: string): boolean =>
  role === "sets" && isSameKey(key, propertyKey(pathKey(path), "content"));

/** Returns the content that an operation leaves in a file, or undefined if it does not change that file. */
function findRemainder(operation: Operation, target: string): Buffer | undefined {
  switch (operation.do) {
    case "put":
      return operation.path === target && Buffer.isBuffer(operation.content) ? operation.content : undefined;
    case "command":
      return operation.work === target ? operation.stdin : undefined;
    case "script":
      return (operation.deletesFile ?? operation.work) === target ? Buffer.alloc(0) : undefined;
    default:
      return undefined;
  }
}

function hasDrifted(kind: StepKind, applied: PlainObject, facts: unknown): boolean {
  if (!belongsToInstance(kind, facts, applied, true)) return true;
  const observed = observeObject(kind, applied, facts);
  const metadata: readonly string[] = metadataSettingNames;
  return attributeEntries(kind.schema).some(([name, attribute]) => {
    const expected = applied[name] ?? null;
    if (!attribute.observed || expected === null || metadata.includes(name)) return false;
    const actual = observed[name] ?? null;
    return !isDeepStrictEqual(expected, actual) && !attribute.equivalent?.(expected, actual);
  });
}

/** Checks whether the last applied settings would change a file again, as they do for a line that the kind does not report. */
function wouldRewrite(kind: StepKind, applied: PlainObject, found: ReadResult<unknown>): boolean {
  // The stored object lacks the values of write-only settings.
  if (attributeEntries(kind.schema).some(([, { writeOnly }]) => writeOnly !== undefined)) return false;
  return buildApplyOperations(kind, { object: applied, found, prior: applied }).some((operation) => {
    if (operation.do !== "put" || !Buffer.isBuffer(operation.content)) return false;
    return operation.oldContent?.equals(operation.content) === false;
  });
}
