/** @module Encodes and decodes the parts of a record. Stored data is validated, because any user may have written it. */
import { is } from "valibot";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { BackendError } from "../state/state-backend.ts";
import type { RecordPart } from "./history-store.ts";
import { partSchemas, type RecordContent } from "./run-record.ts";

const formatVersion = 1;

export const formatPart = <Part extends RecordPart>(part: Part, content: RecordContent[Part]): string =>
  `${JSON.stringify({ format: formatVersion, [part]: content })}\n`;

/** Parses a part of a record. Returns undefined if it is damaged, has another format version or is not a record. */
export function parsePart<Part extends RecordPart>(
  part: Part,
  text: string,
): RecordContent[Part] | undefined {
  try {
    const { format, [part]: content } = JSON.parse(text);
    return format === formatVersion && is(partSchemas[part], content)
      ? (content as RecordContent[Part])
      : undefined;
  } catch {
    return undefined;
  }
}

/** Describes an error from a store in one or more sentences. `name` is the name of the store. */
export const describeStoreError = (error: unknown, name: string): string =>
  error instanceof BackendError ? error.message : `${name}: ${systemErrorSentence(error)}`;
