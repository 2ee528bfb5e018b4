/**
 * @module Follows the content of files through the edits of one run. Thirty steps that edit one file then need one copy,
 * and a file is still recognised as delivered after its later edits have been removed.
 */

import { getHostRecord, type StepScope } from "../ownership/step-scope.ts";

/** The origin of content that needs no copy, because this run has written all of it or has copied the file. */
export const savedOrigin = "saved";

/** Maps the SHA-256 hash of written content to the hash that the file had before the run edited it, or to {@link savedOrigin}. */
export type ContentOrigins = Map<string, string>;

const originsByHost = new WeakMap<object, ContentOrigins>();

export const getContentOrigins = (scope: StepScope): ContentOrigins =>
  originsByHost.getOrInsertComputed(getHostRecord(scope), () => new Map());
