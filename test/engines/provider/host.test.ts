/**
 * Tests unknown values, secrets and failures with the real provider and real engines on a temporary host. Engines
 * that are not installed are skipped.
 */
import { chmodSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { reattachVariable } from "../../../provider/server/handshake.ts";
import { createLog } from "../../../provider/server/log.ts";
import { serve } from "../../../provider/server/serve.ts";
import { bundleProvider } from "../../../provider/testing/bundle.ts";
import { createProvider } from "../../../src/core/create-provider.ts";
import { type DemoHost, startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { createSocketDirectory } from "../../../src/platform/grpc/socket.ts";
import { findEngines, withTitles } from "../engine.ts";
import { openWorkspace, type RunResult, type Workspace } from "../workspace.ts";

// An engine starts several processes for each of its commands.
vi.setConfig({ testTimeout: 180_000 });

const engines = findEngines();

let provider: { directory: string; program: string };
let host: DemoHost;
let workspace: Workspace;
beforeAll(async () => {
  provider = await bundleProvider("provider/main.ts");
});
afterAll(() => rmSync(provider.directory, { recursive: true, force: true }));
beforeEach(async () => {
  host = await startDemoHost({ units: ["web.service"] });
});
afterEach(async () => {
  workspace?.remove();
  await host.close();
});

/** Returns the compiled form of a circuit with a directory, a file and a handler. */
function main(content: string, settings = ""): string {
  const ssh = `ssh = {
    address          = each.value.address
    port             = each.value.port
    user             = "${host.user}"
    private_key_file = "\${path.module}/key"
    host_key         = "${host.hostKey}"
    agent            = false
  }`;
  return `
terraform {
  required_providers {
    conn3x = { source = "registry.opentofu.org/conn3x/conn3x" }
  }
}
locals {
  hosts = { one = { address = "${host.address}", port = ${host.port} } }
}
resource "conn3x_directory" "web__site" {
  for_each = local.hosts
  path     = "${host.root}/site"
  mode     = "0750"
  ${ssh}
}
resource "conn3x_file" "web__config" {
  for_each = local.hosts
  path     = "${host.root}/site/config"
  content  = ${content}
  ${settings}
  ${ssh}
  depends_on = [conn3x_directory.web__site]
}
resource "conn3x_service_action" "web__reload" {
  for_each = local.hosts
  name     = "web"
  action   = "restart"
  triggers = [conn3x_file.web__config[each.key].revision]
  ${ssh}
  depends_on = [conn3x_file.web__config]
}
`;
}

describe.each(withTitles(engines))("%s", (_, engine) => {
  const open = (text: string): Workspace => {
    workspace = openWorkspace({ engine, files: { "main.tf": text, key: host.privateKey }, provider });
    chmodSync(join(workspace.directory, "key"), 0o600);
    return workspace;
  };
  const expectSuccess = async (run: Promise<RunResult>) => {
    const { status, stdout, stderr } = await run;
    expect(status, stdout + stderr).toBe(0);
  };
  const file = () => join(host.root, "site/config");

  it("plans for a host whose address is unknown until apply", async () => {
    const machine = `resource "terraform_data" "machine" { input = "${host.address}" }\n`;
    const text = main('"hello\\n"').replace(`"${host.address}"`, "terraform_data.machine.output") + machine;
    const { plan, apply } = open(text);
    const planned = await plan();
    expect(planned.status, planned.stdout + planned.stderr).toBe(2);
    await expectSuccess(apply("tfplan"));
    expect(readFileSync(file(), "utf8")).toBe("hello\n");
    expect((await workspace.run(["plan", "-detailed-exitcode"])).status).toBe(0);
  });

  it("never shows a sensitive value, even when an apply fails", async () => {
    const secret = "correct-horse-battery";
    const variable = `variable "secret" {\n  sensitive = true\n  default = "${secret}\\n"\n}\n`;
    const { plan, apply, destroy, write } = open(main("var.secret") + variable);
    const shown = [await plan(), await apply()];
    writeFileSync(file(), "by hand\n");
    shown.push(await plan());
    rmSync(join(host.root, "site"), { recursive: true });
    writeFileSync(join(host.root, "site"), "in the way");
    shown.push(await apply());
    expect(shown.map(({ status }) => status)).toEqual([2, 0, 2, 1]);
    rmSync(join(host.root, "site"));
    write("main.tf", main("var.secret", 'mode = "0600"') + variable);
    shown.push(await apply(), await plan(), await destroy());
    for (const { stdout, stderr } of shown) expect(stdout + stderr).not.toContain(secret);
  });

  it("shares one connection to the host between plan and apply when attached", async () => {
    const sessions = createSessionPool();
    const place = await createSocketDirectory();
    const serving = await serve({
      // The pool outlives the connections of the engine's commands.
      openProvider: () => ({ ...createProvider({ sessions }), close: async () => undefined }),
      socketPath: place.path,
      log: createLog({}, () => undefined),
    });
    onTestFinished(async () => {
      await serving.close();
      place.remove();
      await sessions.close();
    });
    workspace = openWorkspace({
      engine,
      files: { key: host.privateKey },
      provider: { reattach: reattachVariable(place.path) },
    });
    const key = join(workspace.directory, "key");
    chmodSync(key, 0o600);
    // A relative path would be resolved against the working directory of the serving process.
    workspace.write("main.tf", main('"hello\\n"').replaceAll("${path.module}/key", key));
    await expectSuccess(workspace.apply());
    expect(host.connections()).toBe(1);
    expect((await workspace.plan()).status).toBe(0);
    await expectSuccess(workspace.destroy());
    expect(host.connections()).toBe(1);
  });

  it("plans from the prior state if the provider's login is unknown until apply", async () => {
    const later = `terraform {
  required_providers {
    conn3x = { source = "registry.opentofu.org/conn3x/conn3x" }
  }
}
resource "terraform_data" "machine" { input = "${host.address}" }
provider "conn3x" {
  ssh {
    address          = terraform_data.machine.output
    port             = ${host.port}
    user             = "${host.user}"
    private_key_file = "\${path.module}/key"
    host_key         = "${host.hostKey}"
  }
}
resource "conn3x_file" "note" {
  path    = "${host.root}/note"
  content = "hello"
}
`;
    const { plan, apply } = open(later);
    await expectSuccess(apply());
    const replaced = await plan("-replace=terraform_data.machine");
    expect(replaced.status, replaced.stderr).toBe(2);
    expect(replaced.stdout).toContain("Host is not known yet");
    await expectSuccess(apply("tfplan"));
    expect((await workspace.run(["plan", "-detailed-exitcode"])).status).toBe(0);
  });

  it("keeps the prior state and warns if the host is unreachable", async () => {
    const { plan, apply } = open(main('"hello\\n"'));
    await expectSuccess(apply());
    await host.close();
    const planned = await plan();
    expect(planned.status, planned.stdout + planned.stderr).toBe(0);
    expect(planned.stdout).toMatch(/Warning/);
  });
});
