/** @module Shares a few PostgreSQL connections between all shards of a process, and creates missing tables. */
import { setTimeout as delay } from "node:timers/promises";
import type { DiagnosticCodeAndSummary } from "../../../diagnostics/diagnostic.ts";
import {
  type CompanionTable,
  createCompanionTable,
  formatSetupStatements,
  isConcurrentCreation,
  isDenial,
} from "../../../engine/state/backend/pg-companion-table.ts";
import {
  createPgSession,
  isMissingTableError,
  isOutageError,
  type PgSession,
} from "../../../engine/state/backend/pg-session.ts";
import type { PgSettings } from "../../../engine/state/backend/pg-settings.ts";
import { prepareTable } from "../../../engine/state/backend/pg-table.ts";
import { BackendError } from "../../../engine/state/state-backend.ts";

/** The number of connections for states, journals and objects. Each is opened only when the others are busy. */
const poolSize = 3;

/** Returns a session that runs each statement on the connection with the fewest pending statements. */
export function createPgPool(settings: PgSettings, name: string): PgSession {
  const members = Array.from({ length: poolSize }, () => ({
    session: createPgSession(settings.connection, name, true),
    pending: 0,
  }));
  return {
    isLocked: false,
    query(statement, values, title) {
      const member = members.reduce((best, next) => (next.pending < best.pending ? next : best));
      member.pending++;
      return member.session.query(statement, values, title).finally(() => member.pending--);
    },
    close: async () => void (await Promise.all(members.map(({ session }) => session.close()))),
  };
}

/** Returns a session whose queries return no rows if a table does not exist. */
export const ignoreMissingTables = (session: PgSession): PgSession => ({
  ...session,
  query: (...parameters) =>
    session.query(...parameters).catch((error: unknown) => {
      if (isMissingTableError(error)) return [];
      throw error;
    }),
});

/** The delay in milliseconds before a statement is repeated during an outage. */
const retryInterval = 250;

/**
 * Returns a session that repeats its statements during an outage, for as long as `isLeaseValid` returns true.
 * @param maxWaitMs the limit for each statement. It ends the wait if only this statement keeps failing, but not the renewals.
 */
export const waitOutOutages = (
  session: PgSession,
  isLeaseValid: () => boolean,
  maxWaitMs: number,
): PgSession => ({
  ...session,
  async query(...parameters) {
    const deadline = performance.now() + maxWaitMs;
    const mayWait = () => isLeaseValid() && performance.now() < deadline;
    for (;;) {
      try {
        return await session.query(...parameters);
      } catch (error) {
        if (isOutageError(error) && mayWait()) await delay(retryInterval);
        if (!isOutageError(error) || !mayWait()) throw error;
      }
    }
  },
});

/** Returns a session that creates the state table and its companions when a statement first needs one of them. */
export function createMissingTables(
  session: PgSession,
  settings: PgSettings,
  tables: readonly CompanionTable[],
): PgSession {
  function createAccessError({ code, summary }: DiagnosticCodeAndSummary, reason: string): BackendError {
    const statements = tables.map((table) => formatSetupStatements(settings, table)).join("");
    const advice = `To store a sharded state in the database, run these statements as the owner of the schema, for each role that writes the state:${statements}`;
    return new BackendError(code, summary, `${reason} ${advice}`);
  }

  async function create(title: DiagnosticCodeAndSummary): Promise<void> {
    // Another process can win the race for each of the schema, the sequence, the table and the index.
    for (let conflicts = 0; ; conflicts++) {
      try {
        await prepareTable(session, settings, title);
        break;
      } catch (error) {
        if (!isConcurrentCreation(error) || conflicts === 4) throw error;
      }
    }
    for (const table of tables) {
      const obstacle = await createCompanionTable(session, settings, table, title);
      if (obstacle !== undefined)
        throw createAccessError(title, `The fleet's data cannot be stored. ${obstacle}`);
    }
  }

  let creation: Promise<void> | undefined;
  return {
    ...session,
    async query(statement, values, title) {
      try {
        return await session.query(statement, values, title).catch(async (error: unknown) => {
          if (!isMissingTableError(error)) throw error;
          creation ??= create(title).finally(() => {
            creation = undefined;
          });
          await creation;
          return session.query(statement, values, title);
        });
      } catch (error) {
        throw isDenial(error) ? createAccessError(title, (error as Error).message) : error;
      }
    },
  };
}
