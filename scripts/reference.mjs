/**
 * Bundles and loads the generators in `src/cli/reference`, because Node.js cannot run their TypeScript sources
 * directly.
 */
import { createRequire } from "node:module";
import { compileFunction } from "node:vm";
import { build } from "esbuild";
import { bundleOptions } from "./bundle.mjs";

/**
 * Loads modules from `src/cli/reference` and returns their combined exports.
 *
 * @param {string[]} names the file names without the extension
 */
export async function loadReference(...names) {
  const options = bundleOptions("");
  const contents = names.map((name) => `export * from "./src/cli/reference/${name}.ts";`).join("\n");
  const { outputFiles } = await build({
    ...options,
    stdin: { contents, resolveDir: options.absWorkingDir },
    write: false,
  });
  const module = {};
  const run = compileFunction(outputFiles[0].text, ["module", "require", "__dirname", "__filename"]);
  run(module, createRequire(import.meta.url), import.meta.dirname, import.meta.filename);
  return module.exports;
}
