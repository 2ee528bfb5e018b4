/**
 * @module Converts an external engine's error output to diagnostics: without colours and frames, with a one-line summary, and
 * without advice that only applies when the engine is run directly.
 */
import { stripVTControlCharacters } from "node:util";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";

/** Its words alone. */
export const plainComplaint = (stderr: string): string =>
  stripVTControlCharacters(stderr)
    .split("\n")
    .filter((line) => !/^[\u2577\u2575]\s*$/.test(line))
    .map((line) => line.replace(/^\u2502 ?/, ""))
    .join("\n")
    .trim();

/** Of every complaint about a lock: an option that our commands do not have. */
const unlockedAdvice =
  /\s+For most commands, you can disable locking with the "-lock=false"\s+flag, but this is not recommended\./;

/** A refresh joins the stored dependencies with the configured ones, which contradict each other after a change of order. */
const reorderedAdvice =
  "This cycle occurs when steps or handlers are reordered, for example with depends_on = [handler.NAME], and replaced in the same run. To resolve it, apply once with -refresh=false.";

/** An engine's own diagnostic in our form: it puts lists of problems into summaries, which are shown in one line. */
export function complaintWords(summary: string, detail: string): Pick<Diagnostic, "summary" | "detail"> {
  const end = summary.indexOf("\n");
  const [first, rest] = end === -1 ? [summary, ""] : [summary.slice(0, end), summary.slice(end).trim()];
  const isReordered = /^Cycle: .*conn3x_\S+ \(destroy\)/.test(first);
  const text = [rest, detail, isReordered ? reorderedAdvice : ""].filter((part) => part !== "").join("\n\n");
  return { summary: first.trim(), detail: text.replace(unlockedAdvice, "") };
}

/**
 * The engine's own errors, each with its summary and detail.
 *
 * @param otherwise what is reported where it gave none
 */
export function complaintErrors(stderr: string, otherwise: Diagnostic): readonly Diagnostic[] {
  const text = plainComplaint(stderr);
  const [before = "", ...errors] = text.split(/^Error: /m);
  if (errors.length === 0) {
    return [before === "" ? otherwise : { ...otherwise, detail: `${otherwise.detail}\n\n${before}`.trim() }];
  }
  return errors.map((error) => {
    const end = error.indexOf("\n");
    const { summary, detail } =
      end === -1 ? complaintWords(error, "") : complaintWords(error.slice(0, end), error.slice(end).trim());
    return errorDiagnostic("engine-diagnostic", summary, detail);
  });
}
