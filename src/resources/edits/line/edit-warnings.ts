/**
 * @module Builds the plan warnings for a line edit. They cover lines that will be removed, insertion patterns that
 * match nothing, and side effects of rewriting the file.
 */

import {
  at,
  checkInPlaceWrite,
  type Diagnostic,
  type PathFacts,
  type Planned,
  splitText,
  unmatchedAnchorWarning,
  warnAboutHardLinks,
  warningDiagnostic,
} from "../../framework/index.ts";
import { editsSshdConfig, warnOfUnnamedMatchBlock } from "../sshd-match-blocks.ts";
import { findMisplacingAnchor, predictEditEffects } from "./edit.ts";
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
  const fileWarnings = [...warnAboutHardLinks(planned, file.names), ...checkInPlaceWrite(planned, file)];
  if (!isKnown) return fileWarnings;
  const { removedLines, unmatchedAnchor } = predictEditEffects(content, planned);
  return [
    ...fileWarnings,
    ...warnAboutRemovedLines(
      planned,
      removedLines.length,
      planned.line === null || planned.secret_intact === true ? "regexp" : "line",
    ),
    ...(unmatchedAnchor === undefined ? [] : [unmatchedAnchorWarning(planned.path, unmatchedAnchor, "line")]),
  ];
}

/** Warns if a step would take a line from another part of the file, instead of adding one at its anchor. */
export function warnIfMisplaced(planned: Planned<LineSettings>, content: Buffer): readonly Diagnostic[] {
  const anchor = planned.state === "absent" ? undefined : findMisplacingAnchor(content, planned);
  if (anchor === undefined) return [];
  const detail = `On the host, ${planned.path} has this line only ${anchor === "insert_after" ? "above" : "below"} the match of ${anchor}. The step manages that line, and adds none at the match. To set a value in one section of a file, use an ini or block step.`;
  return [
    warningDiagnostic("line-misplaced", "Line exists elsewhere in the file", detail, {
      attribute: at(anchor),
    }),
  ];
}

/** Warns if sshd's configuration has the step's option only in a `Match` block that the step does not name. */
export function warnIfInMatchBlock(settings: Planned<LineSettings>, content: Buffer): readonly Diagnostic[] {
  if (settings.state === "absent" || !editsSshdConfig(settings)) return [];
  const lines = splitText(content).map(({ text }) => text);
  const index = typeof settings.line === "string" ? lines.indexOf(settings.line) : -1;
  return index < 0 ? [] : warnOfUnnamedMatchBlock(lines, [index, index + 1], settings, "line");
}

/**
 * Returns a plan warning with the number of lines that will be replaced or removed. It never quotes the lines, because
 * they can contain the secret of another step. The diff shows them unless it is hidden. Replacing a single line is the
 * purpose of a pattern, and causes no warning.
 */
export function warnAboutRemovedLines(
  { path, state }: Pick<Planned<LineSettings>, "path"> & Partial<Pick<Planned<LineSettings>, "state">>,
  count: number,
  setting: string,
): readonly Diagnostic[] {
  if (count === 0 || (count === 1 && state !== "absent")) return [];
  const subject = count === 1 ? "1 line" : `${count} lines`;
  return [
    warningDiagnostic(
      state === "absent" ? "lines-removed" : "line-replaced",
      state === "absent" ? "Lines will be removed" : "Lines will be replaced",
      `On the host, ${subject} will be ${state === "absent" ? "removed from" : "replaced in"} ${path}.`,
      { attribute: at(setting) },
    ),
  ];
}
