/** Checks the data source `conn3x_inventory` with every engine. The command prints a file that the test edits. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { openSite } from "../integration/cli/site.ts";
import { reusedProgram as program } from "../support/program.ts";
import { findEngines, withTitles } from "./engine.ts";

async function openProject(engine: string, settings = 'command = ["cat", "reply.json"]') {
  const site = await openSite();
  onTestFinished(() => site.remove());
  const { host, directory } = site;
  const put = (name: string, text: string) => writeFileSync(join(directory, name), text);
  const login = { ansible_host: host.address, ansible_port: host.port, ansible_user: host.user };
  const reply = (web: readonly string[]) => {
    const hostvars = {
      web1: {
        ...login,
        ansible_become_pass: "hunter2",
        note: { __ansible_unsafe: "{{ 6 * 7 }}" },
        url: "https://{{ inventory_hostname }}",
      },
      win1: { ansible_host: "192.0.2.1", ansible_connection: "winrm", ansible_winrm_password: "hunter2" },
    };
    put("reply.json", JSON.stringify({ _meta: { hostvars }, web, windows: ["win1"] }));
  };
  reply(["web1"]);
  put("note.j2", "{{ note | default(1) }} {{ hostvars.win1.ansible_host }}");
  site.write(`data "conn3x_inventory" "all" {
  ${settings}
}

circuit "web" {
  hosts           = { for name, host in data.conn3x_inventory.all.hosts : name => host if contains(host.groups, "web") }
  on_host_removed = "forget"

  ssh {
    private_key_file = "key"
    host_key         = "${host.hostKey}"
    agent            = false
  }

  step "note" {
    template {
      path   = "${host.root}/\${host.name}"
      source = "note.j2"
      hosts  = data.conn3x_inventory.all.hosts
    }
  }
}
`);
  const conn3x = async (...args: string[]) => {
    const { status, stdout, stderr } = await program.run(args, {
      cwd: directory,
      env: { CONN3X_ENGINE: engine },
    });
    expect(stdout + stderr).not.toContain("hunter2");
    return { status, output: (stdout + stderr).replace(/[\s│]+/g, " ") };
  };
  return { site, put, reply, conn3x };
}

const engines = [
  ["the embedded engine", "embedded"],
  ...withTitles(findEngines()).map(([title, engine]) => [title, engine.program]),
];
const failure = (text: string) => ({ status: 1, output: expect.stringContaining(text) });

test.each(engines)("%s gets its hosts from a command", { timeout: 180_000 }, async (_, engine) => {
  const { site, put, reply, conn3x } = await openProject(engine!);
  const readState = () => readFileSync(join(site.directory, "terraform.tfstate"), "utf8");
  const planned = await conn3x("plan", "-out=saved");
  expect(planned.status, planned.output).toBe(0);

  // The saved plan must not run the command again.
  put("reply.json", "hunter2");
  const applied = await conn3x("apply", "saved");
  expect(applied.status, applied.output).toBe(0);
  expect(readFileSync(site.path("web1"), "utf8")).toBe("{{ 6 * 7 }} 192.0.2.1");
  expect(readState()).not.toContain("hunter2");

  put("note.j2", "{{ url | default(1) }}");
  reply(["web1"]);
  expect(await conn3x("plan")).toEqual(failure('"url" contains Jinja, but the inventory is not trusted'));

  put("note.j2", "");
  put("url.tf", `output "url" { value = "\${data.conn3x_inventory.all.hosts.web1.vars.url}/" }`);
  expect(await conn3x("plan")).toEqual(failure("Inventory variable is not evaluated"));

  put("url.tf", "");
  reply(["web1", "win1"]);
  expect(await conn3x("plan")).toEqual(failure('ansible_connection "winrm" is not one of'));

  reply([]);
  const forgotten = await conn3x("apply", "-auto-approve");
  expect(forgotten.status, forgotten.output).toBe(0);
  expect(readState()).not.toContain(site.path("web1"));
  expect(existsSync(site.path("web1"))).toBe(true);
});

test("fails only the hosts with invalid records, and keeps their objects", { timeout: 120_000 }, async () => {
  const { site, put, conn3x } = await openProject("embedded");
  const login = {
    ansible_host: site.host.address,
    ansible_port: site.host.port,
    ansible_user: site.host.user,
  };
  const reply = (web: Record<string, object>) =>
    put("reply.json", JSON.stringify({ _meta: { hostvars: web }, web: Object.keys(web) }));
  put("note.j2", "old");
  reply({ web1: login, web2: login });
  expect(await conn3x("apply", "-auto-approve")).toMatchObject({ status: 0 });

  put("note.j2", "new");
  reply({ web1: login, web2: { ...login, ansible_connection: "local" }, "Build server": login });
  expect(await conn3x("plan")).toEqual(
    failure(
      "come from data.conn3x_inventory.all. To continue without Build server and web2, use -keep-going.",
    ),
  );
  expect(await conn3x("plan", "-limit=web1")).toMatchObject({ status: 0 });
  expect(await conn3x("apply", "-auto-approve", "-keep-going")).toEqual(failure("Skipped 2 failed hosts"));
  expect(["web1", "web2"].map((name) => readFileSync(site.path(name), "utf8"))).toEqual(["new", "old"]);
  expect((await conn3x("state", "list")).output).toContain('["web2"]');
  expect(await conn3x("drift", "-keep-going")).toEqual(failure("No drift found in 1 instance"));
});

test.each(engines.slice(1))(
  "%s forgets the host of a module instance",
  { timeout: 180_000 },
  async (_, engine) => {
    const { site, put, reply, conn3x } = await openProject(engine!);
    mkdirSync(join(site.directory, "app"));
    put(
      "app/main.circuit.hcl",
      `variable "name" {}
variable "machine" {}

circuit "web" {
  hosts           = { (var.name) = var.machine }
  on_host_removed = "forget"

  ssh {
    private_key_file = "key"
    host_key         = "${site.host.hostKey}"
    agent            = false
  }

  step "note" {
    file {
      path    = "${site.path("note")}"
      content = "kept"
    }
  }
}
`,
    );
    site.write(`data "conn3x_inventory" "all" {
  command = ["cat", "reply.json"]
}

module "app" {
  source   = "./app"
  for_each = { for name, host in data.conn3x_inventory.all.hosts : name => host if contains(host.groups, "web") }
  name     = each.key
  machine  = each.value
}
`);
    for (const [hosts, summary] of [
      [["web1"], "1 created"],
      [[], "1 forgotten"],
    ] as const) {
      reply(hosts);
      expect(await conn3x("apply", "-auto-approve")).toEqual({
        status: 0,
        output: expect.stringContaining(summary),
      });
    }
    expect(readFileSync(site.path("note"), "utf8")).toBe("kept");
  },
);

test.each(engines)("%s requires on_host_removed in a module", { timeout: 120_000 }, async (_, engine) => {
  const { site, put, conn3x } = await openProject(engine!);
  mkdirSync(join(site.directory, "app"));
  put("app/main.circuit.hcl", 'variable "machines" {}\ncircuit "web" {\n  hosts = var.machines\n}\n');
  site.write(`data "conn3x_inventory" "all" {
  command = ["cat", "reply.json"]
}

module "app" {
  source   = "./app"
  machines = data.conn3x_inventory.all.hosts
}
`);
  for (const args of [["validate"], ["plan"], ["apply", "-auto-approve"], ["compile"]])
    expect(await conn3x(...args), args[0]).toEqual(failure('Missing "on_host_removed" for dynamic hosts'));
});

test.each([
  ['command = ["sh", "-c", "cat reply.json; echo expired >&2; exit 3"]', "exited with status 3. expired"],
  ['command = ["echo", "{}"]', "the inventory has no hosts"],
  ['command = ["head", "-c", "-2", "reply.json"]', "expected a JSON object"],
  ['command = ["./missing"]', "could not be started"],
  ['command = ["sleep", "600"]\ntimeout = 0.1', "did not finish within 0.1 seconds"],
])("fails with %s", { timeout: 60_000 }, async (settings, message) => {
  const { conn3x } = await openProject("embedded", settings);
  expect(await conn3x("plan")).toEqual(failure(message));
});

test.each(["-no-exec", "-untrusted"])("%s refuses the command", { timeout: 60_000 }, async (flag) => {
  const { site, conn3x } = await openProject("embedded", 'command = ["touch", "started"]');
  expect(await conn3x("plan", flag)).toEqual(failure("Inventory command not allowed"));
  expect(existsSync(join(site.directory, "started"))).toBe(false);
});
