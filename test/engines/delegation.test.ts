/** Tests `run_on` with hosts of another circuit. Each host is an SSH server that accepts only its own password. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type DemoHost, startDemoHost } from "../../src/host/demo/demo-host.ts";
import { reusedProgram as program } from "../support/program.ts";
import { applyWith } from "./apply-with.ts";
import { findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

let web: DemoHost;
let balancer: DemoHost;
beforeEach(async () => {
  web = await startDemoHost({ password: "web-secret" });
  balancer = await startDemoHost({ password: "balancer-secret" });
});
afterEach(() => Promise.all([web.close(), balancer.close()]));
const open = providerWorkspaces();

const login = (password: string, more = "") =>
  `ssh {\nuser = host.vars.user\npassword = "${password}"\nagent = false\nhost_key_checking = "off"\n${more}\n}`;

const hosts = (names: readonly string[], { port, user }: DemoHost) =>
  `{ for name in ${JSON.stringify(names)} : name => { address = "127.0.0.1", port = ${port}, vars = { user = "${user}", lb = "lb1" } } }`;

const configuration = (webHosts: readonly string[], runOn: string, baseSettings = "") => `
circuit "base" {
  hosts = ${hosts(["lb1"], balancer)}
  ${login("balancer-secret", baseSettings)}
}
circuit "balancer" {
  hosts = ${hosts(["lb1"], balancer)}
  ${login("balancer-secret")}
}
circuit "web" {
  hosts = ${hosts(webHosts, web)}
  ${login("web-secret")}
  step "member" {
    run_on = ${runOn}
    file {
      path    = "${balancer.root}/\${host.name}"
      content = "x"
    }
  }
}`;

describe.each(withTitles(findEngines()))("%s", { timeout: 600_000 }, (_, engine) => {
  test.each([
    ["embedded", '"lb1"'],
    ["embedded", "host.vars.lb"],
    ["plain", "host.vars.lb"],
    ["driven", '"balancer/lb1"'],
  ] as const)("%s: logs in with the other circuit's secret for run_on = %s", async (runner, runOn) => {
    const workspace = open(engine, {});
    const apply = applyWith(program, engine, workspace, runner);
    const listMembers = () => ["web1", "web2"].filter((name) => existsSync(join(balancer.root, name)));
    await apply(configuration(["web1", "web2"], runOn));
    expect(listMembers()).toEqual(["web1", "web2"]);
    expect(readFileSync(join(workspace.directory, "terraform.tfstate"), "utf8")).not.toContain("-secret");
    await apply(configuration(["web1"], runOn));
    expect(listMembers()).toEqual(["web1"]);
  });

  test("requires the circuit's name if other circuits define the host differently", async () => {
    const apply = applyWith(program, engine, open(engine, {}), "driven");
    const output = await apply(configuration(["web1"], '"lb1"', "become = true"), 1);
    expect(output).toContain('Ambiguous host "lb1"');
    expect(output.replace(/\s+/g, " ")).toContain('"balancer/lb1" or "base/lb1"');
    await apply(configuration(["web1"], '"balancer/lb1"', "become = true"));
    expect(existsSync(join(balancer.root, "web1"))).toBe(true);
  });
});
