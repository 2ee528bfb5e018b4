/**
 * @module The options of commands that run analyzers.
 */
import type { AnalyzerSelection } from "../../analyzers/choose.ts";
import type { Configuration } from "../../compiler/index.ts";
import type { Plan } from "../../engine/index.ts";
import type { OptionSpec, Options } from "./option.ts";

export const analyzerOptions = [
  {
    kind: "list",
    name: "analyzer",
    value: "NAME|FILE",
    check: (text) =>
      text.split(",").includes("")
        ? `must name an analyzer each time, not ${JSON.stringify(text)}`
        : undefined,
    description:
      "Also check with this analyzer: security, reliability, rollout, a program, or a file; may be given again, or several with commas",
  },
  {
    kind: "flag",
    name: "allow-analyzer-overrides",
    initial: false,
    description:
      "Let analyzer blocks and allow_findings in the configuration weaken the analyzers that -analyzer names",
  },
  {
    kind: "value",
    name: "findings",
    value: "FILE",
    description:
      "Also write what analyzers find to a file: as SARIF if its name ends in .sarif, else as JSON",
  },
] as const satisfies readonly OptionSpec[];

export type AnalyzerOption = (typeof analyzerOptions)[number];

/** Returns the analyzers that the command line selects. */
export const selectedAnalyzers = (options: Options<AnalyzerOption>): AnalyzerSelection => ({
  names: options.list("analyzer").flatMap((text) => text.split(",")),
  allowsOverrides: options.flag("allow-analyzer-overrides"),
});

/** Undefined for a run without analyzers. One that only refreshes changes no host: blocks alone do not hold it up. */
export function analyzingOptions(
  all: Options<never>,
  { analyzers }: Configuration,
  mode: Plan["mode"],
): Options<AnalyzerOption> | undefined {
  const options = all.declaring<AnalyzerOption>("analyzer");
  const isAsked = (options?.list("analyzer")[0] ?? options?.value("findings")) !== undefined;
  return isAsked || (analyzers.length > 0 && mode !== "refresh-only") ? options : undefined;
}
