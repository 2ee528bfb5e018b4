/**
 * @module Converts an external engine's error output to diagnostics. It removes colours and frames, shortens the
 * summary to one line, and drops advice that only applies when the engine is run directly.
 */
import { stripVTControlCharacters } from "node:util";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";

/** Removes the colours and the box-drawing frame from an engine's standard error output. */
export const stripErrorFormatting = (stderr: string): string =>
  stripVTControlCharacters(stderr)
    .split("\n")
    .filter((line) => !/^[\u2577\u2575]\s*$/.test(line))
    .map((line) => line.replace(/^\u2502 ?/, ""))
    .join("\n")
    .trim();

/**
 * Matches the sentence in state lock errors that suggests `-lock=false`. It is removed because Conn3x does not support
 * that option.
 */
const disableLockingAdvice =
  /\s+For most commands, you can disable locking with the "-lock=false"\s+flag, but this is not recommended\./;

/**
 * The hint for a dependency cycle caused by reordering steps. A refresh merges the dependencies in the state with the
 * configured dependencies, so the old and new order together form a cycle.
 */
const reorderedAdvice =
  "This cycle occurs when a single run both replaces steps or handlers and changes their order (for example, after you add depends_on = [handler.NAME]). To resolve it, apply once with -refresh=false.";

/**
 * Corrects an engine's error about a failed function call. If the function is `templatefile`, the message ends with two
 * full stops, and reports an unclosed sequence at the next unexpected token, which can be on a later line.
 */
function clarifyFunctionError(detail: string): string {
  if (!detail.startsWith("Call to function ")) return detail;
  const text = detail.replace(/(?<!\.)\.\.$/, ".");
  return text.includes("Extra characters after interpolation expression")
    ? `${text} Check for an unclosed "\${", which may be on an earlier line of the template.`
    : text;
}

/**
 * Adapts the summary and detail of an engine diagnostic for display. Engines put lists of problems into the summary,
 * but Conn3x shows a summary on one line, so the extra lines are moved to the detail.
 */
export function normaliseEngineMessage(
  summary: string,
  detail: string,
): Pick<Diagnostic, "summary" | "detail"> {
  const end = summary.indexOf("\n");
  const [first, rest] = end === -1 ? [summary, ""] : [summary.slice(0, end), summary.slice(end).trim()];
  const isReordered = /^Cycle: .*conn3x_\S+ \(destroy\)/.test(first);
  const text = [rest, clarifyFunctionError(detail), isReordered ? reorderedAdvice : ""]
    .filter((part) => part !== "")
    .join("\n\n");
  return { summary: first.trim(), detail: text.replace(disableLockingAdvice, "") };
}

/**
 * Parses an engine's standard error output into one diagnostic per error.
 *
 * @param fallback the diagnostic to return if the output contains no `Error:` line. Any output is appended to its
 *   detail.
 */
export function parseEngineErrors(stderr: string, fallback: Diagnostic): readonly Diagnostic[] {
  const text = stripErrorFormatting(stderr);
  const [before = "", ...errors] = text.split(/^Error: /m);
  if (errors.length === 0) {
    return [before === "" ? fallback : { ...fallback, detail: `${fallback.detail}\n\n${before}`.trim() }];
  }
  return errors.map((error) => {
    const end = error.indexOf("\n");
    const { summary, detail } =
      end === -1
        ? normaliseEngineMessage(error, "")
        : normaliseEngineMessage(error.slice(0, end), error.slice(end).trim());
    return errorDiagnostic("engine-diagnostic", summary, detail);
  });
}
