/** @module Parses the state file that update-alternatives keeps for each group, such as `editor`. */
/** A program that is registered in an alternatives group. */
export interface RegisteredAlternative {
  readonly priority: number;
  /** The targets of the secondary (`--slave`) links, keyed by link path. */
  readonly followers: Readonly<Record<string, string>>;
}

export interface AlternativesGroup {
  readonly isManual: boolean;
  readonly link: string;
  /** The names of the secondary (`--slave`) links, keyed by link path. */
  readonly followerNames: ReadonlyMap<string, string>;
  /** The registered alternatives, keyed by program path. */
  readonly candidates: ReadonlyMap<string, RegisteredAlternative>;
}

/**
 * Parses the state file that update-alternatives keeps for a group. The file contains, in order:
 * - the mode and the main link;
 * - the name and path of each secondary (`--slave`) link, followed by an empty line;
 * - for each alternative: its path, its priority (`@FAMILY@PRIORITY SERVICE` on Red Hat), and one line per secondary
 *   link with the target, which may be empty.
 */
export function parseGroup([mode, link = "", ...rest]: readonly string[]): AlternativesGroup {
  const followerNames = new Map<string, string>();
  let i = 0;
  for (; rest[i]; i += 2) followerNames.set(rest[i + 1] ?? "", rest[i]!);
  const links = [...followerNames.keys()];
  const candidates = new Map<string, RegisteredAlternative>();
  for (i++; rest[i]; i += 2 + links.length) {
    const targets = links
      .map((one, n) => [one, rest[i + 2 + n] ?? ""] as const)
      .filter(([, target]) => target !== "");
    const priority = Number.parseInt((rest[i + 1] ?? "").replace(/^@.*@/, ""), 10) || 0;
    candidates.set(rest[i]!, { priority, followers: Object.fromEntries(targets) });
  }
  return { isManual: mode === "manual", link, followerNames, candidates };
}
