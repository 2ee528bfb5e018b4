/** @module Parses the command line of OpenTofu or Terraform by the rules of Go's `flag` package. */
import type { ApplyPhase } from "../../src/core/index.ts";
import { splitShellWords } from "../../src/host/inventory/ansible/split-shell-words.ts";

/** The properties of an engine command that affect the provider. */
export interface EngineCommand {
  readonly name: string | undefined;
  /** Whether a plan that no refresh has preceded belongs to an apply. */
  readonly applyPhase: ApplyPhase;
  /** The saved plan that `apply` has as its operand. */
  readonly planFile: string | undefined;
  /** Whether the command destroys everything, as the cleanup of `test` does too. */
  readonly isDestroy: boolean;
  readonly isRefreshOnly: boolean;
  readonly generatesConfig: boolean;
  /** Whether the command has `-replace`, or is unknown. */
  readonly mayForceReplacement: boolean;
  /** Whether the command plans all configured instances, and at least as many at once as by default. */
  readonly plansEverything: boolean;
}

const selectionOptions = ["target", "target-file", "exclude", "exclude-file", "invoke"];

/** The options of `plan` and `apply` whose value may be the next argument. */
const valueOptions: ReadonlySet<string> = new Set([
  ...selectionOptions,
  "backup",
  "deprecation",
  "generate-config-out",
  "json-into",
  "lock-timeout",
  "out",
  "parallelism",
  "replace",
  "state",
  "state-out",
  "var",
  "var-file",
]);

const defaultParallelism = 10;

/**
 * Parses an engine command.
 *
 * @param args the arguments, without the name of the program
 * @param environment the engine's environment, whose `TF_CLI_ARGS` variables insert arguments after the command's name
 */
export function parseEngineCommand(args: readonly string[], environment: NodeJS.ProcessEnv): EngineCommand {
  // Global options such as `-chdir=DIR` precede the name, and are always a single argument.
  const position = args.findIndex((arg) => !arg.startsWith("-"));
  const name = args[position];
  const inserted = [`TF_CLI_ARGS_${name}`, "TF_CLI_ARGS"].flatMap((variable) =>
    splitShellWords(environment[variable] ?? "", variable, { comments: false }),
  );
  const { options, operands } = parseOptions([...inserted, ...args.slice(position + 1)]);
  const isTrue = (option: string, otherwise = "false") =>
    /^(?:1|t|true)$/i.test(options.get(option) ?? otherwise);
  const plans = name === "plan" || name === "apply";
  const planFile = name === "apply" ? operands.at(-1) : undefined;
  const isDestroy = name === "destroy" || name === "test" || isTrue("destroy");
  const isRefreshOnly = name === "refresh" || isTrue("refresh-only");
  const isPartial = isDestroy || isRefreshOnly || selectionOptions.some((option) => options.has(option));
  const isThrottled = Number(options.get("parallelism")) < defaultParallelism;
  return {
    name,
    applyPhase: getApplyPhase(name, planFile !== undefined || isTrue("refresh", "true")),
    planFile,
    isDestroy,
    isRefreshOnly,
    generatesConfig: options.has("generate-config-out"),
    mayForceReplacement: !plans || options.has("replace"),
    plansEverything: plans && !isPartial && !isThrottled,
  };
}

/** @param refreshesBeforePlan whether the command refreshes in any plan that it creates */
function getApplyPhase(name: string | undefined, refreshesBeforePlan: boolean): ApplyPhase {
  if (name === "plan") return "no";
  return name === "apply" && refreshesBeforePlan ? "yes" : "possible";
}

/** Returns the last value of each option, and the other arguments. */
function parseOptions(args: readonly string[]): {
  readonly options: ReadonlyMap<string, string | undefined>;
  readonly operands: readonly string[];
} {
  const options = new Map<string, string | undefined>();
  const operands: string[] = [];
  const remaining = args.values();
  for (const arg of remaining) {
    const [, name, value] = /^--?([^-=][^=]*)(?:=(.*))?$/s.exec(arg) ?? [];
    if (arg === "--") operands.push(...remaining);
    else if (name === undefined) operands.push(arg);
    else options.set(name, value ?? (valueOptions.has(name) ? remaining.next().value : "true"));
  }
  return { options, operands };
}
