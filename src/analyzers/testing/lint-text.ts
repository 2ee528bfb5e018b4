/** @module Test helpers that run analyzers on an inline configuration. */
import { lint } from "../../cli/analysis/lint.ts";
import { compileFiles } from "../../compiler/testing/compile-files.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import { kinds } from "../../resources/index.ts";
import { getUnallowedFindings, type PlanAnalysisResult } from "../finding.ts";

/**
 * Returns a configuration with a two-host circuit whose members start on line 3. The variable `var.open` has no value.
 */
export const buildCircuitText = (members: string, rest = ""): string => `circuit "web" {
  hosts = { a = "10.0.0.1", b = "10.0.0.2" }
${members}
}
variable "open" {}
variable "checksum" {}
variable "backup_key" {}
variable "password" {
  default   = "pl4nted-s3cret"
  sensitive = true
}
${rest}
`;

/**
 * Returns the HCL of a `step` block.
 *
 * @param settings the kind's settings, separated by `;;`
 */
export const step = (kind: string, settings: string, stepArguments = "", name = kind): string =>
  `step "${name}" {\n${kind} {\n${settings.replaceAll(";;", "\n")}\n}\n${stepArguments}\n}\n`;

/**
 * Compiles an inline configuration.
 *
 * @param module the source code of the module `./m`
 * @param directory the directory in which the module is located
 */
export function compileText(text: string, module?: string, directory = "m") {
  const called =
    module === undefined
      ? []
      : [
          compileFiles([new SourceFile(`${directory}/main.circuit.hcl`, module)], {
            directory,
            kinds,
            isModule: true,
          }),
        ];
  const modules = new Map(called.map((one) => ["./m", one]));
  const configuration = compileFiles([new SourceFile("main.circuit.hcl", text)], {
    directory: ".",
    kinds,
    modules,
  });
  return { configuration, variables: [], diagnostics: configuration.diagnostics };
}

export const lintText = (text: string, module?: string): Promise<PlanAnalysisResult> =>
  lint(compileText(text, module), { names: [] });

/** Returns each problem as `SUMMARY: DETAIL`, followed by the rule ID of each finding that is not allowed. */
export const summarizeAnalysis = (analysis: PlanAnalysisResult): readonly string[] => [
  ...analysis.problems.map(({ summary, detail }) => `${summary}: ${detail}`),
  ...getUnallowedFindings(analysis).map(({ rule }) => rule.id.split("/")[1]!),
];
