/** @module Parses source files in HCL or JSON syntax into syntax trees. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { SourceFile } from "../../diagnostics/source.ts";
import { parseFile } from "../../lang/hcl/parse/parse.ts";
import type { KindRegistry } from "../declare/declaration.ts";
import { parseJsonFile } from "../json/block-body.ts";
import type { ParsedFile } from "../model.ts";
import { type MergedSources, mergeOverrideFiles } from "../overrides/merge-override-files.ts";
import { isJsonSource } from "./configuration-files.ts";

export interface ParsedSources {
  /** The files as written. */
  readonly sources: readonly ParsedFile[];
  readonly merged: MergedSources;
  /** The syntax errors in all files. */
  readonly diagnostics: readonly Diagnostic[];
  /** The files whose block structure could not be recovered after a syntax error. */
  readonly unclear: ReadonlySet<SourceFile>;
}

/**
 * Parses each file as HCL or JSON, depending on its name, and merges the override files.
 *
 * @param files the files in load order, excluding files that the compiler generated
 */
export function parseSources(files: readonly SourceFile[], kinds: KindRegistry): ParsedSources {
  const diagnostics: Diagnostic[] = [];
  const unclear = new Set<SourceFile>();
  const sources = files.map((file): ParsedFile => {
    const {
      diagnostics: found,
      unclear: isUnclear,
      ...parsed
    } = isJsonSource(file.name) ? { ...parseJsonFile(file, kinds), comments: [] } : parseFile(file);
    for (const diagnostic of found) diagnostics.push(diagnostic);
    if (isUnclear) unclear.add(file);
    return { file, ...parsed };
  });
  return { sources, merged: mergeOverrideFiles(sources), diagnostics, unclear };
}
