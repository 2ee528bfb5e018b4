/**
 * Checks that the provider's inventory functions return the same hosts in every engine, and that circuits run on those
 * hosts.
 */
import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import {
  capturedInventories,
  withoutReservedVariables,
} from "../../src/host/inventory/testing/captured-inventories.ts";
import { openSite, type Site } from "../integration/cli/site.ts";
import { bundleProgram, type Program } from "../support/program.ts";
import { findEngines, withTitles } from "./engine.ts";

let program: Program;
beforeAll(async () => {
  program = await bundleProgram();
});

const captured = capturedInventories();
const sources = captured.map(
  ({ path, playbookDirectory = "conf.d" }) =>
    `[${JSON.stringify(path)}, ${JSON.stringify(playbookDirectory)}]`,
);

function writeSite({ host, directory, write }: Site): void {
  const put = (name: string, text: string) => writeFileSync(join(directory, name), text);
  mkdirSync(join(directory, "conf.d"));
  put(
    "hosts",
    `[web]\nweb1 ansible_host=${host.address} ansible_port=${host.port} ansible_user=${host.user} role=canary\n`,
  );
  mkdirSync(join(directory, "host_vars"));
  put("host_vars/web1.yml", "key_mode: 0400\n");
  put("ssh_config", `Include ${directory}/conf.d/*\nHost db-old other db*\n  User ${host.user}\n`);
  put("conf.d/db", `Host db1\n  HostName ${host.address}\n  Port ${host.port}\n`);
  write(`output "captured" {
  value = [for one in [${sources.join(", ")}] : provider::conn3x::ansible_inventory(one[0], { playbook_dir = one[1], vault_password = "fixture" })]

  sensitive = true
}

locals {
  inventory = provider::conn3x::ansible_inventory("hosts")
}

circuit "web" {
  hosts = merge(local.inventory, provider::conn3x::ssh_config_hosts("ssh_config", "db*,!db-old"))

  ssh {
    private_key = file("key")
    host_key    = "${host.hostKey}"
    agent       = false
  }

  step "who" {
    file {
      path    = "${host.root}/\${host.name}"
      content = jsonencode([host.groups, host.vars])
      mode    = try(host.vars.key_mode, null)
    }
  }
}
`);
}

const engines = [
  ["the embedded engine", "embedded"],
  ...withTitles(findEngines()).map(([title, engine]) => [title, engine.program]),
];

test.each(engines)("%s reads inventories and ssh_config", { timeout: 180_000 }, async (_, engine) => {
  const site = await openSite();
  onTestFinished(() => site.remove());
  writeSite(site);
  const conn3x = (...args: string[]) =>
    program.run(args, { cwd: site.directory, env: { CONN3X_ENGINE: engine } });

  const applied = await conn3x("apply", "-auto-approve");
  expect(applied.status, applied.stderr).toBe(0);
  expect(readFileSync(site.path("web1"), "utf8")).toBe(
    '[["web"],{"conn3x_jinja_vars":{"key_mode":256},"key_mode":"0400","role":"canary"}]',
  );
  expect(statSync(site.path("web1")).mode & 0o7777).toBe(0o400);
  expect(readFileSync(site.path("db1"), "utf8")).toBe("[[],{}]");
  const state = readFileSync(join(site.directory, "terraform.tfstate"), "utf8");
  expect(state).not.toContain("PRIVATE KEY");
  expect(JSON.parse(state).resources[0].instances).toHaveLength(2);
  expect(withoutReservedVariables(JSON.parse(state).outputs.captured.value)).toEqual(
    captured.map(({ hosts }) => hosts),
  );

  if (engine === "embedded") {
    expect(await conn3x("fmt", "-check")).toMatchObject({ status: 0 });
    const input = 'provider::conn3x::ansible_inventory("hosts").web1.vars.role\n';
    expect((await program.run(["console"], { cwd: site.directory, input })).stdout).toBe('"canary"\n');
  }
  // This is how `ansible-inventory --list` exports 0400.
  writeFileSync(join(site.directory, "host_vars/web1.yml"), "key_mode: 256\n");
  expect(await conn3x("plan")).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("mode is ambiguous"),
  });
  rmSync(join(site.directory, "hosts"));
  const failed = await conn3x("plan");
  expect(failed.status).toBe(1);
  expect(failed.stderr.replace(/[\s│]+/g, " ")).toContain("hosts: cannot be read: no such file or directory");
});
