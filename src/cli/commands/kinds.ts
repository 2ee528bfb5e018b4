/**
 * @module Implements `conn3x kinds`, which prints reference documentation for the step and handler types, such as
 * `file` and `service`.
 */
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { didYouMean } from "../../diagnostics/suggestions.ts";
import type { KindReference } from "../../resources/framework/kind.ts";
import { documentedKinds } from "../../resources/index.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import { formatKind, formatKindList, getKindDisplayName } from "../reference/resource-type-help.ts";

export async function runKinds({ terminal, args }: CommandContext): Promise<ExitCode> {
  const all = documentedKinds();
  const [requested] = args;
  if (requested === undefined) {
    terminal.out(formatKindList(all, terminal.width));
    terminal.out('\nRun "conn3x kinds KIND" to see an example and the settings of a kind.\n');
    return 0;
  }
  const found = all.filter((kind) => listKindNames(kind).includes(requested));
  if (found.length === 0) {
    terminal.report([unknownKindError(requested, all)]);
    return 1;
  }
  terminal.out(found.map((kind) => formatKind(kind, terminal.width)).join("\n"));
  return 0;
}

/**
 * Returns the names under which `conn3x kinds NAME` finds a step or handler type. A short name such as `service`
 * matches both the step and the handler, while a resource type such as `conn3x_service` matches only one of them.
 */
const listKindNames = (kind: KindReference): readonly string[] => {
  const call = getKindDisplayName(kind);
  return [call, call.replace(/^handler /, ""), kind.name, ...(kind.compiledAs ? [] : [kind.type])];
};

const unknownKindError = (name: string, all: readonly KindReference[]) =>
  errorDiagnostic(
    "unknown-kind",
    "Unknown kind",
    `The kind ${JSON.stringify(name)} does not exist.${didYouMean(name, all.flatMap(listKindNames))} Run "conn3x kinds" to list the available kinds.`,
  );
