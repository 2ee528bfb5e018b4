/**
 * @module Where `insert_before` and `insert_after` put new lines.
 */
import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { at } from "../../../values/path.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { compile } from "../regexp.ts";
import type { TextLine } from "./lines.ts";

/** The anchor that is set and matches no line. */
export const missedAnchor = (lines: readonly TextLine[], want: PlainObject) =>
  (["insert_before", "insert_after"] as const).find((name) => {
    const regexp = want[name];
    if (typeof regexp !== "string" || regexp === "BOF" || regexp === "EOF") return false;
    return !lines.some(({ text }) => compile(regexp).test(text));
  });

/** Where a new line goes; at the end where the line that it is to stand beside does not exist. */
export function insertionIndex(lines: readonly TextLine[], want: PlainObject): number {
  const { insert_before: before, insert_after: after } = want;
  if (typeof before === "string") {
    if (before === "BOF") return 0;
    const regexp = compile(before);
    const index = lines.findIndex(({ text }) => regexp.test(text));
    return index < 0 ? lines.length : index;
  }
  if (typeof after === "string" && after !== "EOF") {
    const regexp = compile(after);
    const index = lines.findLastIndex(({ text }) => regexp.test(text));
    return index < 0 ? lines.length : index + 1;
  }
  return lines.length;
}

export const nothingMatches = ({ path }: PlainObject, setting: string, what: "line" | "block"): Diagnostic =>
  warningDiagnostic(
    "insertion-anchor-not-found",
    "No line to insert at",
    `On the host, ${String(path)} has no line that ${setting} matches: the new ${what} is added at the end, where it may mean something else (as below a Match in sshd_config).`,
    { attribute: at(setting) },
  );
