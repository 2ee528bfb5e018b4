/** Tests circuit locals, per-host module arguments and `circuit.NAME.hosts`. Local files stand in for the hosts. */
import { existsSync, readFileSync, statSync } from "node:fs";
import { availableParallelism, hostname } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { step } from "../integration/plan/step-text.ts";
import { reusedProgram } from "../support/program.ts";
import { findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";
import type { Workspace } from "./workspace.ts";

const open = providerWorkspaces();
const engines = findEngines();

/** Returns a step that writes the file `HOST.SUFFIX` in the workspace. */
const write = (name: string, content: string, more = "", suffix = name): string =>
  step(
    name,
    "file",
    [`path = "\${abspath(path.root)}/\${host.name}.${suffix}"`, `content = ${content}`],
    more,
  );

const read = ({ directory }: Workspace, name: string): string => readFileSync(join(directory, name), "utf8");

/** A module that was written for shared arguments. It uses a `.tf` file, `path.module` and a nested module. */
const modules = {
  "app/variables.tf": `
variable "port" {
  type     = number
  default  = 8080
  nullable = false
  validation {
    condition     = var.port >= 1024
    error_message = "Port \${var.port} is privileged."
  }
}
variable "site" {
  type    = object({ title = optional(string, "untitled"), pages = optional(set(string), ["index"]) })
  default = {}
}
variable "password" {
  default   = "secret"
  sensitive = true
  validation {
    condition     = var.password != "" || local.url != "app:4444"
    error_message = "Port 4444 needs a password."
  }
}
locals { url = "app:\${var.port}" }
output "url" { value = local.url }
output "banner" { value = module.app__banner["top"].text }
output "directory" { value = path.module }`,
  "app/main.circuit.hcl": `circuit "app" {
module "banner" {
  source   = "../banner"
  for_each = toset(["top"])
  text     = "\${each.key} \${local.url}"
}
${write("page", '"${var.site.title} ${module.banner["top"].text} ${values(module.banner)[0].text} ${path.module}"', "for_each = toset([for host in var.site.pages : host if var.port > 0])", "${each.key}")}
}`,
  "banner/main.circuit.hcl": `variable "text" { type = string }
output "text" { value = upper(var.text) }
circuit "banner" {\n${write("banner", "var.text")}}`,
};

const callApp = (members: string, outside = ""): string => `
variable "port" { default = "9000" }
variable "password" { default = "secret" }
circuit "web" {
  hosts = { a = { address = "a", vars = { port = null } }, b = { address = "b", vars = { port = var.port } } }
  ssh { transport = "local" }
  ${members}
}
${outside}`;
const app = (settings: string): string => `module "app" {\nsource = "./app"\n${settings}\n}\n`;

const perHost = callApp(
  `locals {
    title = "\${local.prefix}\${host.name}/\${host.facts.hostname}/\${step.first.content}"
    prefix = "@"
  }
  ${write("first", '"first"')}
  ${app("port = host.vars.port\nsite = { title = local.title }\npassword = var.password")}
  ${write("last", "module.app.url[host.name]")}`,
  'output "app" { value = [module.web__app.banner, module.web__app.directory] }',
);

/** The application depends on the database, which reads the facts of the application hosts. */
const peers = (settings = ""): string => `
variable "down" { default = "" }
variable "note" { default = "" }
locals { cpus = { for name, one in circuit.app.hosts : name => one.facts.cpus } }
output "first" { value = circuit.app.hosts.a }
circuit "app" {
  hosts = { for name in ["a", "b"] : name => {
    address = "127.0.0.1", port = 1, groups = ["g\${name}"], transport = var.down == name ? "ssh2" : "local"
  } }
  depends_on = [circuit.db]
  ${settings}
  ${write("peers", 'join(" ", [for one in circuit.app.hosts : "${one.groups[0]}=${one.facts.hostname}"])')}
}
circuit "db" {
  hosts = { db = "db" }
  ssh { transport = "local" }
  ${write("clients", '"${jsonencode(local.cpus)}${var.note}"')}
}`;
const clients = JSON.stringify({ a: availableParallelism(), b: availableParallelism() });

const runners = [
  { title: "the embedded engine", options: [] },
  ...withTitles(engines).map(([title, { program }]) => ({
    title: `-engine with ${title}`,
    options: [`-engine=${program}`],
  })),
];

for (const { title, options } of runners) {
  describe(title, { timeout: 600_000 }, () => {
    async function run(
      { directory }: Workspace,
      expected: number,
      command: string,
      ...args: readonly string[]
    ) {
      const approve = command === "apply" ? ["-auto-approve"] : [];
      const { status, stdout, stderr } = await reusedProgram.run([command, ...options, ...approve, ...args], {
        cwd: directory,
        env: { TF_CLI_CONFIG_FILE: "/dev/null" },
      });
      expect(status, stdout + stderr).toBe(expected);
      return stdout + stderr;
    }

    test("finds a literal source in its module, and a computed one in the root module", async () => {
      const copy = (name: string, kind: string, source: string) =>
        step(name, kind, [`path = "\${abspath(path.root)}/\${var.prefix}.${name}"`, `source = ${source}`]);
      const call = (name: string, prefix: string) =>
        `module "${name}" {\nsource = "./site"\nprefix = ${prefix}\n}\n`;
      const workspace = open(engines[0]!, {
        "main.circuit.hcl": `circuit "web" {\nhosts = { a = "a" }\nssh { transport = "local" }\n${call("shared", '"shared"')}${call("own", "host.name")}}`,
        "files/page": "root",
        "site/files/page": "module",
        "site/page.j2": "{{ inventory_hostname }}",
        "site/main.circuit.hcl": `variable "prefix" {}\nvariable "page" { default = "files/page" }\ncircuit "site" {\n${[
          copy("file", "file", '"files/page"'),
          copy("hcl", "template", '"./files/page"'),
          copy("either", "file", 'var.page == "" ? "other" : "files/page"'),
          copy("jinja", "template", '"page.j2"'),
          copy("tree", "tree", '"files"'),
          copy("computed", "file", "var.page"),
        ].join("\n")}\n}`,
      });
      await run(workspace, 0, "apply");
      for (const prefix of ["shared", "a"])
        expect(
          ["file", "hcl", "jinja", "tree/page", "computed", "either"].map((name) =>
            read(workspace, `${prefix}.${name}`),
          ),
        ).toEqual(["module", "module", "a", "module", "root", "module"]);
    });

    test("keeps a run_once step on its host, or refuses to move it", async () => {
      const circuit = (hosts: string) =>
        `circuit "web" {\nhosts = { ${hosts} }\nssh { transport = "local" }\n${write("once", '"1"', "run_once = true")}\n${write("all", "step.once.content")}\n}`;
      const workspace = open(engines[0]!, { "main.circuit.hcl": circuit('b = "b"') });
      await run(workspace, 0, "apply");
      workspace.write("main.circuit.hcl", circuit('a = "a", b = "b"'));
      const isExternal = options.length > 0;
      const output = (await run(workspace, isExternal ? 1 : 0, "apply", "-limit=a")).replace(/[\s│]+/g, " ");
      expect(existsSync(join(workspace.directory, "a.once"))).toBe(false);
      expect(output.includes('"once" would run again, on a instead of b')).toBe(isExternal);
    });

    test("reads the results of other hosts, also in a run that excludes them", async () => {
      const ask = (name: string, more = "") => step(name, "command", ['run = "printf ${host.name}"'], more);
      const results = `[{ for name, one in circuit.web.steps.each : name => one.stdout },
        circuit.web.steps.keyed["b"]["k"].stdout, keys(circuit.web.steps.keyed), circuit.web.steps.once.stdout]`;
      const members = [
        ask("each"),
        ask("keyed", 'for_each = toset(["k"])'),
        ask("once", "run_once = true"),
        write("results", `"\${jsonencode(${results})}\${var.port}"`),
      ];
      const main = callApp(members.join(""), `output "results" { value = ${results} }`);
      const workspace = open(engines[0]!, { "main.circuit.hcl": main });
      const expected = JSON.stringify([{ a: "a", b: "b" }, "b", ["a", "b"], "a"]);
      await run(workspace, 0, "apply");
      expect(read(workspace, "b.results")).toBe(`${expected}9000`);
      await run(workspace, 0, "apply", "-limit=a", "-var=port=1");
      expect(read(workspace, "a.results")).toBe(`${expected}1`);
    });

    test.each(["rollout { batch = 1 }", ...(options.length === 0 ? ['order = "host"'] : [])])(
      "gathers the facts of all hosts first with %s",
      async (settings) => {
        const workspace = open(engines[0]!, { "main.circuit.hcl": peers(settings) });
        await run(workspace, 0, "apply");
        expect(read(workspace, "db.clients")).toBe(clients);
        expect(read(workspace, "a.peers")).toBe(`ga=${hostname()} gb=${hostname()}`);
      },
    );

    // The remaining rules do not depend on the engine.
    if (options.length > 0) return;

    test("refuses a renamed run_once command that would run again on another host", async () => {
      const circuit = (hosts: string, name: string) =>
        `circuit "web" {\nhosts = { ${hosts} }\nssh { transport = "local" }\nstep "${name}" {\nrun_once = true\ncommand { run = "true" }\n}\n}`;
      const workspace = open(engines[0]!, { "main.circuit.hcl": circuit('b = "b"', "old") });
      await run(workspace, 0, "apply");
      workspace.write("main.circuit.hcl", circuit('a = "a", b = "b"', "new"));
      expect(await run(workspace, 1, "plan")).toMatch(/from = step\.old\s[^}]*to += step\.new\s/);
    });

    test("applies each host's arguments to a module, starting with one host", async () => {
      const workspace = open(engines[0]!, { ...modules, "main.circuit.hcl": perHost });
      await run(workspace, 0, "apply", "-limit=a");
      expect(existsSync(join(workspace.directory, "b.first"))).toBe(false);
      await run(workspace, 0, "apply");
      expect(["a.index", "b.index", "a.last", "b.last"].map((name) => read(workspace, name))).toEqual([
        `@a/${hostname()}/first TOP APP:8080 TOP APP:8080 app`,
        `@b/${hostname()}/first TOP APP:9000 TOP APP:9000 app`,
        "app:8080",
        "app:9000",
      ]);
    });

    test("changes only the host with another value when an argument becomes per-host", async () => {
      const workspace = open(engines[0]!, { ...modules, "main.circuit.hcl": callApp(app("port = 8080")) });
      const modified = () =>
        ["a.index", "a.banner"].map((name) => statSync(join(workspace.directory, name)).mtimeMs);
      await run(workspace, 0, "apply");
      const before = modified();
      workspace.write("main.circuit.hcl", callApp(app("port = host.vars.port")));
      await run(workspace, 0, "plan", "-detailed-exitcode", "-var=port=8080");
      await run(workspace, 0, "apply");
      expect([modified(), read(workspace, "b.banner")]).toEqual([before, "top app:9000"]);
    });

    test("passes the result of an earlier step in each batch of a rollout", async () => {
      const members = `rollout { batch = 1 }
        ${step("ask", "command", ['run = "echo ${host.name}"'])}
        module "banner" {\nsource = "./banner"\ntext = step.ask.stdout\n}`;
      const workspace = open(engines[0]!, { ...modules, "main.circuit.hcl": callApp(members) });
      await run(workspace, 0, "apply");
      expect([read(workspace, "a.banner").trim(), read(workspace, "b.banner").trim()]).toEqual(["a", "b"]);
    });

    test("runs a command with over 16 MiB of output once, and fails only if the output is used", async () => {
      const members = step("loud", "command", ['run = "yes | head -c 20000000; printf end"']);
      const main = callApp(members + write("end", "step.loud.exit_code"));
      const workspace = open(engines[0]!, { "main.circuit.hcl": main });
      await run(workspace, 0, "apply");
      await run(workspace, 0, "plan", "-detailed-exitcode");
      workspace.write("main.circuit.hcl", main.replace("exit_code", "stdout"));
      expect(await run(workspace, 1, "apply")).toContain('The "stdout" is used');
      expect(read(workspace, "a.end")).toBe("0");
    });

    test("validates an argument only on the hosts where the module is enabled", async () => {
      const main = callApp(app('port = host.vars.port\nwhen = host.name == "a" || var.password == "all"'));
      const workspace = open(engines[0]!, { ...modules, "main.circuit.hcl": main });
      await run(workspace, 0, "plan", "-var=port=80");
      const shown = await run(workspace, 1, "plan", "-var=port=80", "-var=password=all");
      expect(shown).toContain("Port 80 is privileged.");
      expect(shown).toMatch(/on (host )?b\b/);
    });

    test("uses the stored facts of excluded and unreachable hosts, and fails if there are none", async () => {
      const workspace = open(engines[0]!, { "main.circuit.hcl": peers('on_unreachable = "skip"') });
      expect(await run(workspace, 1, "apply", "-limit=db")).toMatch(/facts/);
      await run(workspace, 1, "apply", "-var=down=b");
      expect(existsSync(join(workspace.directory, "db.clients"))).toBe(false);
      await run(workspace, 0, "apply");
      await run(workspace, 0, "apply", "-limit=db", "-var=note=1");
      expect(read(workspace, "db.clients")).toBe(`${clients}1`);
      await run(workspace, 0, "apply", "-var=down=b", "-var=note=2");
      expect(read(workspace, "db.clients")).toBe(`${clients}2`);
    });
  });
}

describe.each(withTitles(engines))("plain %s", { timeout: 600_000 }, (_, engine) => {
  async function compile(files: Readonly<Record<string, string>>, format: string): Promise<Workspace> {
    const workspace = open(engine, files);
    const compiled = await reusedProgram.run(["compile", `-format=${format}`], { cwd: workspace.directory });
    expect(compiled.status, compiled.stderr).toBe(0);
    expect(await workspace.run(["get"])).toMatchObject({ status: 0 });
    return workspace;
  }

  test("applies and validates per-host arguments in JSON format", async () => {
    const workspace = await compile({ ...modules, "main.circuit.hcl": perHost }, "json");
    const applied = await workspace.apply();
    expect(applied.status, applied.stderr).toBe(0);
    expect(read(workspace, "b.index")).toBe(`@b/${hostname()}/first TOP APP:9000 TOP APP:9000 app`);
    const { stdout } = await workspace.run(["output", "-json", "app"]);
    expect(JSON.parse(stdout)).toEqual([{ a: "TOP APP:8080", b: "TOP APP:9000" }, "app"]);
    const { stderr } = await workspace.plan("-var=port=4444", "-var=password=");
    expect(stderr).toContain("Port 4444 needs a password. This error occurs on b.");
    workspace.write("app/variables.tf", `${modules["app/variables.tf"]}\n`);
    expect((await workspace.plan()).stderr).toMatch(/compiled\s+files\s+are\s+out\s+of\s+date/);
  });

  test("reads the facts of other hosts", async () => {
    // The interfaces and mounts of this machine change while other tests start hosts, so the output must omit them.
    const main = peers().replace("circuit.app.hosts.a }", "circuit.app.hosts.a.facts.hostname }");
    const workspace = await compile({ "main.circuit.hcl": main }, "hcl");
    expect(await workspace.apply()).toMatchObject({ status: 0 });
    expect([read(workspace, "db.clients"), (await workspace.plan()).status]).toEqual([clients, 0]);
    expect(await workspace.destroy()).toMatchObject({ status: 0 });
  });
});

describe("a for_each that uses facts or reads", { timeout: 120_000 }, () => {
  const log = (name: string, text: string, more = "") =>
    `handler "${name}" {\n${more}\ncommand { run = "echo ${text} >>\${abspath(path.root)}/log" }\n}`;
  const configure = (keys: string, earlier = "", content = '"1"') =>
    callApp(`${earlier}
      ${write("pages", content, `for_each = ${keys}\nnotify = [handler.own, handler.shared]`, "${each.key}")}
      ${log("own", "${host.name}")}
      ${log("shared", "shared", 'run_on = "b"')}`);
  const query = step("names", "query", ['argv = ["printf", "x,y"]']);
  const queried = 'toset(split(",", step.names.stdout))';

  async function run({ directory }: Workspace, line: string, expected = 0) {
    const { status, stdout, stderr } = await reusedProgram.run(line.split(" "), { cwd: directory });
    expect(status, stdout + stderr).toBe(expected);
    return stdout + stderr;
  }

  /** Applies the configuration, and returns the handlers that have run. */
  async function apply(workspace: Workspace, ...options: readonly string[]) {
    workspace.write("log", "");
    await run(workspace, ["apply -auto-approve", ...options].join(" "));
    return read(workspace, "log").split("\n").filter(Boolean).sort();
  }

  test("needs only the selected host on an empty state", async () => {
    const ask = step("ask", "command", ['run = "printf late"']);
    const main = configure("{ (host.facts.hostname) = step.ask.stdout }", ask, "each.value");
    const workspace = open(engines[0]!, { "main.circuit.hcl": main });
    expect(await run(workspace, "run -limit=b -- true")).toContain("b: done");
    expect(await apply(workspace, "-limit=b")).toEqual(["b", "shared"]);
    expect(read(workspace, `b.${hostname()}`)).toBe("late");
    expect(await run(workspace, "state list")).not.toMatch(/\ba\b/);
    expect(await apply(workspace)).toEqual(["a", "shared"]);
  });

  test("keeps the instances and pending handlers of an excluded host", async () => {
    const workspace = open(engines[0]!, { "main.circuit.hcl": configure('toset(["x", "y"])') });
    await apply(workspace);
    workspace.write("main.circuit.hcl", configure('toset(["x", "y"])', "", 'host.name == "a" ? "2" : "1"'));
    expect(await apply(workspace, "-exclude=own")).toEqual(["shared"]);
    const stored = await run(workspace, "state show web/* -limit=a");
    workspace.write("main.circuit.hcl", configure(queried, query, 'host.name == "a" ? "2" : "1"'));
    expect(await apply(workspace, "-limit=b")).toEqual([]);
    expect(await run(workspace, "state show web/* -limit=a")).toBe(stored);
    expect(await apply(workspace)).toEqual(["a"]);
  });

  test("refuses a step that uses the unknown instances of an excluded host", async () => {
    const once = write("once", '"1"', `run_once = true\nfor_each = ${queried}`, "once${each.key}");
    const workspace = open(engines[0]!, { "main.circuit.hcl": configure("step.once", `${query}\n${once}`) });
    expect(await run(workspace, "plan -limit=b", 1)).toContain('"pages" depends on "once"');
  });
});
