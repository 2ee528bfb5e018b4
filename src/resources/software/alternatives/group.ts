/**
 * @module A group of alternatives, and the form of its administrative file.
 */
export interface Candidate {
  readonly priority: number;
  /** Targets by link. */
  readonly followers: Readonly<Record<string, string>>;
}

export interface Group {
  readonly isManual: boolean;
  readonly link: string;
  /** By link. */
  readonly followerNames: ReadonlyMap<string, string>;
  /** By path. */
  readonly candidates: ReadonlyMap<string, Candidate>;
}

/**
 * Mode and link; name and link of each follower; an empty line; then for each candidate its path, its priority (Red Hat:
 * `@FAMILY@PRIORITY SERVICE`) and a line for each follower, empty where it has none.
 */
export function parseGroup([mode, link = "", ...rest]: readonly string[]): Group {
  const followerNames = new Map<string, string>();
  let i = 0;
  for (; rest[i]; i += 2) followerNames.set(rest[i + 1] ?? "", rest[i]!);
  const links = [...followerNames.keys()];
  const candidates = new Map<string, Candidate>();
  for (i++; rest[i]; i += 2 + links.length) {
    const targets = links
      .map((one, n) => [one, rest[i + 2 + n] ?? ""] as const)
      .filter(([, target]) => target !== "");
    const priority = Number.parseInt((rest[i + 1] ?? "").replace(/^@.*@/, ""), 10) || 0;
    candidates.set(rest[i]!, { priority, followers: Object.fromEntries(targets) });
  }
  return { isManual: mode === "manual", link, followerNames, candidates };
}
