/**
 * @module Interprets the `source` of a `module` block, which is a local directory, a remote address, or a ready-made
 * module that ships with Conn3x (`conn3x//NAME`).
 * Ready-made modules are read from the Conn3x installation and compiled into the caller's directory. They may contain
 * only `.circuit.hcl` files, because other files such as templates are not copied.
 */

import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { didYouMean, findClosestName } from "../../diagnostics/suggestions.ts";
import type { Block, Expression } from "../../lang/hcl/syntax-tree.ts";
import { literalString } from "../hosts/literal-expressions.ts";

/** Returns the expression of the `source` argument in a `module` block, if it is set. */
export function findSourceExpression(block: Block): Expression | undefined {
  const source = block.body.items.find((item) => item.kind === "attribute" && item.name === "source");
  return source?.kind === "attribute" ? source.expression : undefined;
}

/** Returns the `source` of a `module` block, or undefined if it is not a literal string. */
export function readModuleSource(block: Block): string | undefined {
  const source = findSourceExpression(block);
  return source && literalString(source);
}

/**
 * Checks whether a module is available without a download. This is true for relative paths (`./`, `../`) and for
 * modules that ship with Conn3x.
 */
export const isLocalSource = (source: string): boolean => /^\.\.?\//.test(toCompiledSource(source));

const prefix = "conn3x//";

/** The subdirectory that receives the compiled files of ready-made modules and of the private copies of modules. */
export const generatedModulesDirectory = "conn3x_circuits";

/**
 * Extracts the name from the source of a module that ships with Conn3x, such as `nginx` from `conn3x//nginx`. Returns
 * undefined for any other source.
 */
export const readyMadeName = (source: string): string | undefined =>
  source.startsWith(prefix) ? source.slice(prefix.length) : undefined;

/**
 * Returns the module source to write to the generated OpenTofu files. `conn3x//NAME` becomes the local directory that
 * the module is compiled into, and other sources are unchanged.
 */
export function toCompiledSource(source: string): string {
  const name = readyMadeName(source);
  return name === undefined ? source : `./${generatedModulesDirectory}/${name}`;
}

/**
 * Returns the directory of a ready-made module that ships with Conn3x. The path is correct whether Conn3x runs from the
 * source tree or from the bundle in `dist`.
 */
export const readyMadeDirectory = (name: string): string =>
  join(__dirname, __filename.endsWith(".ts") ? "../../.." : "..", "circuits", name);

/**
 * Returns the sorted names of the ready-made modules that ship with Conn3x. The list is empty if their directory is
 * missing.
 */
export async function readyMadeNames(): Promise<readonly string[]> {
  const entries = await readdir(readyMadeDirectory("."), { withFileTypes: true }).catch(() => []);
  return entries.flatMap((entry) => (entry.isDirectory() ? entry.name : [])).sort();
}

/** Returns an error if Conn3x does not ship a ready-made module with the given name. */
export async function checkReadyMade(name: string, range?: SourceRange): Promise<Diagnostic | undefined> {
  const names = await readyMadeNames();
  if (names.includes(name)) return undefined;
  const detail =
    names.length === 0
      ? `The directory ${readyMadeDirectory(".")} is missing or empty. Reinstall Conn3x.`
      : `Conn3x does not include a circuit named ${quoted(name)}.${didYouMean(name, names)} Run "conn3x circuits list" to see the available circuits.`;
  const near = findClosestName(name, names);
  return {
    ...errorDiagnostic(
      "unknown-ready-made-circuit",
      "Unknown ready-made circuit",
      detail,
      range && { range },
    ),
    ...(near !== undefined && { replacement: `"conn3x//${near}"` }),
  };
}

/**
 * Checks whether a source is a relative path without the `./` prefix, such as `modules/site`. No engine accepts it,
 * because a registry address has at least three parts and other remote addresses contain a host name or a scheme.
 */
export const isUnprefixedPath = (source: string): boolean => /^[\w-]+(\/[\w.-]+)?\/?$/.test(source);
