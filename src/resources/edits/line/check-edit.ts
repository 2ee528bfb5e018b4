/**
 * @module Builds the plan warnings for a line edit: removed lines, anchors without a match, and side effects on the
 * file.
 */

import {
  at,
  checkInPlaceWrite,
  type Diagnostic,
  isPrivateMode,
  type PathFacts,
  type Planned,
  unmatchedAnchorWarning,
  warnAboutHardLinks,
  warningDiagnostic,
} from "../../framework/index.ts";
import { consequences } from "./edit.ts";
import type { LineSettings } from "./schema.ts";

/**
 * Returns the plan diagnostics for an edit to an existing file.
 *
 * @param isKnown whether all settings are known. If not, only the side effects of rewriting the file are reported.
 */
export function checkEdit(
  planned: Planned<LineSettings>,
  content: Buffer,
  file: Pick<PathFacts, "names" | "mode" | "shared">,
  isKnown: boolean,
): readonly Diagnostic[] {
  const about = [...warnAboutHardLinks(planned, file.names), ...checkInPlaceWrite(planned, file)];
  if (!isKnown) return about;
  const { goes, misses } = consequences(content, planned);
  return [
    ...about,
    ...(goes.length === 0 ? [] : [linesGo(planned, goes, file)]),
    ...(misses === undefined ? [] : [unmatchedAnchorWarning(planned.path, misses, "line")]),
  ];
}

const mostShown = 10;
/** The maximum number of characters of a line that a warning shows. */
const longestShown = 200;

/**
 * Returns a warning that lists the lines that an edit will replace or remove. The lines are omitted if the file is
 * private.
 */
export function linesGo(
  { path, state }: Pick<Planned<LineSettings>, "path"> & Partial<Pick<Planned<LineSettings>, "state">>,
  goes: readonly string[],
  file: Pick<PathFacts, "mode">,
): Diagnostic {
  const subject = goes.length === 1 ? "1 line" : `${goes.length} lines`;
  const sentence = `On the host, ${subject} will be ${state === "absent" ? "removed from" : "replaced in"} ${path}`;
  const shown = goes.slice(0, mostShown).map((text) => `  ${JSON.stringify(text.slice(0, longestShown))}`);
  const more = goes.length > mostShown ? [`  (and ${goes.length - mostShown} more)`] : [];
  const found = warningDiagnostic(
    state === "absent" ? "lines-removed" : "line-replaced",
    state === "absent" ? "Lines will be removed" : "Line will be replaced",
    isPrivateMode(file.mode) ? `${sentence}.` : [`${sentence}:`, ...shown, ...more].join("\n"),
    // Attaching the warning to `line` hides the replaced lines if the new line is sensitive.
    { attribute: at(state === "absent" ? "path" : "line") },
  );
  return { ...found, withoutValues: `${sentence}.` };
}
