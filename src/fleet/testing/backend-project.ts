/** @module Prepares a directory in which tests can call `openFleetStorage`. `startPostgres` provides a server. */
import { mkdirSync, writeFileSync } from "node:fs";
import { loadConfiguration } from "../../compiler/index.ts";

/**
 * Writes `backend.tf` to the current directory, and records the backend as `conn3x init` does.
 *
 * @param settings for example `{ conn_str: server.connection, schema_name: "test_1" }`
 * @returns a project without circuits
 */
export async function initializeBackend(type: string, settings: Readonly<Record<string, unknown>>) {
  writeFileSync("backend.tf", `terraform {\n  backend "${type}" {}\n}\n`);
  mkdirSync(".conn3x", { recursive: true });
  writeFileSync(".conn3x/backend.json", JSON.stringify({ version: 1, type, block: {}, given: settings }));
  return { configuration: await loadConfiguration(".", { kinds: new Map() }), variables: [] };
}
