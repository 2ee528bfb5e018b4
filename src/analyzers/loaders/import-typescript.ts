/**
 * @module Imports TypeScript with Node's type stripping, which preserves line numbers. Without these module hooks,
 * Node.js rejects imports that have no extension, and TypeScript in `node_modules` or in a CommonJS package.
 */
import { readFileSync } from "node:fs";
import { type LoadHookSync, type ResolveHookSync, registerHooks, stripTypeScriptTypes } from "node:module";
import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import { AnalyzerError } from "../loaded-analyzer.ts";

/** The next step for an import that names a type as if it were a value. Type stripping keeps such an import. */
const typeImportAdvice = 'Import types with "import type", and export them with "export type".';

const erasableSyntaxAdvice =
  'Node.js only removes types, so an analyzer cannot use enums, namespaces with values or parameter properties. Rewrite this code, or compile the analyzer to JavaScript. The TypeScript option "erasableSyntaxOnly" finds all such code.';

/**
 * Imports a TypeScript module. The hooks stay registered, so that the module can import further ones later.
 *
 * @throws AnalyzerError if a file has syntax that type stripping does not support
 */
export async function importTypeScript(url: string) {
  registerHooks({ resolve, load });
  try {
    return await import(url);
  } catch (error) {
    const isMissingExport =
      error instanceof SyntaxError && error.message.includes("does not provide an export");
    if (isMissingExport) throw new AnalyzerError(`${error}. ${typeImportAdvice}`);
    throw error;
  }
}

/** Resolves imports as tsc does, so that `./util` and `./util.js` can refer to `./util.ts`. */
const resolve: ResolveHookSync = (specifier, context, next) => {
  if (specifier === "conn3x/analyzer")
    throw new AnalyzerError(`The module "conn3x/analyzer" contains only types. ${typeImportAdvice}`);
  try {
    return next(specifier, context);
  } catch (error) {
    if (!specifier.startsWith(".") || /\.m?ts$/.test(specifier)) throw error;
    const isDirectory = (error as NodeJS.ErrnoException).code === "ERR_UNSUPPORTED_DIR_IMPORT";
    return next(
      isDirectory ? `${specifier}/index.ts` : specifier.replace(/(?:\.(m?)js)?$/, ".$1ts"),
      context,
    );
  }
};

const load: LoadHookSync = (url, context, next) => {
  if (!/^file:.*\.m?ts$/.test(url)) return next(url, context);
  return { format: "module", source: stripTypes(url), shortCircuit: true };
};

/**
 * Returns the JavaScript of a TypeScript file.
 *
 * @throws AnalyzerError if the syntax is invalid or cannot be erased
 */
function stripTypes(url: string): string {
  const path = relative(".", fileURLToPath(url));
  const text = readFileSync(path, "utf8");
  try {
    return stripTypeScriptTypes(text);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    // Node.js reports the line only in the first line of the stack.
    const [line = ""] = /:\d+$/m.exec(error.stack ?? "") ?? [];
    const description = `SyntaxError: ${error.message} (${path}${line})`;
    const isUnsupported = (error as NodeJS.ErrnoException).code === "ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX";
    throw new AnalyzerError(isUnsupported ? `${description}\n\n${erasableSyntaxAdvice}` : description);
  }
}
