/** Tests external engines with a host that is down, or that only accepts SSH after the apply has started. */
import { once } from "node:events";
import { existsSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { setTimeout as delay } from "node:timers/promises";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { openSite } from "../../integration/cli/site.ts";
import { reusedProgram as program } from "../../support/program.ts";
import type { Runner } from "../apply-with.ts";
import { findEngines, withTitles } from "../engine.ts";
import { providerWorkspaces } from "../provider-workspaces.ts";
import { file, openFleet } from "./local-fleet.ts";

const open = providerWorkspaces();

describe.each(withTitles(findEngines()))("%s", { timeout: 300_000 }, (_, engine) => {
  /** Returns a fleet whose host h2 is behind a port that is closed until `boot` is called. */
  async function setUp(runner: Runner) {
    const site = await openSite();
    const { host } = site;
    const server = createServer((socket) =>
      pipeline(socket, connect(host.port, host.address), socket, () => {}),
    );
    onTestFinished(() => server.close() && site.remove());
    await once(server.listen(0, "127.0.0.1"), "listening");
    const { port } = server.address() as AddressInfo;
    server.close();
    const text = (version: string, more = "") => `circuit "web" {
      hosts = {
        h1 = { address = "h1", transport = "local" }
        h2 = { address = "127.0.0.1", port = ${port}, host_key = "${host.hostKey}", user = "${host.user}"${more} }
      }
      ssh {
        agent            = false
        private_key_file = "${join(site.directory, "key")}"
      }
      ${file("a", version)}
      ${file("b", version)}
    }`;
    const boot = () => once(server.listen(port, "127.0.0.1"), "listening");
    return { ...openFleet(engine, open(engine, {}), runner), text, boot, shutDown: () => server.close() };
  }

  test.each(["driven", "plain"] as const)("%s: waits for a machine that the run creates", async (runner) => {
    const { workspace, apply, text, boot, readAll } = await setUp(runner);
    const machine = `resource "terraform_data" "machine" {\nprovisioner "local-exec" { command = "touch created" }\n}`;
    workspace.write("machine.tf", machine);
    const booting = vi
      .waitUntil(() => existsSync(join(workspace.directory, "created")), 120_000)
      .then(() => delay(4000))
      .then(boot);
    await Promise.all([apply(text("1", ", host_id = terraform_data.machine.id")), booting]);
    expect(readAll("b")).toEqual(["1", "1", ""]);
  });

  test("leaves out a host that is down, or refuses the plan", async () => {
    const { workspace, apply, text, boot, shutDown, readAll } = await setUp("plain");
    const conn3x = (...args: string[]) =>
      program.run([...args, `-engine=${engine.program}`], {
        cwd: workspace.directory,
        env: { TF_CLI_CONFIG_FILE: "/dev/null" },
      });
    await boot();
    await apply(text("1"));
    shutDown();
    const refusal = "Plan has changes for a host that cannot be reached";
    const output = await apply(text("2"), 1);
    expect(output).toContain(refusal);
    expect(output).toMatch(/add "127\.0\.0\.1:\d+" to exclude_hosts/);
    expect((await conn3x("plan", "-out=saved")).stderr).toContain(refusal);
    expect((await conn3x("destroy", "-auto-approve")).stderr).toContain(refusal);
    expect(readAll("a")).toEqual(["1", "1", ""]);
    expect((await conn3x("apply", "-auto-approve")).status).toBe(1);
    expect(readAll("b")).toEqual(["2", "1", ""]);
    expect((await workspace.plan()).status).toBe(2);
  });
});
