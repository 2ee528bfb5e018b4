/** @module A test helper that compiles in-memory files. */
import type { SourceFile } from "../../diagnostics/source.ts";
import { type CompileOptions, compileSources } from "../compile.ts";
import type { Configuration } from "../model.ts";
import { parseSources } from "../source/parse-sources.ts";

/** Parses and compiles the given files in order. They must not include files that the compiler generated. */
export const compileFiles = (files: readonly SourceFile[], options: CompileOptions): Configuration =>
  compileSources(parseSources(files, options.kinds), options);
