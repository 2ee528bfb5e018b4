/** @module Removes the grants that a step declared from the content of one file, and describes the result for the plan. */

import { omitStatements, parseGrantFile, type Statement } from "../../resources/index.ts";
import type { GrantFile } from "./grant-files.ts";

/** The input of {@link revokeGrants}. */
interface RevocationRequest extends Pick<GrantFile, "path" | "format" | "isWhole"> {
  readonly content: Buffer;
  /** The statements that the removed step declared. */
  readonly declared: readonly Statement[];
  /** Checks whether a remaining step declares a grant in the same file. */
  readonly isKept: (statement: Statement) => boolean;
  /** Checks whether a remaining step has yet to write a grant to another file. */
  readonly isAwaited: (statement: Statement) => boolean;
}

/** The result of {@link revokeGrants}. */
interface RevokedContent {
  readonly content: Buffer;
  /** The plan lines for the statements that go and for those that stay. */
  readonly notes: readonly string[];
  /** Whether a grant only stays until another file has it. */
  readonly isWaiting: boolean;
}

type Outcome = "revoked" | "kept" | "awaited" | "restriction" | "foreign";

interface Finding {
  readonly outcome: Outcome;
  readonly description: string;
  readonly line: number;
}

const phrases: Record<Outcome, readonly [verb: string, reason: string]> = {
  revoked: ["revokes", ""],
  kept: ["keeps", ", which another step declares"],
  awaited: ["revokes", " once another step has written it to its own file"],
  restriction: ["keeps", ""],
  foreign: ["keeps", ", which this step did not declare"],
};

const maxListedLines = 10;

/** Revokes the declared grants. Every other statement stays, so the result never allows more than the file did. */
export function revokeGrants(request: RevocationRequest): RevokedContent {
  const { path, format, isWhole, content, declared, isKept, isAwaited } = request;
  const grants = new Set(declared.map(({ grant }) => grant));
  const ids = new Set(declared.map(({ id }) => id));
  const decide = (statement: Statement): Outcome => {
    if (statement.grant === undefined) return "restriction";
    if (isKept(statement)) return "kept";
    if (!grants.has(statement.grant)) return "foreign";
    return isAwaited(statement) ? "awaited" : "revoked";
  };

  const entries = parseGrantFile(format, path, content);
  const findings: Finding[] = [];
  const revoked = new Set<Statement>();
  let isWaiting = false;
  let line = 1;
  for (const { text, statements } of entries) {
    for (const statement of statements) {
      const outcome = decide(statement);
      if (outcome === "revoked") revoked.add(statement);
      isWaiting ||= outcome === "awaited";
      // The rest of a file is no concern of a step that only manages some of its entries.
      if (!isWhole && outcome !== "revoked" && !ids.has(statement.id)) continue;
      findings.push({ outcome, description: statement.description, line });
    }
    line += text.split("\n").length - 1;
  }
  const remainder = omitStatements(entries, (statement) => revoked.has(statement));
  return {
    content: Buffer.from(remainder, "latin1"),
    notes: describeFindings(path, findings),
    isWaiting,
  };
}

function describeFindings(path: string, findings: readonly Finding[]): readonly string[] {
  const groups = Map.groupBy(findings, ({ outcome, description }) => `${outcome} ${description}`);
  return [...groups.values()].map((group) => {
    const { outcome, description } = group[0]!;
    const [verb, reason] = phrases[outcome];
    const lines = [...new Set(group.map(({ line }) => line))];
    return `${verb} ${description} in ${path} (${formatLines(lines)})${reason}`;
  });
}

function formatLines(lines: readonly number[]): string {
  const listed = lines.slice(0, maxListedLines).join(", ");
  if (lines.length === 1) return `line ${listed}`;
  return lines.length > maxListedLines ? `lines ${listed} and others` : `lines ${listed}`;
}
