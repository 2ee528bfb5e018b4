/** Tests the ready-made circuits for databases, metrics, containers and backups on one host. */
import type { AddressInfo } from "node:net";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { findEngines, withTitles } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import {
  defineApplyAndRepairTests,
  defineUpgradeAndRemovalTests,
  secrets,
  setUpCircuitScenarios,
} from "./circuit-scenarios.ts";
import { startRestServer } from "./rest-server.ts";
import { backendScenarios, prepareForServices, redis, withHardenedLogins } from "./service-scenarios.ts";

describeLab("ready-made circuits for backend services", { timeout: 600_000 }, () => {
  const lab = labHosts(1);
  const stage = setUpCircuitScenarios(lab, backendScenarios, withHardenedLogins);
  const { host, place, configure, check } = stage;

  beforeAll(() => prepareForServices(host()), 500_000);
  // The transcript of the backup circuit prints this file, and the lab may assign any of its hosts.
  beforeAll(() => host().must("echo web1 >/etc/hostname"));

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

  test("rejects a mismatched key and missing preload libraries without stopping PostgreSQL", async () => {
    const withSettings = (settings: string) =>
      configure({ postgresql: { "max_connections = 50": `max_connections = 50, ${settings}` } });
    const readProcess = () => host().must("head -1 /var/lib/postgresql/15/main/postmaster.pid");
    await withSettings(
      'shared_preload_libraries = "auto_explain , \\"$libdir/pg_stat_statements.so\\""',
    ).apply("-step=postgresql");
    await host().must("runuser -u postgres -- openssl genrsa -out /var/lib/postgresql/15/main/other.key");
    const before = await readProcess();
    for (const [settings, cause] of Object.entries({
      'shared_preload_libraries = "auto_explain,pg_stat_statement"': '"pg_stat_statement", which is not',
      'session_preload_libraries = "auto_explian"': '"auto_explian", which is not',
      'ssl_key_file = "other.key"': "does not match the key other.key",
    })) {
      const output = await withSettings(settings).run(1, "apply", "-auto-approve", "-step=postgresql");
      expect(output.replace(/[\s│]+/g, " ")).toContain(cause);
      expect(await readProcess()).toBe(before);
    }
    await host().must("systemctl restart postgresql@15-main");
    await configure().apply("-step=postgresql");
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

  defineUpgradeAndRemovalTests(stage);
});
