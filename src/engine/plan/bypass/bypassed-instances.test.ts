import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { loadConfiguration, providerSource } from "../../../compiler/index.ts";
import { createProvider } from "../../../core/create-provider.ts";
import { HostError } from "../../../host/ssh/host-error.ts";
import type { Session } from "../../../host/ssh/session.ts";
import { noAccess } from "../../../host/ssh/testing/no-access.ts";
import { kinds } from "../../../resources/index.ts";
import { startRun } from "../../embedded/run.ts";
import { memoryProject } from "../../testing/memory-project.ts";

const type = "conn3x_postgresql_database";
const attributes = { id: "shop", name: "shop", on_remove: "delete", revision: "1", ssh: { address: "m0" } };
const state = {
  version: 4,
  terraform_version: "1.12.0",
  serial: 1,
  lineage: "l",
  resources: [
    {
      mode: "managed",
      type,
      name: "c__shop",
      provider: `provider["${providerSource}"]`,
      instances: [{ index_key: "old", schema_version: kinds.get(type)!.schema.version, attributes }],
    },
  ],
};

const unreachable = () => Promise.reject(new HostError("unreachable", "m0", "no answer"));

test.each([
  ["keeps", "m0", "shared"],
  ["deletes", "m1", undefined],
])("%s the database of a removed host if a bypassed host has the address %s", async (_, address, keeps) => {
  const { directory, write } = memoryProject([]);
  const step = 'step "shop" {\npostgresql_database {\nname = "shop"\non_remove = "delete"\n}\n}\n';
  write(`circuit "c" {\nhosts = { new = "${address}" }\n${step}}\n`);
  const statePath = join(directory, "terraform.tfstate");
  writeFileSync(statePath, JSON.stringify(state));
  const session = (login: Session["login"]) =>
    ({ login, access: noAccess, query: unreachable, run: unreachable }) as unknown as Session;
  const run = await startRun({
    configuration: await loadConfiguration(directory, { kinds }),
    provider: createProvider({ sessions: { session, close: async () => undefined } }),
    variables: [],
    statePath,
    mode: "normal",
    refresh: false,
    lockTimeout: 0,
    events: () => undefined,
    parallelism: 1,
    limit: ["old"],
  });
  await run.close();
  expect(run.diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  expect(run.plan!.listBypassed).toBeDefined();
  expect(run.plan!.changes.map(({ decision }) => [decision.action, decision.keeps])).toEqual([
    ["delete", keeps],
  ]);
});
