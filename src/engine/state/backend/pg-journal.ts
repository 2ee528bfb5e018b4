/**
 * @module Stores journal segments in a table next to the state table. OpenTofu reads only the state table. The
 * statements use the session that holds the state lock, so they fail once the lock is lost.
 */
import type { DiagnosticCodeAndSummary } from "../../../diagnostics/diagnostic.ts";
import { JournalAccessError, type SegmentStore } from "../journal/segment-store.ts";
import { requestFailures } from "../state-backend.ts";
import {
  type CompanionTable,
  createCompanionTable,
  formatCompanionName,
  formatSetupStatements,
  isDenial,
} from "./pg-companion-table.ts";
import { isMissingTableError, type PgSession } from "./pg-session.ts";
import type { PgSettings } from "./pg-settings.ts";

export const journalTable: CompanionTable = {
  suffix: "journal",
  columns: "workspace text, segment text, lines text NOT NULL, PRIMARY KEY (workspace, segment)",
  privileges: "SELECT, INSERT, DELETE",
};

/** The number of segments that one statement reads, which keeps a response below the session's size limit. */
const segmentsPerQuery = 100;

/** Returns the workspaces that have a journal. A missing or inaccessible table counts as empty. */
export async function listJournalWorkspaces({ query }: PgSession, settings: PgSettings): Promise<string[]> {
  try {
    const statement = `SELECT DISTINCT workspace FROM ${formatCompanionName(settings, journalTable)}`;
    return (await query(statement, [], requestFailures.read)).map(({ workspace }) => String(workspace));
  } catch (error) {
    if (isMissingTableError(error) || isDenial(error)) return [];
    throw error;
  }
}

/** @param stateName the display name of the state */
export function createPgSegmentStore(
  session: PgSession,
  settings: PgSettings,
  workspace: string,
  stateName: string,
): SegmentStore {
  const table = formatCompanionName(settings, journalTable);
  const name = `the journal of ${stateName}`;
  return { name, list, read, write, delete: deleteSegments };

  async function list(): Promise<readonly string[]> {
    try {
      const rows = await run(`SELECT segment FROM ${table} WHERE workspace = $1`, [], requestFailures.read);
      return rows.map(({ segment }) => String(segment));
    } catch (error) {
      if (isMissingTableError(error)) return [];
      throw error;
    }
  }

  async function read(names: readonly string[]): Promise<readonly (string | undefined)[]> {
    const statement = `SELECT segment, lines FROM ${table} WHERE workspace = $1 AND segment = ANY($2)`;
    const texts = new Map<string, string>();
    for (let i = 0; i < names.length; i += segmentsPerQuery) {
      const rows = await run(
        statement,
        [formatArray(names.slice(i, i + segmentsPerQuery))],
        requestFailures.read,
      );
      for (const { segment, lines } of rows) texts.set(segment, String(lines));
    }
    return names.map((segment) => texts.get(segment));
  }

  async function write(segment: string, text: string): Promise<void> {
    const statement = `INSERT INTO ${table} (workspace, segment, lines) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING`;
    try {
      await run(statement, [segment, text], requestFailures.write);
    } catch (error) {
      if (!isMissingTableError(error)) throw error;
      await createTable();
      await run(statement, [segment, text], requestFailures.write);
    }
  }

  async function deleteSegments(names: readonly string[]): Promise<void> {
    const statement = `DELETE FROM ${table} WHERE workspace = $1 AND segment = ANY($2)`;
    await run(statement, [formatArray(names)], requestFailures.write).catch((error: unknown) => {
      if (!isMissingTableError(error)) throw error;
    });
  }

  async function createTable(): Promise<void> {
    const title = requestFailures.write;
    const obstacle = await createCompanionTable(session, settings, journalTable, title);
    if (obstacle !== undefined) throw createAccessError(title, obstacle);
  }

  function run(statement: string, values: readonly string[], title: DiagnosticCodeAndSummary) {
    return session.query(statement, [workspace, ...values], title).catch((error: unknown) => {
      throw convertDenial(error, title);
    });
  }

  function convertDenial(error: unknown, title: DiagnosticCodeAndSummary): unknown {
    return isDenial(error) ? createAccessError(title, (error as Error).message) : error;
  }

  function createAccessError(title: DiagnosticCodeAndSummary, reason: string): JournalAccessError {
    const advice = `To store the journal in the database, run these statements as the owner of the schema, for each role that writes the state:${formatSetupStatements(settings, journalTable)}`;
    return new JournalAccessError(title, `${reason} ${advice}`);
  }
}

/** Formats names, which need no quoting, as an array literal. */
export const formatArray = (names: readonly string[]): string => `{${names.join(",")}}`;
