/**
 * @module Warnings of a plan about an edit: removed lines, anchors that match nothing, and side effects on the file.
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
 * @param isKnown whether everything about the line is known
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
/** Characters of a line. */
const longestShown = 200;

/** A warning with the lines that an edit replaces or removes. */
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
    // What a sensitive line replaces is hidden with it.
    { attribute: at(state === "absent" ? "path" : "line") },
  );
  return { ...found, withoutValues: `${sentence}.` };
}
