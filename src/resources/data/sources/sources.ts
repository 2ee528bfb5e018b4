/**
 * @module All data sources.
 */
import { commandData } from "./command.ts";
import type { DataSource } from "./data-source.ts";
import { factsData } from "./facts.ts";
import { fileData } from "./file.ts";

/** By type: `conn3x_file`. */
export const dataSources: ReadonlyMap<string, DataSource> = new Map(
  [fileData, commandData, factsData].map((source) => [source.type, source]),
);
