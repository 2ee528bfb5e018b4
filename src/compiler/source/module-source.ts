/**
 * @module The `source` of a `module` block: a local directory, a remote address, or a ready-made circuit (`conn3x//NAME`).
 *
 * Ready-made circuits are read from the installed package and compiled into the caller's directory. They consist only of circuit
 * files, because templates would not be copied there.
 */

import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import { didYouMean } from "../../diagnostics/suggestions.ts";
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
 * Checks whether a module source needs no download, because it is a relative path (`./`, `../`) or a ready-made
 * circuit.
 */
export const isLocalSource = (source: string): boolean => /^\.\.?\//.test(toCompiledSource(source));

const prefix = "conn3x//";

/** Returns the circuit name in a source such as `conn3x//nginx`, or undefined for any other source. */
export const readyMadeName = (source: string): string | undefined =>
  source.startsWith(prefix) ? source.slice(prefix.length) : undefined;

/**
 * Returns the source to emit for OpenTofu and Terraform. For a ready-made circuit, this is the directory of its
 * compiled files.
 */
export function toCompiledSource(source: string): string {
  const name = readyMadeName(source);
  return name === undefined ? source : `./conn3x_circuits/${name}`;
}

/**
 * Returns the directory in which a ready-made circuit is installed. It works both from the source tree and from a
 * bundle in `dist`.
 */
export const readyMadeDirectory = (name: string): string =>
  join(__dirname, __filename.endsWith(".ts") ? "../../.." : "..", "circuits", name);

/**
 * Returns the sorted names of the ready-made circuits. The list is empty if the program was copied out of its package.
 */
export async function readyMadeNames(): Promise<readonly string[]> {
  const entries = await readdir(readyMadeDirectory("."), { withFileTypes: true }).catch(() => []);
  return entries.flatMap((entry) => (entry.isDirectory() ? entry.name : [])).sort();
}

/** Returns an error if the package has no ready-made circuit with the given name. */
export async function checkReadyMade(name: string, range?: SourceRange): Promise<Diagnostic | undefined> {
  const names = await readyMadeNames();
  if (names.includes(name)) return undefined;
  const detail =
    names.length === 0
      ? `The directory ${readyMadeDirectory(".")} is missing or empty. Reinstall Conn3x.`
      : `Conn3x does not include a circuit named ${quoted(name)}.${didYouMean(name, names)} Run "conn3x circuits list" to see the available circuits.`;
  return errorDiagnostic(
    "unknown-ready-made-circuit",
    "Unknown ready-made circuit",
    detail,
    range && { range },
  );
}
