/**
 * Tests circuit modules, nested three levels deep, on real hosts. Every engine must behave the same and write the same
 * state.
 */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { StoredState } from "../../../src/engine/testing/engine.ts";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";
import { withoutUnsetLoginSettings } from "../engines/comparable-state.ts";

const password = "sudo-Secret-4711";
const engines = [
  { name: "embedded", options: [] },
  ...findEngines().map(({ name, program }) => ({ name, options: [`-engine=${program}`] })),
];

describeLab("modules in circuits", { timeout: 300_000 }, () => {
  const lab = labHosts(2);
  const onHosts = (script: string) => Promise.all(lab.hosts.map((host) => host.must(script)));
  const lines = async (script: string) =>
    (await onHosts(script)).map((text) => text.trim().replaceAll("\n", " "));
  /** Returns the handlers that ran on each host since the previous call. */
  const events = () => lines("cat /run/events; : > /run/events");
  const files = () => lines("find /srv -maxdepth 1 -type f -printf '%f\\n' | sort");

  beforeAll(async () => {
    await onHosts(`echo deploy:${password} | chpasswd; echo 'deploy ALL=(ALL) ALL' > /etc/sudoers.d/deploy`);
  });

  const host = (index: 0 | 1, address = `"${lab.hosts[index].address}"`) =>
    `{ address = ${address}, host_key = "${lab.hosts[index].hostKey}", vars = { role = "r${index}" } }`;

  const circuit = ({
    hosts = `a = ${host(0)}, b = ${host(1)}`,
    sites = '["blog"]',
    without = "",
    more = "",
  }) => `
circuit "web" {
  hosts = { ${hosts} }
  ssh {
    user             = "deploy"
    private_key_file = "${lab.lab.keyFile}"
    become           = true
    become_password  = "${password}"
  }
  module "app" {
    source = "./modules/app"
    sites  = ${sites}
    when   = host.facts.os.family == "debian" && host.name != "${without}"
    notify = [handler.purge]
  }
  step "note" {
    file {
      path    = "/srv/note"
      content = coalesce(module.app.version[host.name], "none")
    }
  }
  ${more}
  handler "purge" {
    command {
      run = "echo purge >> /run/events"
    }
  }
}
`;

  /** The instances that the embedded engine stored, keyed by test title. */
  const stored = new Map<string, unknown>();

  describe.each(engines)("$name", ({ options }) => {
    let directory: string;
    beforeAll(async () => {
      directory = mkdtempSync(join(tmpdir(), "conn3x-modules-"));
      cpSync(join(import.meta.dirname, "modules"), join(directory, "modules"), { recursive: true });
      await onHosts("find /srv -maxdepth 1 -type f -delete; : > /run/events");
    });
    afterAll(() => rmSync(directory, { recursive: true, force: true }));

    const run = async (status: number, text: string, ...args: string[]): Promise<string> => {
      writeFileSync(join(directory, "main.circuit.hcl"), text);
      const outcome = await conn3x(directory, ...args);
      expect(outcome.status, outcome.output).toBe(status);
      expect(outcome.output).not.toContain(password);
      return outcome.output;
    };
    const apply = async (text: string): Promise<string> => {
      const output = await run(0, text, "apply", "-auto-approve", ...options);
      const state = readFileSync(join(directory, "terraform.tfstate"), "utf8");
      expect(state).not.toContain(password);
      const title = expect.getState().currentTestName!.split(" > ").at(-1)!;
      if (options.length === 0) stored.set(title, parseInstances(state));
      else expect(parseInstances(state)).toEqual(stored.get(title));
      return output;
    };

    test("a rollout completes all steps and handlers on one host before it starts the next", async () => {
      const output = await apply(circuit({ more: "rollout {\n batch = 1\n }" }));
      expect(output).toContain('app / site["blog"] / page / file["blog"]');
      expect(await lines("cat /srv/config /srv/blog.html /srv/note")).toEqual([
        "a debian r0 blog a-1",
        "b debian r1 blog b-1",
      ]);
      const [lastOfFirst, firstOfSecond] = await Promise.all([
        lab.hosts[0].must("stat -c %.9Y /run/events"),
        lab.hosts[1].must("stat -c %.9Y /srv/config"),
      ]);
      expect(Number(lastOfFirst)).toBeLessThanOrEqual(Number(firstOfSecond));
      expect(await events()).toEqual(["restart purge", "restart purge"]);
    });

    test("the next plan has no changes", async () => {
      await run(0, circuit({}), "plan", "-detailed-exitcode", ...options);
    });

    test("reverts drift in a deeply nested module and runs the handlers on that host only", async () => {
      await lab.hosts[1].must("echo edited > /srv/blog.html");
      expect(await apply(circuit({}))).toMatch(
        /! purge\s.*\sb\s+will run because app \/ site\["blog"\] \/ page \/ file will change/,
      );
      expect(await lines("cat /srv/blog.html")).toEqual(["blog", "blog"]);
      expect(await events()).toEqual(["", "restart purge"]);
    });

    const sites = '["shop"]';

    test("adds a module and replaces the for_each keys of another module", async () => {
      const more = `module "once" {\n source = "./modules/page"\n names = ["once"]\n run_once = true\n depends_on = [handler.purge]\n }`;
      await apply(circuit({ sites, more }));
      expect(await files()).toEqual(["config note once.html shop.html", "config note shop.html"]);
      expect(await events()).toEqual(["restart purge", "restart purge"]);
    });

    test("deletes the files of a removed module and a removed host", async () => {
      await apply(circuit({ sites, hosts: `a = ${host(0)}` }));
      expect(await files()).toEqual(["config note shop.html", ""]);
      expect(await events()).toEqual(["", ""]);
    });

    test("adds a host whose address is known only after apply", async () => {
      const source = `resource "conn3x_command" "address" {\n run = "echo ${lab.hosts[1].address}"\n ssh = {\n address = "localhost"\n transport = "local"\n }\n}\n`;
      const hosts = `a = ${host(0)}, b = ${host(1, "trimspace(conn3x_command.address.stdout)")}`;
      await apply(source + circuit({ sites, hosts }));
      expect(await files()).toEqual(["config note shop.html", "config note shop.html"]);
      expect(await events()).toEqual(["", "restart purge"]);
    });

    test("deletes a module's files from a host where its when condition becomes false", async () => {
      await apply(circuit({ sites, without: "b" }));
      expect(await files()).toEqual(["config note shop.html", "note"]);
      expect(await events()).toEqual(["", "purge"]);
    });

    // Only an external engine accepts an absolute path as a source.
    if (options.length > 0)
      test("plans no changes when the same module is published as JSON and downloaded", async () => {
        const published = join(directory, ".published");
        cpSync(join(import.meta.dirname, "modules"), published, { recursive: true });
        expect(await conn3x(join(published, "app"), "compile", "-format=json")).toMatchObject({ status: 0 });
        const text = circuit({ sites, without: "b" }).replace("./modules/app", `${published}//app`);
        await run(0, text, "plan", "-detailed-exitcode", ...options);
      });

    test("moves a module that declares its own hosts into a circuit without changing the hosts", async () => {
      rmSync(join(directory, "terraform.tfstate"));
      const own = `hosts = { a = ${host(0)} }\n ssh {\n user = "root"\n private_key_file = "${lab.lab.keyFile}"\n }`;
      const app = join(directory, "modules/app/app.circuit.hcl");
      const called = readFileSync(app, "utf8");
      const call = `module "app" {\n source = "./modules/app"\n sites = ["old"]\n}\n`;
      writeFileSync(app, called.replace('circuit "app" {', `$&\n${own}`));
      // The host still has the files of the earlier tests, so the command needs a choice.
      await run(0, call, "apply", "-auto-approve", "-replace=module.app.app/version");
      expect(await events()).toEqual(["restart", ""]);
      const before = await lines("stat -c '%i %z' /srv/*");
      writeFileSync(app, called);
      await apply(
        `circuit "web" {\n${own}\n${call}}\nmoved {\n from = module.app\n to = module.web__app\n}\n`,
      );
      expect(await lines("stat -c '%i %z' /srv/*")).toEqual(before);
      expect(await events()).toEqual(["", ""]);
    });

    test("rejects a login secret that is passed to a module that declares its own hosts", async () => {
      mkdirSync(join(directory, "old"));
      writeFileSync(
        join(directory, "old/old.circuit.hcl"),
        `variable "login" {}\ncircuit "old" {\n hosts = { a = ${host(0)} }\n ssh = var.login\n step "s" {\n command {\n run = "true"\n }\n }\n}\n`,
      );
      const text = `module "old" {\n source = "./old"\n login = { password = "${password}" }\n}\n`;
      expect(await run(1, text, "plan", ...options)).toContain("Login secrets are not allowed in a module");
    });
  });
});

/**
 * Returns the attributes of each instance in a state file, keyed by address, without the values that vary between runs.
 */
function parseInstances(text: string): unknown {
  const { resources } = JSON.parse(
    text.replace(/"[0-9a-f]{16}"/g, '"revision"'),
    withoutUnsetLoginSettings,
  ) as StoredState;
  return Object.fromEntries(
    resources.flatMap(({ module, type, name, instances }) =>
      instances.map(({ index_key, attributes }) => [
        `${module} ${type}.${name} ${index_key}`,
        // Each engine chooses its own ID for a barrier (rule C23).
        type === "conn3x_facts" ? attributes.ssh : type === "terraform_data" ? attributes.input : attributes,
      ]),
    ),
  );
}
