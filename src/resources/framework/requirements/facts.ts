/** @module Checks in a single query whether users and groups exist on a host and how much disk space is free. */

import { findClosestName } from "../../../diagnostics/suggestions.ts";
import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import { type FactQuery, type ReadResult, ResponseError } from "../fact-query.ts";
import needsLibrary from "./facts.sh";

export type RequirementFacts =
  /**
   * If the user or group does not exist, `nearest` is the most similar existing name. If a numeric ID was given, it is
   * the name for that ID.
   */
  | { readonly type: "user" | "group"; readonly exists: boolean; readonly nearest?: string }
  /** `bytes` is the free space, including blocks that are reserved for root. */
  | { readonly type: "space"; readonly bytes: number };

/** The item to check on the host: a user name, a group name, or the path of a file that needs disk space. */
export type RequirementQueryKey = { readonly type: RequirementFacts["type"]; readonly name: string };

const kinds = ["user", "group", "space"] as const;

/** Queries a host for the users, groups and free disk space that steps require. */
export const requirementsQuery: FactQuery<RequirementFacts, RequirementQueryKey> = {
  // The cast is safe because callers of this query always pass a {@link RequirementQueryKey}.
  subject: (need) => need as RequirementQueryKey,
  buildScript: buildRequirementsScript,
  parse: parseRequirements,
};

function buildRequirementsScript(subjects: readonly RequirementQueryKey[]): Script {
  const [users, groups, paths] = kinds.map((kind) =>
    subjects.filter((subject) => subject.type === kind).map(({ name }) => name),
  ) as [string[], string[], string[]];
  return lines([
    raw(needsLibrary),
    ...(users.length > 0 ? [script`c3x_check_names passwd ${users}`] : []),
    ...(groups.length > 0 ? [script`c3x_check_names group ${groups}`] : []),
    ...(paths.length > 0 ? [script`c3x_print_space ${paths}`] : []),
  ]);
}

function parseRequirements(
  stdout: Buffer,
  subjects: readonly RequirementQueryKey[],
): readonly ReadResult<RequirementFacts>[] {
  const responseLines = stdout.toString("utf8").split("\n").slice(0, -1);
  const of = (kind: string) => subjects.filter((subject) => subject.type === kind);
  const [users, groups, paths] = [of("user"), of("group"), of("space")];
  const named = [...users, ...groups];
  if (responseLines.length < named.length)
    throw new ResponseError("could not be read: the host returned incomplete user and group information");
  // The first line of the df(1) output is a header.
  const spaces = responseLines.slice(named.length + 1);
  const found = new Map<RequirementQueryKey, ReadResult<RequirementFacts>>();
  for (const [i, subject] of named.entries()) {
    const kind = subject.type === "user" ? "user" : "group";
    const [verdict, ...names] = responseLines[i]!.split(" ");
    const near = verdict === "number" ? names[0] : findClosestName(subject.name, names);
    const facts = { type: kind, exists: verdict === "y", ...(near && { nearest: near }) } as const;
    found.set(subject, { state: "present", facts });
  }
  for (const [i, subject] of paths.entries())
    found.set(subject, spaces.length === paths.length ? parseFreeSpace(spaces[i] ?? "") : unreadableResult);
  return subjects.map((subject) => found.get(subject) ?? unreadableResult);
}

const unreadableResult: ReadResult<RequirementFacts> = { state: "unreadable", why: "could not be read" };

/**
 * Parses the free space from a line of `df -Pk` output. Blocks reserved for root count as free, because an overestimate
 * is better than a false error.
 */
function parseFreeSpace(line: string): ReadResult<RequirementFacts> {
  const fields = /\s(?<blocks>\d+)\s+(?<used>\d+)\s+(?<available>-?\d+)\s+(?:\d+%|-)\s/.exec(line)?.groups;
  if (fields === undefined) return unreadableResult;
  const left = Math.max(Number(fields.available), Number(fields.blocks) - Number(fields.used));
  return { state: "present", facts: { type: "space", bytes: left * 1024 } };
}
