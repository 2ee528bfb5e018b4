/**
 * @module Keeps the edits of sshd's configuration from putting a global option into a `Match` block. Such a block extends
 * to the next `Match` line or the end of its file, whatever the indentation (sshd_config(5)).
 */
import {
  at,
  compileRegexp,
  type Diagnostic,
  hasUnknown,
  type InsertPositionSettings,
  type MaybeUnknown,
  PositionError,
  warningDiagnostic,
} from "../framework/index.ts";

/** The settings that determine where a step writes. */
type Placement = InsertPositionSettings & {
  readonly path: string;
  readonly regexp?: MaybeUnknown<string | null>;
};

const sshdConfigPath = /\/sshd_config(?:\.d\/[^/]+)?$/;

const isMatchLine = (line: string): boolean => /^\s*match[\s=]/i.test(line);

const isOption = (line: string): boolean => /^\s*\w/.test(line);

/** An indented option shows that its author means it to be in a block. */
const looksGlobal = (line: string): boolean => /^\w/.test(line) && !isMatchLine(line);

/** Returns the index of the `Match` line that restricts each line, or undefined for a line that applies to all connections. */
function listScopes(lines: readonly string[]): readonly (number | undefined)[] {
  let scope: number | undefined;
  return lines.map((line, index) => {
    if (isMatchLine(line)) scope = /^\s*match[\s=]+all\s*(?:#.*)?$/i.test(line) ? undefined : index;
    return scope;
  });
}

/** Checks whether `insert_before` selects a position above the block at index `header`, such as its own `Match` line. */
function namesPositionAbove(lines: readonly string[], header: number, { insert_before }: Placement): boolean {
  if (typeof insert_before !== "string") return false;
  if (insert_before === "BOF") return true;
  const anchor = compileRegexp(insert_before);
  return lines.slice(0, header + 1).some((line) => isMatchLine(line) && anchor.test(line));
}

/** Checks whether a step selects the block at index `header`, by its `Match` line or by options that only it contains. */
function namesBlock(lines: readonly string[], header: number, placement: Placement): boolean {
  const { insert_after, insert_before, regexp } = placement;
  if (typeof insert_after === "string" && compileRegexp(insert_after).test(lines[header]!)) return true;
  if (namesPositionAbove(lines, header, placement)) return false;
  const scopes = listScopes(lines);
  return [insert_after, insert_before, regexp].some((pattern) => {
    if (typeof pattern !== "string") return false;
    const compiled = compileRegexp(pattern);
    const matches = [...lines.keys()].filter((index) => compiled.test(lines[index]!));
    const isOnlyInBlock = matches.every((index) => scopes[index] === header);
    return isOnlyInBlock && matches.some((index) => isOption(lines[index]!));
  });
}

/** The lines that a step writes, and the lines of the file above and below them. */
export interface Insertion {
  readonly above: readonly string[];
  readonly written: readonly string[];
  readonly below: readonly string[];
  /** The lines that `written` replaces. */
  readonly replaced: readonly string[];
}

/** Checks whether a step edits sshd's configuration at a position that is already known. */
export function editsSshdConfig({ path, insert_after = null, insert_before = null }: Placement): boolean {
  return sshdConfigPath.test(path) && !hasUnknown([insert_after, insert_before]);
}

/** Returns the line number of the `Match` block that would restrict a written option, unless the step names that block. */
function findUnnamedMatchBlock(
  { above, written, below, replaced }: Insertion,
  placement: Placement,
): number | undefined {
  const first = written.find((line) => isMatchLine(line) || looksGlobal(line));
  const header = listScopes(above).at(-1);
  if (first === undefined || isMatchLine(first) || header === undefined) return undefined;
  return namesBlock([...above, ...replaced, ...below], header, placement) ? undefined : header + 1;
}

/** Checks whether a written `Match` line would restrict the global options that follow it. */
function capturesGlobalOptions({ above, written, below, replaced }: Insertion): boolean {
  const next = below.find((line) => isMatchLine(line) || looksGlobal(line));
  if (next === undefined || isMatchLine(next)) return false;
  const wasGlobal = listScopes([...above, ...replaced]).at(-1) === undefined;
  return wasGlobal && listScopes([...above, ...written]).at(-1) !== undefined;
}

/** Checks whether `insert_before = "^Match"` would put the written lines above all blocks. It does not move existing lines. */
function canInsertAboveBlocks({ above, replaced }: Insertion, { insert_match }: Placement): boolean {
  if (replaced.length > 0 || insert_match === "last") return false;
  return above.find(isMatchLine)?.startsWith("Match") === true;
}

/** Returns the error for an edit that would restrict a global option to the connections of a `Match` block, if any. */
export function checkMatchBlocks(insertion: Insertion, placement: Placement): PositionError | undefined {
  const header = findUnnamedMatchBlock(insertion, placement);
  if (header !== undefined) {
    const alternative = canInsertAboveBlocks(insertion, placement) ? ', or set insert_before = "^Match"' : "";
    return new PositionError(
      `has a Match block on line ${header} that would contain the new option, so sshd would apply it only to some connections. Use an sshd step, which sets an option for all connections and checks its effect${alternative}. To add the option to that block, indent it`,
    );
  }
  if (!capturesGlobalOptions(insertion)) return undefined;
  return new PositionError(
    "has global options below the new Match line, so sshd would apply them only to some connections. Use an sshd step with match, or add the block at the end of the file",
  );
}

/**
 * Warns if the lines that a step has already written or adopted are in a `Match` block that the step does not name.
 *
 * @param range the index of the first of those lines, and the index after the last one
 * @param setting the setting that holds the lines
 */
export function warnOfUnnamedMatchBlock(
  lines: readonly string[],
  [start, end]: readonly [number, number],
  placement: Placement,
  setting: "line" | "content",
): readonly Diagnostic[] {
  const written = lines.slice(start, end);
  const insertion = { above: lines.slice(0, start), written, below: lines.slice(end), replaced: [] };
  const header = findUnnamedMatchBlock(insertion, placement);
  if (header === undefined) return [];
  const detail = `On the host, ${placement.path} has this step's option in the Match block on line ${header}, so sshd applies it only to some connections. Use an sshd step, which sets an option for all connections. If the option belongs in that block, indent it.`;
  return [
    warningDiagnostic("line-misplaced", "Line exists elsewhere in the file", detail, {
      attribute: at(setting),
    }),
  ];
}
