/**
 * No command prints a sensitive value that is only a part of a setting, or that was normalised before it was printed.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { openSite, type Site } from "../integration/cli/site.ts";
import { bundleProgram, type Program } from "../support/program.ts";
import { findEngines, withTitles } from "./engine.ts";

let program: Program;
beforeAll(async () => {
  program = await bundleProgram();
});

/** Every secret contains "hush", except the IPv6 address, which has two spellings. */
const anySecret = /.*(?:hush|:4711|127\.0\.71\.17).*/gi;

const variables: Readonly<Record<string, string>> = {
  token: "token-HUSH",
  padded: "  padded-HUSH  in\ttwo-HUSH ",
  percent: "first-HUSH%psecond-HUSH",
  long: `${"0123456789".repeat(8)}-HUSH`,
  json: '{"key":"member-\\u0048USH","host":"host-\\u0048USH.invalid"}',
  command: "sh -c 'echo rejected: $0 >&2' word-HUSH",
  address: "Name-HUSH.Invalid",
  ipv6: "0:0:0:0:0:FFFF:7F00:4711",
  jump: "user-HUSH@Jump-HUSH.Invalid:22",
  url: "http://127.0.0.1:1/path?key=query-HUSH",
};

const proxy = (argument: string): string =>
  `address = "192.0.2.1", proxy_command = "sh -c 'echo denied: \\"$0\\" >&2' '${argument}'"`;

/** Login settings by host name. */
const logins: Readonly<Record<string, string>> = {
  part: proxy("--token=${var.token}"),
  whitespace: proxy("${var.padded}"),
  expanded: proxy("${var.percent}"),
  truncated: proxy(`\${var.long} ${"x".repeat(480)}`),
  local: proxy("${local.token}"),
  decoded: proxy("${jsondecode(var.json).key}"),
  formatted: `address = "192.0.2.1", proxy_command = format("sh -c 'echo denied: $0 >&2' %s", strrev(local.reversed))`,
  member: "address = jsondecode(var.json).host",
  whole: 'address = "192.0.2.1", proxy_command = var.command',
  address: "address = var.address",
  label: 'address = "${var.token}.invalid"',
  ipv6: "address = var.ipv6, port = 1",
  jump: 'address = "192.0.2.1", proxy_jump = var.jump',
  bastion: 'address = "192.0.2.1", bastion = [{ address = var.address }]',
  token_h: `address = var.address, proxy_command = "sh -c 'echo denied: %h >&2'"`,
};

const declarations = `
${Object.keys(variables)
  .map((name) => `variable "${name}" {\n  sensitive = true\n}`)
  .join("\n")}
locals {
  token    = sensitive(base64decode("${btoa("local-HUSH")}"))
  reversed = sensitive("HSUH-desrever")
}
`;

/** A resource outside of a circuit has no host name, so logs identify it by its address. */
const unnamedHost = `
resource "conn3x_file" "unnamed" {
  path    = "/unnamed"
  content = "x"
  ssh = {
    address         = "unnamed.\${var.address}"
    ssh_config_file = "none"
  }
}`;

/** A circuit for each login and transport, so that no failure prevents another host from being tried. */
const failingLogins = ["ssh2", "openssh"].flatMap((transport) =>
  Object.entries(logins).map(([name, login]) => ({ name: `${name}_${transport}`, login, transport })),
);

const loginCircuits = failingLogins.map(
  ({ name, login, transport }) => `
circuit "${name}" {
  hosts = { ${name} = { ${login} } }
  ssh {
    transport        = "${transport}"
    agent            = false
    retries          = 0
    ssh_config_file  = "none"
    known_hosts_file = "known_hosts"
  }
  step "file" {
    file {
      path    = "/${name}"
      content = "x"
    }
  }
}`,
);

/** Steps that fail and print a part of a setting. */
const steps: Readonly<Record<string, string>> = {
  command: 'command {\n run = "echo denied: ${var.token} ${local.token} >&2; exit 3"\n}',
  environment:
    'command {\n run = "echo denied: $${A#x} >&2; exit 3"\n environment = { A = "x${var.token}" }\n}',
  upper: 'command {\n run = "echo denied: ${var.token} | tr a-z A-Z >&2; exit 3"\n}',
  validate:
    'file {\n path = "ROOT/a"\n content = "key ${var.token} end"\n validate = "cut -c5-14 %s >&2; exit 3"\n}',
  path: 'file {\n path = "ROOT/key/${var.token}/b"\n content = "x"\n owner = "no-${var.token}"\n}',
  wait: 'wait_for {\n command = "echo denied: ${var.token}; exit 3"\n timeout = 1\n}',
  local_path: 'file {\n path = "ROOT/key/${local.token}"\n content = "x"\n}',
  custom: 'custom {\n read = "echo denied: ${local.token} >&2; exit 3"\n name = "a"\n create = "true"\n}',
  url: 'download {\n url = var.url\n path = "ROOT/c"\n}',
};

const stepCircuits = ({ circuit, host }: Site): readonly string[] => {
  const head = circuit.slice(circuit.indexOf("  hosts = "), circuit.indexOf('  step "site"'));
  return Object.entries(steps).map(
    ([name, step]) =>
      `circuit "${name}" {\n${head.replace("web1", name)}step "it" {\n${step.replace("ROOT", host.root)}\n}\n}\n`,
  );
};

async function runWithoutLeaks(site: Site, engine: string, args: readonly string[]): Promise<string> {
  const env = Object.fromEntries(Object.entries(variables).map(([name, value]) => [`TF_VAR_${name}`, value]));
  const [command, ...rest] = args;
  const { stdout, stderr } = await program.run([command!, "-v", "-log=log", ...rest], {
    cwd: site.directory,
    env: { ...env, CONN3X_ENGINE: engine },
  });
  expect(existsSync(join(site.directory, "log")), stderr).toBe(true);
  const log = join(site.directory, "log");
  const logs = readdirSync(log).map((name) => `${name}\n${readFileSync(join(log, name), "utf8")}`);
  expect.soft([stdout, stderr, ...logs].join("\n").match(anySecret), args.join(" ")).toBeNull();
  return stdout + stderr;
}

const engines = [
  ["the embedded engine", "embedded"],
  ...withTitles(findEngines()).map(([title, engine]) => [title, engine.program]),
];

test.each(engines)("%s masks sensitive parts of login settings", { timeout: 180_000 }, async (_, engine) => {
  const site = await openSite();
  onTestFinished(site.remove);
  site.write([declarations, unnamedHost, ...loginCircuits].join("\n"));
  const commands =
    engine === "embedded"
      ? [
          ["apply", "-auto-approve", "-json"],
          ["run", "--", "true"],
        ]
      : [];
  for (const args of [["plan"], ...commands]) {
    const output = await runWithoutLeaks(site, engine, args);
    for (const { name } of failingLogins) expect(output).toContain(name);
    expect(output).toContain("denied: --token=(");
  }
});

test.each(engines)("%s masks sensitive parts of steps", { timeout: 180_000 }, async (_, engine) => {
  const site = await openSite();
  onTestFinished(site.remove);
  site.write([declarations, ...stepCircuits(site)].join("\n"));
  expect(await runWithoutLeaks(site, engine, ["apply", "-auto-approve"])).toContain("status 3");
});

test.each(engines)(
  "%s masks the old and the new value of a sensitive address",
  { timeout: 180_000 },
  async (_, engine) => {
    const site = await openSite();
    onTestFinished(site.remove);
    const withAddress = (address: string): void =>
      site.write(
        site.circuit.replace(`"${site.host.address}"`, `sensitive(base64decode("${btoa(address)}"))`),
      );
    withAddress("LocalHost");
    const applied = await runWithoutLeaks(site, engine, ["apply", "-auto-approve"]);
    withAddress("Other-HUSH.invalid");
    const planned = await runWithoutLeaks(site, engine, ["plan"]);
    expect(planned).toContain("Host address changed");
    expect(applied + planned).not.toMatch(/localhost/i);
  },
);
