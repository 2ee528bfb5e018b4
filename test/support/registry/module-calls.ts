/** @module Builds a configuration that calls every published module for two hosts. */
import { formatModuleExample } from "../../../src/cli/reference/modules/module-example.ts";
import { readyMadeNames } from "../../../src/compiler/index.ts";

/** The arguments that commonly contain the address of a machine. They override those of the module's example. */
const addressArguments: Readonly<Record<string, string>> = {
  apache: 'sites = { blog = { port = 81, proxy = "http://${local.web2}:8080" } }',
  certificates: "certificates = { web = { ip_addresses = [local.web1] } }",
  chrony: "servers = [local.web2]",
  fail2ban: "ignore = [local.web2]",
  firewall: `sources = { app = local.web1, scanner = local.web2 }
    ssh_from = ["anywhere", "app"]
    block = ["scanner"]
    allow = { database = { ports = [5432], from = ["app", "192.0.2.0/24"] } }`,
  haproxy: 'services = { shop = { port = 82, listen = local.web1, servers = { app = "${local.web2}:80" } } }',
  mail_relay: "relay = local.web2",
  mariadb: "listen = [local.web1]\nusers = { shop = { host = local.web2 } }",
  nginx:
    'sites = { blog = { proxy = "http://${local.web2}:8080" } }\nhealth_urls = ["http://${local.web1}/"]',
  node_exporter: "listen = local.web1",
  postgresql:
    'listen = [local.web1]\naccess = [{ database = "shop", role = "shop", from = "${local.web2}/32" }]',
  prometheus: "targets = { web1 = local.web1, web2 = local.web2 }",
  redis: "listen = [local.web1]",
  release: 'service = "cron"\nhealth_check = { http = "http://${local.web1}/" }',
  wireguard: 'addresses = { web1 = "10.8.0.1/24", web2 = "10.8.0.2/24" }\nendpoints = { web2 = local.web2 }',
  worker: "listen = local.web1",
};

const archive = "shop-1.0.0.tar.gz";
const publicKey = `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${"A".repeat(43)}`;
const variables = {
  archive: { default: archive },
  worker_archive: { default: archive },
  fleet_settings: { default: "" },
  known_hosts: { default: `*.example.org ${publicKey}` },
  public_key: { default: publicKey },
  password: { default: "a-password-for-tests", ephemeral: true, sensitive: true },
  private_key: { default: "only-for-tests", ephemeral: true, sensitive: true },
};

/**
 * Returns the files to add to the root of the module package.
 *
 * @param web1 an HCL expression for the address of the first host
 * @param web2 the same for the second host
 * @param hosts an expression for the `hosts` argument, which uses those addresses by default
 */
export async function buildModuleCalls(
  web1: string,
  web2: string,
  hosts = "{ web1 = local.web1, web2 = local.web2 }",
): Promise<Record<string, string>> {
  const names = await readyMadeNames();
  const override = (name: string) => `module "${name}" {
    source = "./modules/${name}"
    hosts = ${hosts}
    ${addressArguments[name] ?? ""}
  }\n`;
  return {
    "calls.tf": names.map((name) => formatModuleExample(name).split(/^variable /m)[0]).join(""),
    "calls_override.tf": names.map(override).join(""),
    "addresses.tf": `locals {\nweb1 = ${web1}\nweb2 = ${web2}\n}\n`,
    "inputs.tf.json": JSON.stringify({ variable: variables }),
    [archive]: "",
  };
}
