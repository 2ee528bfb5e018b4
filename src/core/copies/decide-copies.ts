/**
 * @module Decides which operations must copy a file first, because they may destroy content that Conn3x did not write (rule P9).
 * The host then skips the files that would lose nothing, such as the unmodified file of a package.
 */

import type { CopyRequest } from "../../host/shell/copies/copy-request.ts";
import { hasOwnEvidence, mayKeepCopies } from "../../host/shell/copies/keep-copy.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import {
  type CommandOperation,
  type Operation,
  type PutOperation,
  quickScript,
  type ScriptOperation,
} from "../../resources/framework/operation.ts";
import { getOwnPath } from "../../resources/framework/paths/path-traits.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { computeSha256 } from "../../values/sha256.ts";
import { findFile } from "../later-edits/conceal-edits.ts";
import { type ContentOrigins, savedOrigin } from "./content-origins.ts";
import { keepsEntries } from "./keeps-entries.ts";
import type { LastWrite } from "./last-write.ts";
import type { CopyingOperation } from "./pending-copies.ts";

export interface CopyEvidence {
  readonly kind: StepKind;
  /** The desired object, or the stored one for a removal. */
  readonly object: PlainObject;
  readonly found: ReadResult<unknown>;
  readonly lastWrite: LastWrite;
  readonly origins: ContentOrigins;
}

/** An operation that needs a copy. */
export interface CopyDecision {
  readonly operation: CopyingOperation;
  readonly unlessIntact?: CopyRequest["unlessIntact"];
}

/** Returns the operations that need a copy, and records the origin of the content that the operations write. */
export function decideCopies(
  evidence: CopyEvidence,
  operations: readonly Operation[],
): readonly CopyDecision[] {
  return operations.flatMap((operation): readonly CopyDecision[] => {
    if (operation.do === "script") return decideScriptCopy(evidence, operation);
    if (operation.do === "trial")
      return decideScriptCopy(evidence, quickScript(operation.purpose, operation.change));
    if (operation.do === "command") return replacesForeignContent(evidence, operation) ? [{ operation }] : [];
    if (operation.do !== "put") return [];
    const isCopied = overwritesForeignContent(evidence, operation);
    recordOrigin(evidence.origins, operation, isCopied);
    return isCopied ? [{ operation }] : [];
  });
}

function overwritesForeignContent(evidence: CopyEvidence, put: PutOperation): boolean {
  const { kind, lastWrite, origins } = evidence;
  const { path, content, original, oldContent } = put;
  if (put.isNew || original === "") return false;
  if (original !== undefined && origins.get(original) === savedOrigin) return false;
  if (kind.delivery !== undefined) return isForeignFile(evidence, path) && !keepsContent(evidence, path);
  if (oldContent === undefined || !Buffer.isBuffer(content)) return !lastWrite.isIntact();
  return losesForeignEntries(lastWrite, path, oldContent, content);
}

function replacesForeignContent({ lastWrite }: CopyEvidence, command: CommandOperation): boolean {
  const { oldContent, stdin, work } = command;
  if (oldContent === undefined || stdin === undefined || work === undefined) return false;
  return losesForeignEntries(lastWrite, work, oldContent, stdin);
}

function losesForeignEntries(lastWrite: LastWrite, target: string, old: Buffer, edited: Buffer): boolean {
  if (keepsEntries(old, edited)) return false;
  return !keepsEntries(lastWrite.omitOwnPart(target, old), edited);
}

function decideScriptCopy(evidence: CopyEvidence, operation: ScriptOperation): readonly CopyDecision[] {
  const { kind, object, found, lastWrite } = evidence;
  if (hasOwnEvidence(operation.script.text)) return [{ operation }];
  // The facts do not cover the paths that a step no longer manages, so the host compares them.
  if (operation.releasesPaths) {
    const unverified = operation.changedPaths!.filter((path) => !lastWrite.hasDelivered(path));
    const unlessIntact = new Map(unverified.map((path) => [path, lastWrite.getWrittenHash(path)]));
    return unverified.length === 0 ? [] : [{ operation, unlessIntact }];
  }
  if (!mayKeepCopies(operation.script.text)) return [];
  if (kind.delivery === undefined) return lastWrite.isIntact() ? [] : [{ operation }];
  const paths = operation.changedPaths ?? [getOwnPath(object)!];
  const isForeign = found.state === "present" && paths.some((path) => isForeignFile(evidence, path));
  return isForeign ? [{ operation }] : [];
}

const getHashes = ({ kind, object, found }: CopyEvidence, path: string) =>
  findFile(kind, object, found, path);

/** Checks whether a path of a step that delivers files has other content than Conn3x has written there. */
function isForeignFile(evidence: CopyEvidence, path: string): boolean {
  const { actual = "" } = getHashes(evidence, path) ?? {};
  return evidence.origins.get(actual) !== savedOrigin && !evidence.lastWrite.hasDelivered(path);
}

/** Checks whether a delivered file is only written again for the sake of its owner or mode. */
function keepsContent(evidence: CopyEvidence, path: string): boolean {
  const { delivered, actual } = getHashes(evidence, path) ?? {};
  return actual !== undefined && actual === delivered;
}

/** Only edits are recorded. Equal content in two whole files, as in a tree, says nothing about their origin. */
function recordOrigin(origins: ContentOrigins, { original, content }: PutOperation, isCopied: boolean): void {
  if (original === undefined || !Buffer.isBuffer(content)) return;
  const origin = isCopied || original === "" ? savedOrigin : (origins.get(original) ?? original);
  origins.set(computeSha256(content), origin);
}
