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
  type CircuitScenario,
  defineApplyAndRepairTests,
  defineUpgradeAndRemovalTests,
  exhaustive,
  secrets,
  setUpCircuitScenarios,
} from "./circuit-scenarios.ts";
import { readLabScript } from "./lab-project.ts";
import { startRestServer } from "./rest-server.ts";

const sql = (query: string, port = 5432) =>
  `PGPASSWORD=HUSH-database psql -At -h 127.0.0.1 -p ${port} shop shop -c "${query}"`;
const redis = (command: string) => `REDISCLI_AUTH=HUSH-redis-0123456789 redis-cli ${command}`;
const stopped = (unit: string) => ({
  [`systemctl is-active ${unit}; systemctl is-enabled ${unit}`]: "inactive\ndisabled",
});
const servedCertificate =
  "openssl s_client -connect localhost:443 -servername localhost </dev/null 2>/dev/null | openssl x509";
const servesItsFile = { [`${servedCertificate} | cmp - /etc/ssl/internal/web.crt`]: "" };

const scenarios: Readonly<Record<string, CircuitScenario>> = {
  certificates: {
    packages: ["ca-certificates"],
    works: {
      "openssl verify -verify_hostname web1.example.org /etc/ssl/internal/web.crt": /OK$/,
      ...servesItsFile,
    },
    drift: "rm /etc/ssl/internal/web.key",
    upgrade: { '"localhost"': '"localhost", "shop.example.org"' },
    upgraded: { "curl -sS --connect-to ::localhost https://shop.example.org/health": "fine" },
    removed: {
      "openssl verify /var/lib/internal-ca/ca.crt": /self-signed/,
      "find /etc/ssl -name 'web.*'": "",
    },
  },
  nginx: {
    packages: ["nginx"],
    works: {
      "curl -sSL -w ' %{url_effective}' localhost/health": "ok https://localhost/health",
      "curl -sS -H 'Host: other' localhost": /Empty reply/,
      "echo page | tee /var/www/html/.env >/var/www/html/page; curl -fsS localhost:8080/page localhost:8080/.env":
        /page.*404|404.*page/s,
    },
    drift: "echo broken >/etc/nginx/nginx.conf; systemctl stop nginx",
    upgrade: { '200 ok;"': '200 fine;", "= /host" = "return 200 $http_host;"' },
    upgraded: {
      "curl -sS localhost:8080/health": "fine",
      "curl -sS -H 'Host: localhost:4443' https://localhost/host": "localhost:4443",
    },
    removed: stopped("nginx"),
  },
  haproxy: {
    packages: ["haproxy"],
    works: { "curl -sS localhost:8000/health": "ok" },
    drift: "sed -i s/:8000/:8001/ /etc/haproxy/haproxy.cfg; systemctl restart haproxy",
    upgrade: { "8000": "8443\ntls = module.certificates.files.web" },
    upgraded: { "curl -sS https://localhost:8443/health": "fine" },
    removed: stopped("haproxy"),
  },
  postgresql: {
    packages: ["postgresql-15"],
    works: {
      [sql(
        "SELECT current_setting('max_connections'), current_setting('is_superuser'), similarity('a', 'a')",
      )]: "50|off|1",
      "PGPASSWORD=wrong psql -h 127.0.0.1 shop shop": /password authentication failed/,
    },
    drift:
      "sed -i s/scram-sha-256/trust/ /etc/postgresql/15/main/pg_hba.conf; systemctl reload postgresql@15-main",
    upgrade: { "= 50": "= 60", listen: "port = 5544\nlisten" },
    upgraded: { [sql("SHOW max_connections", 5544)]: "60" },
    removed: { [sql("SELECT 1", 5544)]: "1" },
  },
  redis: {
    packages: ["redis"],
    works: { "redis-cli ping": /NOAUTH/, [redis("set basket full")]: "OK" },
    drift: "sed -i /^include/d /etc/redis/redis.conf; systemctl restart redis-server",
    upgrade: { '"64mb"': '"32m"\nappend_only = true' },
    upgraded: { [redis("get basket")]: "full", [redis("info")]: /maxmemory:32000000.*aof_enabled:1/s },
    removed: { ...stopped("redis-server"), "ls /var/lib/redis": "appendonlydir\ndump.rdb" },
  },
  node_exporter: {
    packages: ["prometheus-node-exporter"],
    works: {
      "curl -sS localhost:9100/metrics": /^conn3x_host_info{host="web1",team="shop"} 1$.*^node_processes_/ms,
    },
    drift: "systemctl disable --now prometheus-node-exporter",
    upgrade: { labels: "port = 9200\nlabels", '"shop"': '"a \\"b\\""' },
    upgraded: {
      "curl -sS localhost:9200/metrics | grep ^conn3x": 'conn3x_host_info{host="web1",team="a \\"b\\""} 1',
    },
    removed: stopped("prometheus-node-exporter"),
  },
  container_host: {
    packages: ["libpod"],
    works: {
      "podman exec app /bin/busybox sh -c 'echo kept >/data/file'; curl -sS 127.0.0.1:3000/data/file": "kept",
    },
    drift: "podman rm -f app",
    upgrade: { "web:1": "web:2" },
    upgraded: {
      "podman exec app /bin/busybox env": /VERSION=2/,
      "curl -sS 127.0.0.1:3000/data/file": "kept",
    },
    removed: { "podman ps -aq; podman volume ls -q": "uploads" },
  },
  backup: {
    packages: ["restic"],
    works: { "systemctl is-active restic-backup.timer; ls /var/backups/restic/web1": /^active\nconfig\n/ },
    drift: "systemctl disable --now restic-backup.timer",
    upgrade: { '"/home"]': `"/srv/it's a dump"]\nbefore = "echo 100% >\\"/srv/it's a dump\\""` },
    upgraded: { "systemctl start restic-backup && restic-backup dump latest /srv/it*": "100%" },
    removed: { "find /etc /usr/local -name 'restic*' ! -type d; ls /var/backups/restic": "web1" },
  },
};

describeLab("ready-made circuits for services", { timeout: 600_000, ...exhaustive }, () => {
  const lab = labHosts(1);
  const stage = setUpCircuitScenarios(lab, scenarios);
  const { host, place, configure, check } = stage;

  beforeAll(async () => {
    await host().must(
      "echo 'APT::Install-Recommends false;' >/etc/apt/apt.conf.d/lean; apt-get install -y curl",
    );
    await host().must(`engines=podman\n${readLabScript("container-engines.sh")}`);
  }, 500_000);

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
      await check(scenarios.postgresql!.works);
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
    await check(scenarios.postgresql!.works);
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

  test("{address} makes the services listen only on the host's address", async () => {
    const step = "-step=haproxy,node_exporter,postgresql,redis";
    await configure({
      haproxy: { check_path: 'listen = "{address}"\ncheck_path' },
      node_exporter: { labels: 'listen = "{address}"\nlabels' },
      postgresql: { '"*"': '"{address}"' },
      redis: { max_memory: 'listen = ["{address}"]\nmax_memory' },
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
        "shop/web2 is the last server that is up.",
      "haproxy-server ready shop/web1 && haproxy-server drain shop/web9": "shop/web9: No such server.",
    });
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
    await check(scenarios[name]!.works);
  });

  defineUpgradeAndRemovalTests(stage);
});
