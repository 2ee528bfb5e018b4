/**
 * @module Provides the files of `minijinja-js`. Only unit tests run this file. In the programs, `scripts/bundle.mjs`
 * replaces it with one that contains them.
 */
import { readLoginFileSync } from "../../../platform/files/read-regular.ts";

/** Returns the source of the package's CommonJS module, and the WebAssembly module that the source loads. */
export function getMiniJinjaLibrary(): { source: string; wasm: Uint8Array } {
  const path = require.resolve("minijinja-js");
  return {
    source: readLoginFileSync(path).toString(),
    wasm: readLoginFileSync(path.replace(/\.js$/, "_bg.wasm")),
  };
}
