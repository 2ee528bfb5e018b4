/** @module Indexes the source files of a configuration, which decoded diagnostics refer to by name. */
import type { Configuration } from "../../compiler/index.ts";
import type { SourceFile } from "../../diagnostics/source.ts";
import { walkConfigurations } from "../../engine/evaluate/modules/module-tree.ts";
import { memoize } from "../../values/memoize.ts";

/** Returns the files of a configuration and its modules by name. */
export const listSourceFiles = memoize(
  (root: Configuration): ReadonlyMap<string, SourceFile> =>
    new Map(
      [...walkConfigurations(root)].flatMap(({ configuration }) =>
        configuration.files.map((file) => [file.name, file]),
      ),
    ),
);
