/**
 * Tests the ready-made circuits that run a service. Installing them is slow. test/e2e/examples also covers nginx and
 * HAProxy.
 */
import type { AddressInfo } from "node:net";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { findEngines, withTitles } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import {
  type CallEdits,
  defineApplyAndRepairTests,
  defineUpgradeAndRemovalTests,
  secrets,
  setUpCircuitScenarios,
} from "./circuit-scenarios.ts";
import { startRestServer } from "./rest-server.ts";
import { prepareForServices, redis, servedCertificate, serviceScenarios, sql } from "./service-scenarios.ts";

describeLab("ready-made circuits for services", { timeout: 600_000 }, () => {
  const lab = labHosts(1);
  const stage = setUpCircuitScenarios(lab, serviceScenarios);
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
      await check(serviceScenarios.postgresql!.works);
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
    await check(serviceScenarios.postgresql!.works);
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

  test("a certificate that expires tomorrow is renewed and served", async () => {
    await host().must(`set -e; cd /var/lib/internal-ca
      openssl x509 -x509toreq -copy_extensions copy -in issued/web1/web.crt -key /etc/ssl/internal/web.key |
        openssl x509 -req -copy_extensions copy -CA ca.crt -CAkey ca.key -days 1 -out /etc/ssl/internal/web.crt
      cp /etc/ssl/internal/web.crt issued/web1; systemctl restart nginx`);
    await configure().apply("-step=certificates");
    await check({ [`${servedCertificate} -noout -checkend ${89 * 86_400}`]: "Certificate will not expire" });
  });

  test("listen = host.address makes the services listen only on the host's address", async () => {
    const step = "-step=haproxy,node_exporter,postgresql,redis";
    await configure({
      haproxy: { check_path: "listen = host.address\ncheck_path" },
      node_exporter: { labels: "listen = host.address\nlabels" },
      postgresql: { '"*"': "host.address" },
      redis: { max_memory: "listen = [host.address]\nmax_memory" },
    }).apply(step);
    const listening = (port: number) => [
      `ss -Hltn sport = :${port} | awk '{ print $4 }'`,
      `${host().address}:${port}`,
    ];
    await check(Object.fromEntries([8000, 9100, 5432, 6379].map(listening)));
    await configure().apply(step);
  });

  test("HAProxy refuses to drain its last server or an unknown server", async () => {
    await check({
      "haproxy-server ready shop/web2 && haproxy-server drain shop/web1 && haproxy-server drain shop/web2":
        "shop/web2 is the last server that is up. Return another server to service first: repeat the run with -limit and the name of that host. If that host is new or the release is faulty, use the previous release.",
      "haproxy-server ready shop/web1 && haproxy-server drain shop/web9": "shop/web9: No such server.",
    });
  });

  test("HAProxy does not count a server that has not been checked since a reload", async () => {
    await configure({ haproxy: { "127.0.0.2:8080": "127.0.0.2:1" } }).apply("-step=haproxy");
    const { stderr } = await host().exec("systemctl restart haproxy && haproxy-server drain shop/web1");
    expect(stderr).toContain("shop/web1 is the last server that is up.");
  });

  test("a server whose port changes while it is drained uses the new port afterwards", async () => {
    await configure({ haproxy: { "127.0.0.2:8080": "127.0.0.2:1" } }).apply("-step=haproxy");
    await host().must("haproxy-server drain shop/web2");
    await configure().apply("-step=haproxy");
    await host().must("haproxy-server drain shop/web2 && haproxy-server ready shop/web2");
    await check({ "haproxy-server status | grep -c UP$": "2" });
  });

  test.each<[string, CallEdits, string]>([
    ["nginx", { return: "retrun" }, 'unknown directive "retrun"'],
    ["haproxy", { "8000": '8000\nbalance = "fair"' }, "balance only supports"],
    ["postgresql", { "8MB": "lots" }, 'invalid value for parameter "work_mem"'],
    ["postgresql", { "= 15": "= 16" }, "pg_upgradecluster first"],
    ["redis", { max_memory: "settings = { colour = 1 }\nmax_memory" }, "Bad directive"],
    ["node_exporter", { processes: "proceses" }, "unknown long flag"],
    ["backup", { "var.backup_password": '"not the one that opens it"' }, "failed validation"],
  ])("%s rejects %j and keeps running", async (name, edits, reason) => {
    const output = await configure({ [name]: edits }).run(1, "apply", "-auto-approve", `-step=${name}`);
    expect(output.replace(/[\s│]+/g, " ")).toContain(reason);
    await check(serviceScenarios[name]!.works);
  });

  defineUpgradeAndRemovalTests(stage);
});
