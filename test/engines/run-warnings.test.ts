/** Checks that the plans of plain OpenTofu and Terraform state their reboots and handlers. */
import { describe, expect, test } from "vitest";
import { findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";
import type { Workspace } from "./workspace.ts";

const open = providerWorkspaces();

const resource = (
  type: string,
  name: string,
  settings: string,
  ssh = "address = terraform_data.machine.id",
): string => `resource "conn3x_${type}" "${name}" {\n${settings}\nssh = { ${ssh} }\n}\n`;

const configure = (...resources: readonly string[]): string => `terraform {
  required_providers {
    conn3x = { source = "registry.opentofu.org/conn3x/conn3x" }
  }
}
resource "terraform_data" "machine" {}
${resources.join("")}`;

async function listEffects(workspace: Workspace, ...args: readonly string[]): Promise<readonly string[]> {
  const { status, stdout, stderr } = await workspace.run([...args, "-no-color"]);
  expect(status, stderr).toBe(0);
  return [...(stdout.match(/(?<=Warning: This run ).*/g) ?? [])].sort();
}

describe.each(withTitles(findEngines()))("%s", (_, engine) => {
  test("states reboots, restarts and reloads on a host whose address is unknown", async () => {
    const service = (name: string, action: string) =>
      `name = ${name}\naction = "${action}"\ntriggers = ["1"]`;
    const text = configure(
      resource("reboot", "always", ""),
      resource("reboot", "required", "only_if_required = true"),
      resource("service_action", "restart", service('"nginx"', "restart")),
      resource("service_action", "reload", service("terraform_data.machine.id", "reload")),
      resource("service_action", "skipped", `when = false\n${service('"cron"', "restart")}`),
    );
    expect(await listEffects(open(engine, { "main.tf": text }), "plan")).toEqual([
      "reboots a host",
      "reboots a host, only if the host requires it",
      "reloads service (known after apply) on a host",
      "restarts service nginx on a host",
    ]);
  });

  test.each([
    ["./migrate", 1],
    ["systemctl daemon-reload", 0],
  ])("states whether a handler keeps its new files after %s", async (run, count) => {
    const local = 'address = "web", transport = "local"';
    const handler = (triggers: string) =>
      resource(
        "command_action",
        "load",
        `run = "true"\nrestore_name = "web"\ntriggers = [${triggers}]`,
        local,
      );
    const workspace = open(engine, { "main.tf": configure(handler('"1"')) });
    await listEffects(workspace, "apply", "-auto-approve");
    const text = configure(
      resource("command", "work", `run = "${run}"`, local),
      resource(
        "file",
        "site",
        'path = "${abspath(path.root)}/site"\ncontent = "a"\nrestored_by = ["web"]',
        local,
      ),
      handler("conn3x_file.site.revision, conn3x_command.work.revision"),
    );
    workspace.write("main.tf", text);
    const { status, stdout, stderr } = await workspace.run(["plan", "-no-color"]);
    expect(status, stderr).toBe(0);
    expect(stdout.match(/Warning: Handler will not restore its files/g) ?? []).toHaveLength(count);
  });

  test("states a handler only if it runs, and names at most three hosts", async () => {
    const handler = (trigger: string, run: string) =>
      configure(
        resource(
          "command_action",
          "notify",
          `count = 5\nrun = "${run}"\ntriggers = [count.index == 1 ? "${trigger}" : ""]`,
          'address = "web${count.index}", transport = "local"',
        ),
      );
    const workspace = open(engine, { "main.tf": handler("1", "true") });
    expect(await listEffects(workspace, "plan", "-out=tfplan")).toEqual([
      "executes a command handler on further hosts",
      ...Array(3).fill(expect.stringMatching(/ on web\d$/)),
    ]);
    expect((await workspace.apply("tfplan")).status).toBe(0);
    workspace.write("main.tf", handler("2", "true edited"));
    expect(await listEffects(workspace, "apply", "-auto-approve")).toEqual([
      "executes a command handler on web1",
    ]);
    expect(await listEffects(workspace, "plan", "-detailed-exitcode")).toEqual([]);
  });
});
