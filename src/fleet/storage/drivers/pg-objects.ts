/** @module Stores the objects of a sharded configuration in a PostgreSQL table. */
import { randomUUID } from "node:crypto";
import {
  type CompanionTable,
  formatCompanionName,
} from "../../../engine/state/backend/pg-companion-table.ts";
import { formatArray } from "../../../engine/state/backend/pg-journal.ts";
import type { PgSession } from "../../../engine/state/backend/pg-session.ts";
import type { PgSettings } from "../../../engine/state/backend/pg-settings.ts";
import { objectFailures } from "../../../engine/state/backend/reservation.ts";
import type { VersionedStore } from "./shard-driver.ts";

/** The collation makes the order of the keys independent of the locale, and lets the index find a prefix. */
export const objectTable: CompanionTable = {
  suffix: "objects",
  columns:
    'workspace text, key text COLLATE "C", version text NOT NULL, data bytea NOT NULL, PRIMARY KEY (workspace, key)',
  privileges: "SELECT, INSERT, UPDATE, DELETE",
};

/** The sessions for statements that treat a missing table as empty, and for those that create it. */
export interface PgAccess {
  readonly reader: PgSession;
  readonly writer: PgSession;
}

export function createPgObjects(
  { reader, writer }: PgAccess,
  settings: PgSettings,
  workspace: string,
): VersionedStore<Buffer> {
  const table = formatCompanionName(settings, objectTable);
  return {
    async read(key) {
      const statement = `SELECT data, version FROM ${table} WHERE workspace = $1 AND key = $2`;
      const [row] = await reader.query(statement, [workspace, key], objectFailures.read);
      return row && { content: row.data, version: row.version };
    },
    async write(key, content, expected) {
      const version = randomUUID();
      const values = [workspace, key, version, content];
      // The new version is accepted too, because the session repeats a statement whose response was lost.
      const statement =
        typeof expected === "string"
          ? `UPDATE ${table} SET version = $3, data = $4 WHERE workspace = $1 AND key = $2 AND version IN ($3, $5)`
          : `INSERT INTO ${table} AS stored (workspace, key, version, data) VALUES ($1, $2, $3, $4)
              ON CONFLICT (workspace, key) DO UPDATE SET version = $3, data = $4 ${expected === null ? "WHERE stored.version = $3" : ""}`;
      if (typeof expected === "string") values.push(expected);
      const rows = await writer.query(`${statement} RETURNING 1`, values, objectFailures.write);
      return rows.length > 0 ? version : undefined;
    },
    async list(prefix) {
      // The tilde sorts after every character of a key.
      const statement = `SELECT key FROM ${table} WHERE workspace = $1 AND key >= $2 AND key < $3 ORDER BY key`;
      const rows = await reader.query(statement, [workspace, prefix, `${prefix}~`], objectFailures.read);
      return rows.map(({ key }) => key);
    },
    async remove(keys) {
      const statement = `DELETE FROM ${table} WHERE workspace = $1 AND key = ANY($2)`;
      await reader.query(
        statement,
        [workspace, formatArray(keys.map((key) => `"${key}"`))],
        objectFailures.write,
      );
    },
  };
}
