/** @module Starts the servers on which the storage of sharded configurations is tested. */
import { Client } from "pg";
import { createBucket } from "../../src/engine/state/backend/s3/bucket.ts";
import { parseS3Settings } from "../../src/engine/state/backend/s3/s3-settings.ts";
import type { BackendSettingValues } from "../../src/engine/state/backend/settings.ts";
import { requestFailures } from "../../src/engine/state/state-backend.ts";
import { findPostgres, startPostgres } from "../../src/engine/testing/postgres.ts";
import { findTestProgram } from "./programs.ts";
import { startS3Server } from "./s3-server.ts";

export interface FleetServer {
  /** Returns the settings of a new, empty backend. */
  createSettings(): Promise<BackendSettingValues>;
  /** Returns every stored state, journal segment and object, as the server has it. */
  dump(settings: BackendSettingValues): Promise<readonly Buffer[]>;
  close(): Promise<void>;
}

const postgres = findPostgres();
const weed = findTestProgram("weed");

async function startPg(): Promise<FleetServer> {
  const server = await startPostgres(postgres!);
  let schemas = 0;
  return {
    createSettings: async () => ({ conn_str: server.connection, schema_name: `test_${++schemas}` }),
    async dump({ schema_name: schema }) {
      const client = new Client(server.connection);
      await client.connect();
      const { rows } = await client.query(`SELECT convert_to(data, 'UTF8') AS data FROM ${schema}.states
        UNION ALL SELECT convert_to(lines, 'UTF8') FROM ${schema}.states_conn3x_journal
        UNION ALL SELECT data FROM ${schema}.states_conn3x_objects`);
      await client.end();
      return rows.map(({ data }) => data);
    },
    close: server.close,
  };
}

const openTestBucket = (settings: BackendSettingValues) =>
  createBucket(parseS3Settings(settings, {}, () => undefined)!);

async function startS3(): Promise<FleetServer> {
  const server = await startS3Server(weed!);
  return {
    createSettings: async () => (await server.createBucket()).settings,
    async dump(settings) {
      const bucket = openTestBucket(settings);
      const keys = await bucket.list("", requestFailures.read);
      return Promise.all(keys.map(async (key) => (await bucket.get(key, requestFailures.read))!.body));
    },
    close: server.close,
  };
}

export const fleetBackends = [
  { type: "pg", isInstalled: postgres !== undefined, start: startPg },
  { type: "s3", isInstalled: weed !== undefined, start: startS3 },
];
