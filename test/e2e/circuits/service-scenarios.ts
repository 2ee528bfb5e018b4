/** @module The lifecycle scenarios of the ready-made circuits that run a service. */
import type { LabHost } from "../../support/lab/host.ts";
import type { CircuitScenario } from "./circuit-scenarios.ts";
import { readLabScript } from "./lab-project.ts";

/** Returns a command that runs a query as the role of the example. */
const sql = (query: string) => `PGPASSWORD=HUSH-database psql -At -h 127.0.0.1 shop shop -c "${query}"`;
/** Returns a command that sends a command to Redis with the password of the example. */
export const redis = (command: string) => `REDISCLI_AUTH=HUSH-redis-0123456789 redis-cli ${command}`;
const stopped = (unit: string) => ({
  [`systemctl is-active ${unit}; systemctl is-enabled ${unit}`]: "inactive\ndisabled",
});
/** A command that prints the certificate that nginx serves. */
const servedCertificate =
  "openssl s_client -connect localhost:443 -servername localhost </dev/null 2>/dev/null | openssl x509";
const servesItsFile = { [`${servedCertificate} | cmp - /etc/ssl/internal/web.crt`]: "" };

/** The scenarios of the circuits that serve HTTP, in call order. They depend on each other. */
export const webScenarios: Readonly<Record<string, CircuitScenario>> = {
  certificates: {
    packages: ["ca-certificates"],
    works: {
      "openssl verify -verify_hostname web1.example.org /etc/ssl/internal/web.crt": /OK$/,
      ...servesItsFile,
    },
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
    removed: stopped("nginx"),
  },
  haproxy: {
    packages: ["haproxy"],
    works: { "curl -sS localhost:8000/health": "ok" },
    removed: stopped("haproxy"),
  },
};

/** The scenarios of the other services, in call order. */
export const backendScenarios: Readonly<Record<string, CircuitScenario>> = {
  postgresql: {
    packages: ["postgresql-15"],
    works: {
      [sql(
        "SELECT current_setting('max_connections'), current_setting('is_superuser'), similarity('a', 'a')",
      )]: "50|off|1",
      "PGPASSWORD=wrong psql -h 127.0.0.1 shop shop": /password authentication failed/,
    },
    removed: { [sql("SELECT 1")]: "1" },
  },
  redis: {
    packages: ["redis"],
    works: { "redis-cli ping": /NOAUTH/, [redis("set basket full")]: "OK" },
    removed: { ...stopped("redis-server"), "ls /var/lib/redis": "dump.rdb" },
  },
  node_exporter: {
    packages: ["prometheus-node-exporter"],
    works: {
      "curl -sS localhost:9100/metrics": /^conn3x_host_info{host="web1",team="shop"} 1$.*^node_processes_/ms,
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
    removed: { "find /etc /usr/local -name 'restic*' ! -type d; ls /var/backups/restic": "web1" },
  },
};

/** Adds the hardened umask and limits ahead of the module calls, so that the services are installed under them. */
export const withHardenedLogins = (calls: string): string =>
  `module "users_baseline" { source = "conn3x//users_baseline" }\n${calls}`;

/** Installs curl for the checks, and stops apt from installing recommended packages. */
export async function installCurl(host: LabHost): Promise<void> {
  await host.must("echo 'APT::Install-Recommends false;' >/etc/apt/apt.conf.d/lean; apt-get install -y curl");
}

/** Installs the programs that the checks use, and the image of the container. */
export async function prepareForServices(host: LabHost): Promise<void> {
  await installCurl(host);
  await host.must(`engines=podman\n${readLabScript("container-engines.sh")}`);
}
