/** Tests the ready-made circuits for databases, metrics, containers and backups on one host. */
import { readFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { findEngines, withTitles } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import {
  defineApplyAndRepairTests,
  defineRejectionTests,
  defineUpgradeAndRemovalTests,
  secrets,
  setUpCircuitScenarios,
} from "./circuit-scenarios.ts";
import { repositoryRoot } from "./lab-project.ts";
import { startRestServer } from "./rest-server.ts";
import { backendScenarios, prepareForServices, redis, sql } from "./service-scenarios.ts";

describeLab("ready-made circuits for backend services", { timeout: 600_000 }, () => {
  const lab = labHosts(1);
  const stage = setUpCircuitScenarios(lab, backendScenarios);
  const { host, place, configure, check } = stage;

  beforeAll(() => prepareForServices(host()), 500_000);

  defineApplyAndRepairTests(stage);

  test.each([["the embedded engine", undefined] as const, ...withTitles(findEngines())])(
    "%s starts a stopped PostgreSQL in one apply",
    async (_, engine) => {
      await host().must("systemctl stop postgresql@15-main");
      const output = await place().apply(
        "-step=postgresql",
        ...(engine ? [`-engine=${engine.program}`] : []),
      );
      expect(output).toContain("Apply complete!");
      await check(backendScenarios.postgresql!.works);
    },
  );

  test("fails the apply on drift that was hidden while PostgreSQL was stopped", async () => {
    await host().must(
      "runuser -u postgres -- psql -c 'ALTER ROLE shop SUPERUSER' && systemctl stop postgresql@15-main",
    );
    expect(await place().run(1, "apply", "-auto-approve", "-step=postgresql")).toContain(
      "Drift detected during apply",
    );
    await place().apply("-step=postgresql");
    await check(backendScenarios.postgresql!.works);
  });

  test("passes remote server passwords to Redis and restic without printing or storing them", async () => {
    const server = await startRestServer(host().address.replace(/\d+$/, "1"), `al:${secrets.odd_password}`);
    onTestFinished(() => void server.close());
    const { address, port } = server.address() as AddressInfo;
    const output = await configure({
      redis: { max_memory: "secret_settings = { masterauth = var.odd_password }\nmax_memory" },
      backup: {
        "/var/backups/restic": `rest:http://${address}:${port}`,
        paths:
          'environment = { RESTIC_REST_USERNAME = "al", RESTIC_REST_PASSWORD = var.odd_password }\npaths',
      },
    }).apply("-step=redis,backup");
    expect(output + place().read("terraform.tfstate")).not.toContain("HUSH");
    expect(place().read("terraform.tfstate")).toMatch(/created restic repository \w+ at rest:/);
    await check({ [redis("config get masterauth")]: `masterauth\n${secrets.odd_password}` });
    await configure().apply("-step=redis,backup");
  });

  test("does not restart PostgreSQL for a setting that only needs a reload", async () => {
    const started = (await host().must(sql("SELECT pg_postmaster_start_time()"))).trim();
    await configure({ postgresql: { "8MB": "9MB" } }).apply("-step=postgresql");
    await check({
      [sql("SELECT current_setting('work_mem'), pg_postmaster_start_time()")]: `9MB|${started}`,
    });
  });

  test("rotates a PostgreSQL password with the two roles in the README", async () => {
    const readme = readFileSync(join(repositoryRoot, "circuits/postgresql/README.md"), "utf8");
    const [roles] = /(?<=roles = )\{.*?\n {2}\}/s.exec(readme)!;
    const apply = (password: string) =>
      configure({
        postgresql: { "{ shop = {} }": roles, "var.database_password": `${password}, shop_b = "second"` },
      }).apply("-step=postgresql");
    const asSecondRole = (query: string) =>
      `PGPASSWORD=second psql -At -h 127.0.0.1 shop shop_b -c "${query}"`;
    await apply("var.database_password");
    await host().must(asSecondRole("CREATE TABLE orders AS SELECT 1"));
    await check({ [sql("TABLE orders")]: "1" });
    await apply('"retired"');
    await check({ [sql("TABLE orders")]: /authentication failed/, [asSecondRole("TABLE orders")]: "1" });
    await configure().apply("-step=postgresql");
  });

  test("listen = host.address makes the services listen only on the host's address", async () => {
    const step = "-step=node_exporter,postgresql,redis";
    await configure({
      node_exporter: { labels: "listen = host.address\nlabels" },
      postgresql: { '"*"': "host.address" },
      redis: { max_memory: "listen = [host.address]\nmax_memory" },
    }).apply(step);
    const listening = (port: number) => [
      `ss -Hltn sport = :${port} | awk '{ print $4 }'`,
      `${host().address}:${port}`,
    ];
    await check(Object.fromEntries([9100, 5432, 6379].map(listening)));
    await configure().apply(step);
  });

  defineRejectionTests(stage, [
    ["postgresql", { "8MB": "lots" }, 'invalid value for parameter "work_mem"'],
    ["postgresql", { "= 15": "= 16" }, "pg_upgradecluster first"],
  ]);

  defineUpgradeAndRemovalTests(stage);
});
