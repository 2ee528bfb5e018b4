/** Tests handlers with `run_on` or `when`, and handlers of modules. The hosts are local. */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { reusedProgram as program } from "../support/program.ts";
import { applyWith, type Runner } from "./apply-with.ts";
import { findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const open = providerWorkspaces();

const local = 'ssh {\ntransport = "local"\n}';

const file = (name: string, content: string, more: string) => `step "${name}" {
  file {
    path    = "\${path.cwd}/${name}-\${host.name}"
    content = "${content}"
  }
  ${more}
}`;

const logCommand = (text: string) => `command {\nrun = "echo ${text} >>\${path.cwd}/log"\n}`;

/** Each reload logs the contents of all member files, which are the host's name followed by its version. */
const fleet = (versions: Readonly<Record<string, number>>, settings = "", suffix = "") => `
circuit "balancer" {
  hosts = { lb1 = "lb" }
  ${local}
}
circuit "web" {
  hosts = { for name, version in ${JSON.stringify(versions)} : name => { address = name, vars = { version = version } } }
  ${local}
  ${settings}
  ${file("member", "${host.name}${host.vars.version}", 'run_on = "lb1"\nnotify = [handler.reload]')}
  handler "reload" {
    run_on = "lb1"
    ${logCommand(`reload$(cat \${path.cwd}/member-* 2>/dev/null)${suffix}`)}
    verify {
      command {
        run = "! grep -qs 9 \${path.cwd}/member-*"
      }
    }
  }
}`;

const modules = {
  "proxy/main.circuit.hcl": `circuit "proxy" {
  ${file("config", "x", "notify = [handler.reload]")}
  handler "reload" {
    expose = true
    ${logCommand("reload-${host.name}")}
    verify {
      ${logCommand("check")}
    }
  }
}`,
};

const caller = (early: string, late: string, when = "true") => `circuit "web" {
  hosts = { a = "a" }
  ${local}
  ${file("early", early, "notify = [module.proxy.handler.reload]")}
  module "proxy" {
    source = "./proxy"
    when   = ${when}
  }
  ${file("late", late, "notify = [module.proxy.handler.reload]")}
}`;

describe.each(withTitles(findEngines()))("%s", { timeout: 900_000 }, (_, engine) => {
  /** Returns a function that applies a configuration and returns the lines that it has logged. */
  function setUp(runner: Runner, files: Readonly<Record<string, string>> = {}) {
    const workspace = open(engine, files);
    const apply = applyWith(program, engine, workspace, runner);
    const log = join(workspace.directory, "log");
    return async (...args: Parameters<typeof apply>): Promise<readonly string[]> => {
      rmSync(log, { force: true });
      await apply(...args);
      return existsSync(log) ? readFileSync(log, "utf8").trim().split("\n") : [];
    };
  }

  test.for(["embedded", "plain"] as const)(
    "%s: reloads the target once when hosts are added, changed and removed",
    async (runner) => {
      const apply = setUp(runner);
      expect(await apply(fleet({ a: 1, b: 1 }))).toEqual(["reloada1b1"]);
      expect(await apply(fleet({ a: 1, b: 1 }))).toEqual([]);
      expect(await apply(fleet({ a: 1, b: 2, c: 1 }))).toEqual(["reloada1b2c1"]);
      expect(await apply(fleet({ b: 2, c: 1 }))).toEqual(["reloadb2c1"]);
      expect(await apply(fleet({}))).toEqual(["reload"]);
    },
  );

  test("a rollout of the engine renames a step and updates it in each batch", async () => {
    const apply = setUp("driven");
    const rollout = "rollout { batch = 1 }";
    await apply(fleet({ a: 1, b: 1 }, rollout));
    const moved = `${rollout}\nmoved {\nfrom = step.member\nto = step.entry\n}`;
    const renamed = fleet({ a: 2, b: 2 }, moved).replace('step "member"', 'step "entry"');
    expect(await apply(renamed)).toEqual(["reloada2b1", "reloada2b2"]);
    expect(await apply(renamed)).toEqual([]);
  });

  test("keeps targets with the same name in different circuits apart", async () => {
    const apply = setUp("embedded");
    const regions = (version: number) => `
        ${["eu", "us"].map((name) => `circuit "${name}" {\nhosts = { lb = "${name}" }\n${local}\n}`).join("\n")}
        circuit "web" {
          hosts = {
            a = { address = "a", vars = { lb = "eu/lb", version = 1 } }
            b = { address = "b", vars = { lb = "us/lb", version = ${version} } }
          }
          ${local}
          ${file("member", "${host.vars.version}", "run_on = host.vars.lb\nnotify = [handler.reload]")}
          handler "reload" {
            run_on = host.vars.lb
            ${logCommand("reload")}
          }
        }`;
    expect(await apply(regions(1))).toEqual(["reload", "reload"]);
    expect(await apply(regions(2))).toEqual(["reload"]);
  });

  test("ignores notifications while when is false, including the removal of the last step", async () => {
    const apply = setUp("embedded");
    const circuit = (keys: string, when: boolean) => `circuit "web" {
        hosts = { a = "a" }
        ${local}
        ${file("config", "x", `for_each = toset([${keys}])\nnotify = [handler.reload]`)}
        handler "reload" {
          when = host.name == "a" && ${when}
          ${logCommand("reload")}
        }
      }`;
    expect(await apply(circuit('"x"', false))).toEqual([]);
    expect(await apply(circuit('"x"', true))).toEqual([]);
    expect(await apply(circuit("", false))).toEqual([]);
    expect(await apply(circuit('"y"', true))).toEqual(["reload"]);
  });

  test.for(["embedded", "driven"] as const)(
    "%s: runs a module's handler for steps before and after the module",
    async (runner) => {
      const apply = setUp(runner, modules);
      const once = ["reload-a", "check"];
      expect(await apply(caller("1", "1"))).toEqual([...once, ...once]);
      expect(await apply(caller("2", "1"))).toEqual(once);
      expect(await apply(caller("2", "2"))).toEqual(once);
      expect(await apply(caller("2", "2"))).toEqual([]);
      expect(await apply(caller("3", "3", "false"))).toEqual([]);
    },
  );

  const rollout = "rollout {\nbatch = 2\n}";

  test.for(["embedded", "driven"] as const)(
    "%s: reloads the target in each batch that changes it, and stops after a failure",
    async (runner) => {
      const apply = setUp(runner);
      expect(await apply(fleet({ a: 1, b: 1, c: 1 }, rollout))).toEqual(["reloada1b1", "reloada1b1c1"]);
      expect(await apply(fleet({ a: 9, b: 2, c: 2 }, rollout), 1)).toEqual(["reloada9b2c1"]);
      expect(await apply(fleet({ a: 3, b: 3 }, rollout))).toEqual(["reloada3b3c1", "reloada3b3"]);
      expect(await apply(fleet({ a: 3, b: 3 }, rollout))).toEqual([]);
    },
  );

  test("driven: reloads a computed target again in the batch that removes a host", async () => {
    const apply = setUp("driven");
    const computed = (versions: Readonly<Record<string, number>>) =>
      fleet(versions, "rollout {\nbatch = 1\n}")
        .replace("vars = {", 'vars = { lb = "lb1",')
        .replaceAll('run_on = "lb1"', "run_on = host.vars.lb");
    expect(await apply(computed({ a: 1, b: 1 }))).toEqual(["reloada1", "reloada1b1"]);
    expect(await apply(computed({ a: 2 }))).toEqual(["reloada2b1", "reloada2"]);
  });

  test.for(["embedded", "driven"] as const)(
    "%s: includes the handler when -limit selects a notifying host",
    async (runner) => {
      const apply = setUp(runner);
      expect(await apply(fleet({ a: 1, b: 1 }), 0, "-limit=a")).toEqual(["reloada1"]);
      expect(await apply(fleet({ b: 1 }), 0, "-limit=a")).toEqual(["reload"]);
      expect(await apply(fleet({ b: 1 }))).toEqual(["reloadb1"]);
    },
  );

  test("runs once for each notifying host if the handler refers to host", async () => {
    const apply = setUp("embedded");
    const lines = await apply(fleet({ a: 1, b: 1 }, "", "-${host.name}"));
    expect(lines.toSorted()).toEqual(["reloada1b1-a", "reloada1b1-b"]);
  });

  test('waits for all hosts with order = "host"', async () => {
    const apply = setUp("embedded");
    expect(await apply(fleet({ a: 1, b: 1 }, 'order = "host"'))).toEqual(["reloada1b1"]);
  });
});
