/**
 * @module The settings of the `pg` backend, with the same names, defaults and environment variables as in OpenTofu.
 * Source: https://opentofu.org/docs/language/settings/backends/pg/
 */
import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import { boolType, stringType } from "../../../values/type.ts";
import { type PgConnectionParameters, parsePgConnection } from "./pg-connection.ts";
import { type BackendSettingsSchema, type BackendSettingValues, getStringSetting } from "./settings.ts";

export const pgSpec: BackendSettingsSchema = {
  conn_str: { type: stringType, variable: "PG_CONN_STR" },
  schema_name: { type: stringType, variable: "PG_SCHEMA_NAME" },
  table_name: { type: stringType, variable: "PG_TABLE_NAME" },
  index_name: { type: stringType, variable: "PG_INDEX_NAME" },
  skip_schema_creation: { type: boolType, variable: "PG_SKIP_SCHEMA_CREATION" },
  skip_table_creation: { type: boolType, variable: "PG_SKIP_TABLE_CREATION" },
  skip_index_creation: { type: boolType, variable: "PG_SKIP_INDEX_CREATION" },
};

export interface PgSettings {
  readonly connection: PgConnectionParameters;
  readonly schema: string;
  readonly table: string;
  readonly index: string;
  /** Whether to skip creating the schema, the table and the index (the `skip_*_creation` settings). */
  readonly skips: { readonly schema: boolean; readonly table: boolean; readonly index: boolean };
}

/** Validates the settings of the `pg` backend and applies defaults. Returns undefined after reporting an error. */
export function parsePgSettings(
  settings: BackendSettingValues,
  environment: NodeJS.ProcessEnv,
  report: DiagnosticCallback,
): PgSettings | undefined {
  const text = (name: string, defaultValue: string) => getStringSetting(settings, name) ?? defaultValue;
  const connection = parsePgConnection(text("conn_str", ""), environment, report);
  return (
    connection && {
      connection,
      schema: text("schema_name", "terraform_remote_state"),
      table: text("table_name", "states"),
      index: text("index_name", "states_by_name"),
      skips: {
        schema: settings.skip_schema_creation === true,
        table: settings.skip_table_creation === true,
        index: settings.skip_index_creation === true,
      },
    }
  );
}
