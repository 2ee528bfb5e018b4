/**
 * @module Generates the expression that makes OpenTofu and Terraform fail if a compiled file is out of date.
 *
 * The check is a local value, because a local value leaves no trace in states, plans or a module's interface. The
 * engines evaluate it while they validate the configuration, which `-target` and `-destroy` do not skip. It is turned
 * off during an apply, so that a saved plan is not interrupted halfway. A local value cannot have an error message,
 * so a provider function reports the error.
 */

import { basename, join } from "node:path";
import type { SourceFile } from "../../diagnostics/source.ts";
import { hashSource } from "../../host/inventory/check-compiled.ts";
import { quote } from "../../lang/hcl/print/quote.ts";

/** The local value that checks one compiled file. */
interface SourceCheck {
  readonly name: string;
  /** The lines of the expression, in HCL syntax. */
  readonly lines: readonly string[];
}

/**
 * Returns the `locals` block to append to a compiled HCL file.
 *
 * @param sourceDirectory the path from the directory of the compiled file to that of its source. It is empty if both
 *   are in the same directory.
 * @param packageChecksum the pinned checksum, if the source is part of a downloaded package
 */
export function printSourceCheck(
  source: SourceFile,
  sourceDirectory: string,
  packageChecksum?: string,
): string {
  const { name, lines } = buildSourceCheck(source, sourceDirectory, packageChecksum);
  return `\n# Stops the plan if this file is out of date.\nlocals {\n${name} = ${lines.join("\n")}\n}\n`;
}

/** Returns the same `locals` block as {@link printSourceCheck}, as the body of a block in JSON syntax. */
export function sourceCheckToJson(
  source: SourceFile,
  sourceDirectory: string,
  packageChecksum?: string,
): Record<string, string> {
  const { name, lines } = buildSourceCheck(source, sourceDirectory, packageChecksum);
  return { [name]: `\${${lines.join(" ")}}` };
}

function buildSourceCheck(
  source: SourceFile,
  sourceDirectory: string,
  packageChecksum?: string,
): SourceCheck {
  const fileName = basename(source.name);
  const args = [join(sourceDirectory, fileName), hashSource(source.text), packageChecksum].flatMap((text) =>
    text === undefined ? [] : quote(text),
  );
  return {
    name: `conn3x_${toIdentifier(fileName.replace(/\.circuit\.hcl(\.json)?$/, ""))}_checksum`,
    lines: [
      "terraform.applying ? null : provider::conn3x::check_compiled(",
      ["path.module", ...args].join(", "),
      ")",
    ],
  };
}

const toIdentifier = (text: string): string =>
  text.replace(/[^\w-]/gu, (character) => `-${character.codePointAt(0)!.toString(16)}-`);
