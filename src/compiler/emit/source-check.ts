/**
 * @module Generates the expression that makes OpenTofu and Terraform fail if a compiled file is out of date.
 *
 * The check is a local value, because a local value leaves no trace in states, plans or a module's interface. The
 * engines evaluate it while they validate the configuration, which `-target` and `-destroy` do not skip. It is turned
 * off during an apply, so that a saved plan is not interrupted halfway. A local value cannot have an error message,
 * so the check passes its message to `tobool`, which fails and quotes it.
 */

import { basename } from "node:path";
import type { SourceFile } from "../../diagnostics/source.ts";
import { escapeQuoted } from "../../lang/hcl/print/quote.ts";
import { lockFile } from "../../platform/files/dependency-lock.ts";
import { checksum } from "../outputs/generated-file-header.ts";
import { isJsonSource } from "../source/configuration-files.ts";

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
  const directory = `\${path.module}${sourceDirectory === "" ? "" : `/${escapeQuoted(sourceDirectory)}`}`;
  const path = `${directory}/${escapeQuoted(fileName)}`;
  const circuitFiles = `fileset(${sourceDirectory === "" ? "path.module" : `"${directory}"`}, "[^.]*.circuit.{hcl,hcl.json}")`;
  // A directory without any circuit files was shipped without its sources. The exception is a root module that was
  // compiled in place, where the last circuit file must have been deleted.
  const isShipped = `${sourceDirectory === "" ? "path.module != path.root && " : ""}length(${circuitFiles}) == 0`;
  const fail = (problem: string): string =>
    `tobool("The compiled files are out of date: ${problem}. Run 'conn3x compile' and plan again.")`;
  const compiled = `"\${path.module}/\${trimsuffix(trimsuffix(name, ".json"), ".hcl")}.tf`;
  // A source in the other syntax has the same compiled file, so the existence of that file does not cover it.
  const otherSyntax = escapeQuoted(
    isJsonSource(fileName) ? fileName.slice(0, -".json".length) : `${fileName}.json`,
  );
  return {
    name: `conn3x_${toIdentifier(fileName.replace(/\.circuit\.hcl(\.json)?$/, ""))}_checksum`,
    lines: [
      "terraform.applying ? null : [",
      `try(sha256(replace(file("${path}"), "\\r\\n", "\\n")) == "${computeChecksum(source)}",`,
      `${isShipped}) ? true :`,
      `${fail(`${path} was changed or deleted`)},`,
      `[for name in ${circuitFiles} : name != "${otherSyntax}" &&`,
      `(fileexists(${compiled}") || fileexists(${compiled}.json")) ? true :`,
      `${fail(`${directory}/\${name} is new`)}],`,
      ...(packageChecksum === undefined ? [] : buildPinCheck(packageChecksum)),
      "]",
    ],
  };
}

/** Fails if the lock file pins another version. It passes without a lock file, as in the output of `compile -out`. */
const buildPinCheck = (packageChecksum: string): readonly string[] => [
  `try(strcontains(file("\${path.root}/${lockFile}"), "${packageChecksum}"), true) ? true :`,
  `tobool("The module in \${path.module} does not match ${lockFile}. Run 'conn3x init' and 'conn3x compile', and plan again."),`,
];

/**
 * Hashes a source as the generated expression does. The `file` function keeps a byte order mark and normalises the text
 * to NFC. Line endings are converted, because Git may check a file out with either kind.
 */
const computeChecksum = ({ text, bytesBefore }: SourceFile): string =>
  checksum(`${bytesBefore > 0 ? "\ufeff" : ""}${text}`.normalize("NFC"));

const toIdentifier = (text: string): string =>
  text.replace(/[^\w-]/gu, (character) => `-${character.codePointAt(0)!.toString(16)}-`);
