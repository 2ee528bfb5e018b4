/** Tests compiled circuit modules that `.tf` files call. A local directory acts as the hosts. */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import manifest from "../../../package.json" with { type: "json" };
import { bundleProvider } from "../../../provider/testing/bundle.ts";
import { buildModulePackage } from "../../../src/cli/reference/modules/module-package.ts";
import { readyMadeNames } from "../../../src/compiler/index.ts";
import { SourceFile } from "../../../src/diagnostics/source.ts";
import { parseFile } from "../../../src/lang/hcl/parse/parse.ts";
import type { Program } from "../../support/program.ts";
import { reusedProgram as program } from "../../support/program.ts";
import { listHiddenFiles } from "../../support/registry/hidden-files.ts";
import { buildModuleCalls } from "../../support/registry/module-calls.ts";
import { readModuleGuideFile } from "../../support/registry/module-guide.ts";
import { findEngines, withTitles } from "../engine.ts";
import { createMirror, openWorkspace } from "../workspace.ts";

let root: string;
let mirror: string;
let published: Readonly<Record<string, string>>;
beforeAll(async () => {
  published = Object.fromEntries(await buildModulePackage(manifest.version));
  const provider = await bundleProvider("provider/main.ts");
  root = provider.directory;
  mirror = createMirror(join(root, "mirror"), provider.program);
});
afterAll(() => rmSync(root, { recursive: true }));

const nestedModules = {
  "site/page/page.circuit.hcl": `variable "text" {}
circuit "page" {
  step "page" {
    file {
      path    = abspath("\${host.name}.page")
      content = "\${try(host.vars.text, var.text)} \${join(",", host.groups)} \${host.facts.hostname != ""}"
    }
  }
}
`,
  "site/site.circuit.hcl": `variable "text" {}
circuit "site" {
  module "page" {
    source = "./page"
    text   = var.text
    notify = [handler.log]
  }
  step "once" {
    run_once = true
    run_on   = "b"
    file {
      path    = abspath("once")
      content = host.name
    }
  }
  handler "log" {
    command {
      run = "echo ran >>\${abspath(host.name)}.log"
    }
  }
}
output "logins" {
  value = [for one in [conn3x_file.site__once["a"], conn3x_command_action.site__log["a"]] : "\${one.ssh.address} \${one.ssh.retries}"]
}
`,
};

const call = (hosts: string, ssh = '{ transport = "local", retries = 1 }') => `variable "text" {
  default = "one"
}
module "site" {
  source = "./site"
  hosts  = ${hosts}
  ssh    = ${ssh}
  text   = var.text
}
output "site" {
  value = { revisions = module.site.revisions, logins = module.site.logins }
}
`;
const twoHosts = (first: string, second: string) =>
  `{ a = ${first}, b = { address = ${second}, retries = 2, transport = null, groups = ["web"], vars = { text = "own" } } }`;

const tlsSites =
  'sites = { shop = { names = ["shop.example.org"], root = "/srv", tls = { certificate = "/a.crt", key = "/a.key" } } }';

/** Calls whose files depend on a fact. All but the first set the variable that replaces the fact. */
const callsWithFacts = [
  ["nginx_with_tls", "nginx", tlsSites],
  ["nginx_set", "nginx", `${tlsSites}\nreject_handshakes = true`],
  [
    "container_host_set",
    "container_host",
    'containers = { app = { image = "docker.io/a/b:1" } }\nquadlets = true',
  ],
  ["keepalived_set", "keepalived", 'address = "192.0.2.10"\ninterface = "eth0"'],
  ["mail_relay_set", "mail_relay", 'relay = "smtp.example.org"\nsettings = { myhostname = "a.example.org" }'],
  ["php_fpm_set", "php_fpm", 'pools = { shop = {} }\nphp_version = "8.4"'],
]
  .map(
    ([name, module, settings]) => `module "${name}" {
  source = "./modules/${module}"
  hosts  = { web1 = terraform_data.machine[0].id }
  ${settings}
}\n`,
  )
  .join("");

/** Lists the functions that are called in a syntax tree, without type constraints such as `map(string)`. */
function listCalledFunctions(node: unknown): readonly string[] {
  if (typeof node !== "object" || node === null || node instanceof SourceFile) return [];
  if ("name" in node && node.name === "type") return [];
  const own = "kind" in node && node.kind === "call" && "name" in node ? [String(node.name)] : [];
  return [...own, ...Object.values(node).flatMap(listCalledFunctions)];
}

describe.each(withTitles(findEngines()))("%s", { timeout: 600_000 }, (_, engine) => {
  function open(files: Readonly<Record<string, string>>) {
    const workspace = openWorkspace({ engine, files, provider: { mirror } });
    onTestFinished(() => workspace.remove());
    async function succeed(running: ReturnType<Program["run"] | typeof workspace.run>): Promise<string> {
      const { status, stdout, stderr } = await running;
      expect(status, stdout + stderr).toBe(0);
      return stdout;
    }
    return {
      workspace,
      read: (name: string) => readFileSync(join(workspace.directory, name), "utf8"),
      run: (...args: string[]) => succeed(workspace.run([...args, "-no-color"])),
      conn3x: (...args: string[]) => succeed(program.run(args, { cwd: workspace.directory })),
    };
  }

  test("validates every published module through its example", async () => {
    const calls = (await readyMadeNames()).map((name) => [name, `./examples/${name}`] as const);
    const listInputs = (name: string) =>
      [...published[`examples/${name}/main.tf`]!.matchAll(/^variable "(\w+)"/gm)].map(([, one]) => [
        one,
        "${var.any}",
      ]);
    const module = Object.fromEntries(
      calls.map(([name, source]) => [name, { source, ...Object.fromEntries(listInputs(name)) }]),
    );
    const { run } = open({ ...published, "all.tf.json": JSON.stringify({ variable: { any: {} }, module }) });
    await run("fmt", "-check", "-diff", "-recursive");
    await run("init");
    expect(await run("validate")).toContain("The configuration is valid.");
  });

  // A plan cannot show this, because `try` and `can` hide a missing function.
  test("has every function that the published modules call", async () => {
    const { stdout } = await open({}).workspace.run(["metadata", "functions", "-json"]);
    const available = JSON.parse(stdout).function_signatures;
    const called = Object.entries(published)
      .filter(([name]) => name.endsWith(".tf"))
      .flatMap(([name, text]) => listCalledFunctions(parseFile(new SourceFile(name, text)).body));
    expect(called).toContain("cidrhost");
    expect(called.filter((name) => !(name in available || name.startsWith("provider::conn3x::")))).toEqual(
      [],
    );
  });

  test("plans every published module for two hosts with unknown addresses", async () => {
    const { run } = open({
      ...published,
      ...(await buildModuleCalls("terraform_data.machine[0].id", "terraform_data.machine[1].id")),
      "main.tf": 'resource "terraform_data" "machine" {\ncount = 2\n}\n',
    });
    await run("init");
    const plan = await run("plan");
    for (const name of await readyMadeNames())
      expect(plan).toMatch(new RegExp(`# module\\.${name}\\..*"web2`));
    expect(plan).toMatch(/source += "192\.0\.2\.0\/24"/);
  });

  test("shows the files of new machines, unless their content depends on the machine", async () => {
    const hosts = "{ web1 = terraform_data.machine[0].id, web2 = terraform_data.machine[1].id }";
    const { workspace, run } = open({
      ...published,
      ...(await buildModuleCalls('"192.0.2.5"', '"192.0.2.6"', hosts)),
      "main.tf": `resource "terraform_data" "machine" {\ncount = 2\n}\n${callsWithFacts}`,
    });
    await run("init");
    const { plan, stderr } = await workspace.plan();
    expect(listHiddenFiles(plan), stderr).toEqual([
      // The hosts generate their keys.
      "certificates/authority_copy",
      "certificates/certificate",
      // These depend on the release.
      "container_host/container",
      "docker/repository",
      // The jails exempt the address from which the controller connects.
      "fail2ban/jails",
      // These need a fact unless a variable replaces it.
      "keepalived/config",
      "mail_relay/settings",
      "nginx_with_tls/config",
      "php_fpm/pools",
      // These keep stricter values of the host. The `try` of a published module hides the known keywords of sshd too.
      "sshd/hardening",
      "users_baseline/limits",
      "users_baseline/sudo",
      // The peers generate their keys.
      "wireguard/peers",
    ]);
  });

  test("shows the keywords of sshd that do not depend on a new machine in a circuit", async () => {
    const { run, conn3x } = open({
      "main.tf": 'resource "terraform_data" "machine" {}\n',
      "main.circuit.hcl": `circuit "web" {
        hosts = { web1 = terraform_data.machine.id }
        module "sshd" { source = "conn3x//sshd" }
      }`,
    });
    await conn3x("compile");
    await run("init");
    expect(await run("plan")).toMatch(
      /"MACs" += \(known after apply\)\s+\+ "PasswordAuthentication" += "no"/,
    );
  });

  test("tests the guide's module with a mock provider", async () => {
    const names = ["motd.circuit.hcl", "motd.tftest.hcl"];
    const { run, conn3x } = open(Object.fromEntries(names.map((name) => [name, readModuleGuideFile(name)])));
    await conn3x("validate");
    await conn3x("compile", "-module");
    await run("init");
    expect(await run("test")).toContain("1 passed, 0 failed");
  });

  test("runs nested modules, facts, handlers and run_on on hosts from a resource", async () => {
    const hosts = twoHosts("terraform_data.machines.output[0]", "terraform_data.machines.output[1]");
    const machines = 'resource "terraform_data" "machines" {\ninput = ["first", "second"]\n}\n';
    const { workspace, run, conn3x, read } = open({ ...nestedModules, "main.tf": machines + call(hosts) });
    const readOutput = async () => JSON.parse(await run("output", "-json", "site"));
    await conn3x("compile");
    await run("init");
    await run("apply", "-auto-approve");
    expect(["a.page", "b.page", "once"].map(read)).toEqual(["one  true", "own web true", "a"]);
    const before = await readOutput();
    expect(before.logins).toEqual(["second 2", "first 1"]);

    // The embedded engine continues with the same state.
    workspace.write("main.tf", call(twoHosts('"first"', '"second"')));
    await run("state", "rm", "terraform_data.machines");
    await conn3x("plan", "-detailed-exitcode", "-var=text=two", "-limit=web");
    await conn3x("apply", "-auto-approve", "-var=text=two");
    expect(["a.log", "b.log"].map(read)).toEqual(["ran\nran\n", "ran\n"]);
    const { revisions } = await readOutput();
    expect(revisions.a).not.toBe(before.revisions.a);
    expect(revisions.b).toBe(before.revisions.b);
    await run("destroy", "-auto-approve");
    expect(() => read("a.page")).toThrow("ENOENT");

    for (const [main, error] of [
      [call("{}").replace("hosts  = {}", ""), "hosts argument is required"],
      [call('{ "a/b" = "a" }'), "must map names"],
      [call("{ a = { port = 22 } }"), "objects with an address"],
      [
        call('{ a = { address = "a", prot = 22 } }', '{ usr = "deploy" }'),
        /setting: prot\..*setting: usr\./s,
      ],
    ] as const) {
      workspace.write("main.tf", main);
      expect((await workspace.plan()).stderr).toMatch(error);
    }
  });
});
