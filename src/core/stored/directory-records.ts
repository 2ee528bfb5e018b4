/** @module Converts the origins of an instance's directories to and from the JSON of the private data. */
import { asObject, type Json, type JsonObject } from "../../values/json/json-tree.ts";

const origins = [
  // Conn3x created the directory for this instance.
  "created",
  // Conn3x created the directory for another instance.
  "inherited",
  // The directory existed before this instance filled it.
  "existing",
] as const;

/** How a directory that an instance uses came to exist. */
export type DirectoryOrigin = (typeof origins)[number];

/** The origins of the directories that lead to an instance's paths, keyed by physical path. */
export type DirectoryRecords = ReadonlyMap<string, DirectoryOrigin>;

/** Converts the records to JSON. */
export const directoriesToJson = (records: DirectoryRecords): JsonObject => Object.fromEntries(records);

/** Parses the records. Invalid entries are ignored. */
export const directoriesFromJson = (json: Json): DirectoryRecords =>
  new Map(
    Object.entries(asObject(json)).flatMap(([path, value]) => {
      const origin = origins.find((one) => one === value);
      return origin === undefined || !/^\/[^\0]+$/.test(path) ? [] : [[path, origin] as const];
    }),
  );
