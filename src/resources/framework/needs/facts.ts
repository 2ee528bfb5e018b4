/** @module Checks in a single query whether users and groups exist on a host and how much disk space is free. */

import { nearest } from "../../../diagnostics/nearest.ts";
import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import { AnswerError, type FactQuery, type Found } from "../reading.ts";
import needsLibrary from "./facts.sh";

export type NeedFacts =
  /**
   * `nearest` is the most similar existing name if the name is missing, or the account's name if a numeric ID was
   * given.
   */
  | { readonly what: "user" | "group"; readonly exists: boolean; readonly nearest?: string }
  /** `bytes` is the free space, including blocks that are reserved for root. */
  | { readonly what: "space"; readonly bytes: number };

/** The name of a user or group, or the path of a file that needs space. */
export type NeedSubject = { readonly what: NeedFacts["what"]; readonly name: string };

const kinds = ["user", "group", "space"] as const;

/** The query that checks requirements. It takes a {@link NeedSubject} instead of a step's settings. */
export const needFacts: FactQuery<NeedFacts, NeedSubject> = {
  // The fact reader passes its argument through untyped.
  subject: (need) => need as NeedSubject,
  ask: askNeeds,
  parse: parseNeeds,
};

function askNeeds(subjects: readonly NeedSubject[]): Script {
  const [users, groups, paths] = kinds.map((kind) =>
    subjects.filter((subject) => subject.what === kind).map(({ name }) => name),
  ) as [string[], string[], string[]];
  return lines([
    raw(needsLibrary),
    ...(users.length > 0 ? [script`c3x_check_names passwd ${users}`] : []),
    ...(groups.length > 0 ? [script`c3x_check_names group ${groups}`] : []),
    ...(paths.length > 0 ? [script`c3x_print_space ${paths}`] : []),
  ]);
}

function parseNeeds(stdout: Buffer, subjects: readonly NeedSubject[]): readonly Found<NeedFacts>[] {
  const answers = stdout.toString("utf8").split("\n").slice(0, -1);
  const of = (kind: string) => subjects.filter((subject) => subject.what === kind);
  const [users, groups, paths] = [of("user"), of("group"), of("space")];
  const named = [...users, ...groups];
  if (answers.length < named.length)
    throw new AnswerError("could not be read: the response about users and groups is incomplete");
  // The first line of the df(1) output is a header.
  const spaces = answers.slice(named.length + 1);
  const found = new Map<NeedSubject, Found<NeedFacts>>();
  for (const [i, subject] of named.entries()) {
    const kind = subject.what === "user" ? "user" : "group";
    const [answer, ...names] = answers[i]!.split(" ");
    const near = answer === "number" ? names[0] : nearest(subject.name, names);
    const facts = { what: kind, exists: answer === "y", ...(near && { nearest: near }) } as const;
    found.set(subject, { state: "present", facts });
  }
  for (const [i, subject] of paths.entries())
    found.set(subject, spaces.length === paths.length ? space(spaces[i] ?? "") : unknown);
  return subjects.map((subject) => found.get(subject) ?? unknown);
}

const unknown: Found<NeedFacts> = { state: "unreadable", why: "could not be read" };

/**
 * Parses the free space from a line of `df -Pk` output. Blocks reserved for root count as free, because an overestimate
 * is better than a false error.
 */
function space(line: string): Found<NeedFacts> {
  const fields = /\s(?<blocks>\d+)\s+(?<used>\d+)\s+(?<available>-?\d+)\s+(?:\d+%|-)\s/.exec(line)?.groups;
  if (fields === undefined) return unknown;
  const left = Math.max(Number(fields.available), Number(fields.blocks) - Number(fields.used));
  return { state: "present", facts: { what: "space", bytes: left * 1024 } };
}
