/** @module Formats the examples of the published modules. Unlike those in the circuits' READMEs, each stands alone. */
import { formatText } from "../../../lang/hcl/format/format.ts";

const exampleArguments: Readonly<Record<string, string>> = {
  accounts: 'people = {\nalice = { keys = [var.public_key], groups = ["adm"], sudo = "passwordless" }\n}',
  acme: 'certificates = {\nshop = { dns_names = ["shop.example.org"] }\n}',
  apache: 'sites = {\nblog = { root = "/var/www/html" }\n}',
  backup: 'repository = "/var/backups/restic"\npassword = var.password\npaths = ["/etc", "/home"]',
  certificates: 'authority_host = "web1"\ncertificates = { web = { dns_names = ["shop.example.org"] } }',
  chrony: 'servers = ["ntp.example.org"]',
  container_host: 'containers = {\napp = { image = "docker.io/library/nginx:1", ports = ["8080:80"] }\n}',
  docker: 'log_max_size = "50m"',
  fail2ban: "max_retry = 3",
  firewall: 'allow = {\nweb = { ports = [80, 443], from = ["anywhere"] }\n}',
  haproxy:
    'services = {\nshop = { port = 80, servers = { app1 = "198.51.100.5:80", app2 = "198.51.100.6:80" } }\n}',
  keepalived: 'address = "192.0.2.10"\nservices = ["haproxy"]',
  kernel: 'sysctl = { "net.core.somaxconn" = 8192 }',
  logrotate: 'logs = {\nshop = { paths = ["/var/log/shop/*.log"], frequency = "daily", count = 14 }\n}',
  mail_relay: 'relay = "smtp.example.org"\nuser = "servers"\npassword = var.password',
  mariadb:
    'users = { shop = {} }\npasswords = { shop = var.password }\ndatabases = { shop = { owner = "shop" } }',
  nginx: 'sites = {\nblog = { root = "/var/www/html" }\n}',
  node_exporter: 'labels = { team = "shop" }',
  overrides: `path = "/etc/apt/apt.conf.d/50-retries"
    revision = "1"
    settings = { "Acquire::Retries" = 5 }
    files = "ls -d /etc/apt/apt.conf.d/*"
    in_use = "apt-config dump --format '%f=%v%n'"`,
  patch: 'services = ["cron"]',
  php_fpm: 'extensions = ["mysql"]\npools = { shop = {} }',
  postgresql: `major_version = 15
    roles = { shop = {} }
    passwords = { shop = var.password }
    databases = { shop = { owner = "shop" } }`,
  postgresql_switchover: 'primary = "web1"',
  prometheus:
    'targets = { web1 = "192.0.2.5" }\nemail = { to = ["admin@example.org"], from = "alerts@example.org" }',
  redis: 'password = var.password\nmax_memory = "64mb"',
  release: `path = "/srv/shop"
    release = "1.0.0"
    owner = "www-data"
    archive = { source = "shop-1.0.0.tar.gz", strip = 1 }`,
  sshd: 'allow_users = ["deploy"]',
  unattended_upgrades: 'reboot_windows = [{ start = "Thu 04:00" }]',
  users_baseline: 'cron_users = ["deploy"]',
  wireguard: 'addresses = { web1 = "10.8.0.1/24" }',
  worker: `archive = var.archive
    worker_archive = var.worker_archive
    zones = ["dmz"]
    settings = var.fleet_settings
    allowed_signers = ["operator@example.com \${var.public_key}"]
    known_hosts = var.known_hosts
    ssh_private_key = var.private_key`,
};

/**
 * Formats a call of a module, together with the variables that the call uses.
 *
 * @param version the version in the registry. Without it, the source is relative to the package's `examples/NAME`.
 * @throws Error if the module has no example
 */
export function formatModuleExample(name: string, version?: string): string {
  const own = exampleArguments[name];
  if (own === undefined) throw new Error(`Missing example for the circuit "${name}".`);
  const source =
    version === undefined
      ? `source = "../../modules/${name}"`
      : `source = "conn3x/circuits/conn3x//modules/${name}"\nversion = "~> ${version}"`;
  const login = 'hosts = { web1 = "192.0.2.5" }\nssh = { user = "deploy", become = true }';
  const variables = (own.match(/(?<=\bvar\.)\w+/g) ?? []).map((variable) => {
    const flags = ["password", "private_key"].includes(variable)
      ? "sensitive = true\nephemeral = true\n"
      : "";
    return `variable "${variable}" {\ntype = string\n${flags}}\n`;
  });
  return formatText([`module "${name}" {\n${source}\n\n${login}\n\n${own}\n}\n`, ...variables].join("\n"));
}
