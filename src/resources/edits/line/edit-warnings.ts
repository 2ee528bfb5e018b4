/**
 * @module Builds the plan warnings for a line edit. They cover lines that will be removed, insertion patterns that
 * match nothing, and side effects of rewriting the file.
 */

import {
  at,
  checkInPlaceWrite,
  type Diagnostic,
  isPrivateFile,
  type PathFacts,
  type Planned,
  unmatchedAnchorWarning,
  warnAboutHardLinks,
  warningDiagnostic,
} from "../../framework/index.ts";
import { predictEditEffects } from "./edit.ts";
import type { LineSettings } from "./schema.ts";

/**
 * Returns the plan diagnostics for an edit to an existing file.
 *
 * @param isKnown whether all settings are known. If not, only the side effects of rewriting the file are reported.
 * @param priorLine the line in the state. Replacing it needs no warning, because the plan shows it as the old value.
 */
export function checkEdit(
  planned: Planned<LineSettings>,
  content: Buffer,
  file: Pick<PathFacts, "names" | "mode" | "shared">,
  isKnown: boolean,
  priorLine: string | null | undefined,
): readonly Diagnostic[] {
  const fileWarnings = [...warnAboutHardLinks(planned, file.names), ...checkInPlaceWrite(planned, file)];
  if (!isKnown) return fileWarnings;
  const { removedLines, unmatchedAnchor } = predictEditEffects(content, planned);
  return [
    ...fileWarnings,
    ...(removedLines.every((text) => planned.state !== "absent" && text === priorLine)
      ? []
      : [
          {
            ...warnAboutRemovedLines(planned, removedLines, file),
            attribute: at(planned.line === null ? "regexp" : "line"),
          },
        ]),
    ...(unmatchedAnchor === undefined ? [] : [unmatchedAnchorWarning(planned.path, unmatchedAnchor, "line")]),
  ];
}

const maxLinesShown = 10;
/** The maximum number of characters of a line that a warning shows. */
const maxLineLengthShown = 200;

/**
 * Returns a plan warning that lists the lines that will be replaced or removed. Their text is omitted if only the
 * file's owner can read it, because it may be secret.
 */
export function warnAboutRemovedLines(
  { path, state }: Pick<Planned<LineSettings>, "path"> & Partial<Pick<Planned<LineSettings>, "state">>,
  removedLines: readonly string[],
  file: Pick<PathFacts, "mode" | "enclosed">,
): Diagnostic {
  const subject = removedLines.length === 1 ? "1 line" : `${removedLines.length} lines`;
  const sentence = `On the host, ${subject} will be ${state === "absent" ? "removed from" : "replaced in"} ${path}`;
  const shown = removedLines
    .slice(0, maxLinesShown)
    .map((text) => `  ${JSON.stringify(text.slice(0, maxLineLengthShown))}`);
  const more =
    removedLines.length > maxLinesShown ? [`  (and ${removedLines.length - maxLinesShown} more)`] : [];
  const found = warningDiagnostic(
    state === "absent" ? "lines-removed" : "line-replaced",
    state === "absent" ? "Lines will be removed" : "Line will be replaced",
    isPrivateFile(file) ? `${sentence}.` : [`${sentence}:`, ...shown, ...more].join("\n"),
    // If the `line` setting is sensitive, the old lines are probably secret too. Attaching the warning to that setting
    // keeps them out of the output.
    { attribute: at(state === "absent" ? "path" : "line") },
  );
  return { ...found, withoutValues: `${sentence}.` };
}
