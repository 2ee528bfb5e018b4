/** @module Encodes the part of a delivering step's private data that describes the files that later steps edit. */
import { asObject, type Json, type JsonObject, textAt } from "../../values/json/json-tree.ts";

/** The result of the later edits of one delivered file. */
export interface EditedFileRecord {
  /** The SHA-256 of the content before the edits. */
  readonly delivered: string;
  /** The SHA-256 of the content after the edits. It is undefined while an edit is left to its own step. */
  readonly edited: string | undefined;
}

/** The records of one delivering step, keyed by the normalised path of the file. */
export type EditedFileRecords = ReadonlyMap<string, EditedFileRecord>;

/** Converts the records to JSON. */
export const editedFilesToJson = (records: EditedFileRecords): JsonObject =>
  Object.fromEntries(
    [...records].map(([path, { delivered, edited }]) => [path, { delivered, edited: edited ?? null }]),
  );

/** Decodes the records. Invalid records are ignored. */
export const editedFilesFromJson = (json: Json): EditedFileRecords =>
  new Map(
    Object.entries(asObject(json)).flatMap(([path, record]) => {
      const delivered = textAt(record, "delivered");
      return delivered === undefined
        ? []
        : [[path, { delivered, edited: textAt(record, "edited") }] as const];
    }),
  );
