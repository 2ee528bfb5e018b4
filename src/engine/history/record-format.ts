/** @module Encodes and decodes the parts of a record. Stored data is validated, because any user may have written it. */
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { asObject, isJsonObject, isStringArray } from "../../values/json/json-tree.ts";
import type { HostInMaintenance } from "../apply-outcome.ts";
import { BackendError } from "../state/state-backend.ts";
import type { RecordPart } from "./history-store.ts";
import type { ChangeGroup, RunIndex, RunSummary } from "./run-record.ts";

/** The content of each part of a record. */
export interface RecordContent {
  readonly summary: RunSummary;
  readonly index: RunIndex;
  readonly changes: readonly ChangeGroup[];
  readonly maintenance: readonly HostInMaintenance[];
}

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
    return format === formatVersion && validators[part](content) ? content : undefined;
  } catch {
    return undefined;
  }
}

type Validator = (json: unknown) => boolean;

const isString: Validator = (json) => typeof json === "string";
const isStrings: Validator = (json) => isStringArray(json);
const isTime: Validator = (json) => typeof json === "string" && !Number.isNaN(Date.parse(json));
const optional =
  (isValid: Validator): Validator =>
  (json) =>
    json === undefined || isValid(json);
const listOf =
  (isValid: Validator): Validator =>
  (json) =>
    Array.isArray(json) && json.every(isValid);
const objectWith =
  (fields: Readonly<Record<string, Validator>>): Validator =>
  (json) =>
    isJsonObject(json) && Object.entries(fields).every(([name, isValid]) => isValid(json[name]));

const isReason = objectWith({
  kind: isString,
  aspect: optional(isString),
  settings: optional(isStrings),
  dependencies: optional(isStrings),
});

const validators: Readonly<Record<RecordPart, Validator>> = {
  summary: objectWith({
    id: isString,
    operation: isString,
    status: isString,
    started: isTime,
    finished: optional(isTime),
    user: isString,
    machine: isString,
    command: isStrings,
    engine: isString,
    workspace: isString,
    version: isString,
    git: optional(objectWith({ commit: isString })),
    approval: isString,
    approver: optional(isString),
    hosts: Number.isInteger,
    results: (json) => isJsonObject(json) && Object.values(asObject(json)).every(Number.isInteger),
    errors: isStrings,
  }),
  index: objectWith({
    hosts: isStrings,
    steps: isStrings,
    coverage: optional(objectWith({ hosts: isStrings, scope: isString })),
  }),
  maintenance: listOf(objectWith({ circuit: isString, block: isString, host: isString })),
  changes: listOf(
    objectWith({
      step: isString,
      hosts: isStrings,
      type: optional(isString),
      action: isString,
      reasons: optional(listOf(isReason)),
      result: isString,
      error: optional(isString),
      movedFrom: optional(isString),
    }),
  ),
};

/** Describes an error from a store in one or more sentences. `name` is the name of the store. */
export const describeStoreError = (error: unknown, name: string): string =>
  error instanceof BackendError ? error.message : `${name}: ${systemErrorSentence(error)}`;
