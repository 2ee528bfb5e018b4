/**
 * Applies the build's rewrites to the product's TypeScript files. They must share one plug-in, because esbuild uses only the first
 * plug-in that loads a file.
 */
import { readFile } from "node:fs/promises";
import { join, sep } from "node:path";
import { insertEmptySpreads } from "./object-spread.mjs";
import { stripDirectives } from "./shell-text.mjs";

const productFolders = ["src", "provider"].map((name) => join(import.meta.dirname, "..", name, sep));

export const esbuildProductSource = {
  name: "product-source",
  setup: ({ onLoad }) =>
    onLoad({ filter: /\.ts$/ }, async ({ path }) =>
      productFolders.some((folder) => path.startsWith(folder))
        ? { contents: insertEmptySpreads(stripDirectives(await readFile(path, "utf8"))), loader: "ts" }
        : undefined,
    ),
};
