/**
 * @module `conn3x kinds`
 */
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { didYouMean } from "../../diagnostics/suggestions.ts";
import type { KindReference } from "../../resources/framework/kind.ts";
import { documentedKinds } from "../../resources/index.ts";
import type { Context, ExitCode } from "../command.ts";
import { kindCall, kindList, kindText } from "../reference/kind-text.ts";

export async function runKinds({ terminal, args }: Context): Promise<ExitCode> {
  const all = documentedKinds();
  const [asked] = args;
  if (asked === undefined) {
    terminal.out(kindList(all, terminal.width));
    terminal.out('\nRun "conn3x kinds KIND" to see the settings of a kind and an example.\n');
    return 0;
  }
  const found = all.filter((kind) => namesOf(kind).includes(asked));
  if (found.length === 0) {
    terminal.report([unknownKind(asked, all)]);
    return 1;
  }
  terminal.out(found.map((kind) => kindText(kind, terminal.width)).join("\n"));
  return 0;
}

/** `service` is a step and a handler: both are shown. The type of the resource names one of them. */
const namesOf = (kind: KindReference): readonly string[] => {
  const call = kindCall(kind);
  return [call, call.replace(/^handler /, ""), kind.name, ...(kind.compiledAs ? [] : [kind.type])];
};

const unknownKind = (name: string, all: readonly KindReference[]) =>
  errorDiagnostic(
    "unknown-kind",
    "Unknown kind",
    `The kind ${JSON.stringify(name)} does not exist.${didYouMean(name, all.flatMap(namesOf))} Run "conn3x kinds" to list the available kinds.`,
  );
