/** Tests that a failure under `-engine` blocks the same changes as under the embedded engine. */
import { describe, expect, test } from "vitest";
import { findEngines, withTitles } from "../engine.ts";
import { providerWorkspaces } from "../provider-workspaces.ts";
import { file, logged, login, openFleet } from "./local-fleet.ts";

const open = providerWorkspaces();

const circuits = (settings: string) => `circuit "base" {
  ${login}
  ${settings}
  ${file("config", "1", "notify = [handler.reload]")}
  step "migrate" {
    run_once = true
    ${logged("migrate")}
  }
  step "install" {
    ${logged("install")}
  }
  handler "reload" {
    ${logged("reload")}
  }
}
circuit "app" {
  ${login}
  depends_on = [circuit.base]
  step "deploy" {
    ${logged("deploy")}
  }
}
circuit "other" {
  hosts = { h4 = "h4" }
  ssh { transport = "local" }
  depends_on = [circuit.base]
  ${file("other", "1")}
}`;

const all = "install reload deploy";

describe.each(withTitles(findEngines()))("%s", { timeout: 300_000 }, (_, engine) => {
  test.each([
    ["two hosts fail in turn", "", ["h1.fails.install", "h2.fails.reload"], ["migrate", "install", all]],
    ["a run_once step fails", "", ["h1.fails.migrate"], ["", "", ""]],
    ["on_failure is stop", 'on_failure = "stop"', ["h2.fails.install"], ["migrate install", "", "install"]],
    ["a rollout stops", "rollout { batch = 2 }", ["h2.fails.install"], [`migrate ${all}`, "", ""]],
  ])("ends like the embedded engine if %s, and then converges", async (_, settings, failures, expected) => {
    for (const runner of ["embedded", "driven"] as const) {
      const workspace = open(engine, Object.fromEntries(failures.map((name) => [name, ""])));
      const fleet = openFleet(engine, workspace, runner);
      const output = await fleet.apply(circuits(settings), 1);
      const first = fleet.takeLogs();
      expect(first, `${runner}: ${output}`).toEqual(expected);
      expect(output.match(/Error: [A-Z]\w+ \w+/g)).toEqual(failures.map(() => "Error: Operation failed"));
      expect(output).not.toMatch(/other on h4.{0,20}Created/);
      failures.forEach(fleet.remove);
      await fleet.apply(circuits(settings));
      const logs = fleet.takeLogs().map((log, i) => `${first[i]} ${log}`.trim());
      expect(logs).toEqual([`migrate ${all}`, all, all]);
    }
  });

  test("runs a step that changes in every apply once on each host of a rollout", async () => {
    const workspace = open(engine, {});
    const fleet = openFleet(engine, workspace, "driven");
    const always = (name: string, more = "") =>
      `step "${name}" {\n${logged(name).replace(/ }$/, "\ntriggers = { at = timestamp() }\n}").replace("{ run", "{\nrun")}\n${more}\n}`;
    const text = `circuit "base" {\n${login}\n${always("base")}\n}
    circuit "web" {
      ${login}
      depends_on = [circuit.base]
      rollout { batch = 2 }
      ${always("deploy", "notify = [handler.reload]")}
      handler "reload" {
        ${logged("reload")}
      }
    }
    resource "terraform_data" "last" {
      input = [for step in circuit.web.steps.deploy : step.revision]
    }
    output "count" { value = length(terraform_data.last.output) }`;
    for (const _ of ["first", "second"]) {
      expect(await fleet.apply(text)).toContain("count = 3");
      expect(fleet.takeLogs()).toEqual(Array(3).fill("base deploy reload"));
    }
  });

  test.each(["driven", "plain"] as const)(
    "%s: keeps the order across an unchanged module",
    async (runner) => {
      const workspace = open(engine, { "m/main.circuit.hcl": `circuit "m" {\n${file("m", "1")}\n}` });
      const fleet = openFleet(engine, workspace, runner);
      const circuit = (version: string) => `circuit "web" {
      ${login}
      step "first" {
        command { run = "test ${version} = 1 || { sleep 1; false; }" }
      }
      module "m" { source = "./m" }
      ${file("last", version)}
    }`;
      await fleet.apply(circuit("1"));
      await fleet.apply(circuit("2"), 1);
      expect(fleet.readAll("last")).toEqual(["1", "1", "1"]);
    },
  );
});
