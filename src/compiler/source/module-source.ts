/**
 * @module The `source` of a `module` block: a local directory, a remote address, or a ready-made circuit (`conn3x//NAME`).
 *
 * Ready-made circuits are read from the installed package and compiled into the caller's directory. They consist only of circuit
 * files, because templates would not be copied there.
 */

import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { didYouMean } from "../../diagnostics/nearest.ts";
import { quoted } from "../../diagnostics/quoted.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import type { Block, Expression } from "../../lang/hcl/tree.ts";
import { literalString } from "../hosts/literal.ts";

/** The expression of `source` in a `module` block. */
export function findSourceExpression(block: Block): Expression | undefined {
  const source = block.body.items.find((item) => item.kind === "attribute" && item.name === "source");
  return source?.kind === "attribute" ? source.expression : undefined;
}

/** The `source` of a `module` block, if it is a string without `${…}`. */
export function readModuleSource(block: Block): string | undefined {
  const source = findSourceExpression(block);
  return source && literalString(source);
}

/** Whether a source needs no fetching: a directory relative to the calling module (`./`, `../`), or a ready-made circuit. */
export const isLocalSource = (source: string): boolean => /^\.\.?\//.test(toCompiledSource(source));

const prefix = "conn3x//";

/** `nginx` for `conn3x//nginx`; undefined for any other source. */
export const readyMadeName = (source: string): string | undefined =>
  source.startsWith(prefix) ? source.slice(prefix.length) : undefined;

/** The source as OpenTofu and Terraform get it: for a ready-made circuit, the directory of its compiled files. */
export function toCompiledSource(source: string): string {
  const name = readyMadeName(source);
  return name === undefined ? source : `./conn3x_circuits/${name}`;
}

/** Where one is installed, seen from this file or from a bundle in `dist`. */
export const readyMadeDirectory = (name: string): string =>
  join(__dirname, __filename.endsWith(".ts") ? "../../.." : "..", "circuits", name);

/** Sorted; empty if the program was copied out of its package. */
export async function readyMadeNames(): Promise<readonly string[]> {
  const entries = await readdir(readyMadeDirectory("."), { withFileTypes: true }).catch(() => []);
  return entries.flatMap((entry) => (entry.isDirectory() ? entry.name : [])).sort();
}

/** @returns an error if the package has no circuit of this name */
export async function checkReadyMade(name: string, range?: SourceRange): Promise<Diagnostic | undefined> {
  const names = await readyMadeNames();
  if (names.includes(name)) return undefined;
  const detail =
    names.length === 0
      ? `The directory ${readyMadeDirectory(".")} is missing or empty. Reinstall Conn3x.`
      : `Conn3x does not include a circuit named ${quoted(name)}.${didYouMean(name, names)} Run conn3x circuits list to see the available circuits.`;
  return errorDiagnostic(
    "unknown-ready-made-circuit",
    "Unknown ready-made circuit",
    detail,
    range && { range },
  );
}
