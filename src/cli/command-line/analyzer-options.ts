/** @module Declares the command-line options for analyzers (policy checks), such as `-analyzer` and `-findings`. */
import type { AnalyzerSelection } from "../../analyzers/analyzer-selection.ts";
import type { Configuration } from "../../compiler/index.ts";
import type { Plan } from "../../engine/index.ts";
import type { OptionSpec, ParsedOptions } from "./option.ts";

export const analyzerOptions = [
  {
    kind: "list",
    name: "analyzer",
    value: "NAME|FILE",
    check: (text) =>
      text.split(",").includes("")
        ? `must not contain an empty analyzer name, but the value is ${JSON.stringify(text)}`
        : undefined,
    description:
      "Run an additional analyzer: security, reliability, rollout, a plug-in or a file. Repeat the option or use commas for several analyzers",
  },
  {
    kind: "flag",
    name: "allow-analyzer-overrides",
    initial: false,
    description:
      "Allow analyzer blocks and allow_findings in the configuration to suppress or downgrade the findings of analyzers selected with -analyzer",
  },
  {
    kind: "value",
    name: "findings",
    value: "FILE",
    description:
      "Write the analyzer findings to a file. The format is SARIF if the name ends in .sarif, and JSON otherwise",
  },
] as const satisfies readonly OptionSpec[];

export type AnalyzerOption = (typeof analyzerOptions)[number];

/** Returns the analyzers that the command line selects. */
export const getSelectedAnalyzers = (options: ParsedOptions<AnalyzerOption>): AnalyzerSelection => ({
  names: options.list("analyzer").flatMap((text) => text.split(",")),
  allowsOverrides: options.flag("allow-analyzer-overrides"),
});

/**
 * Returns the analyzer options if this run needs analyzers, and otherwise undefined. A refresh-only run does not change
 * hosts, so it is analyzed only if `-analyzer` or `-findings` is set.
 */
export function getActiveAnalyzerOptions(
  all: ParsedOptions<never>,
  { analyzers }: Configuration,
  mode: Plan["mode"],
): ParsedOptions<AnalyzerOption> | undefined {
  const options = all.declaring<AnalyzerOption>("analyzer");
  const isRequested = (options?.list("analyzer")[0] ?? options?.value("findings")) !== undefined;
  return isRequested || (analyzers.length > 0 && mode !== "refresh-only") ? options : undefined;
}

/** Checks whether a command accepts analyzers, but neither its options nor the configuration select `security`. */
export function lacksSecurityAnalyzer(all: ParsedOptions<never>, { analyzers }: Configuration): boolean {
  const options = all.declaring<AnalyzerOption>("analyzer");
  if (options === undefined) return false;
  return ![...getSelectedAnalyzers(options).names, ...analyzers.map(({ name }) => name)].includes("security");
}
