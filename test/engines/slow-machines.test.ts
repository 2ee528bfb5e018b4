/** Checks that the result of a direct run does not depend on how long the engine needs for the machines. */
import { once } from "node:events";
import { readFileSync, statSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { userInfo } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { compileDirectory } from "./compile-directory.ts";
import { type Engine, findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const open = providerWorkspaces();

/**
 * Opens a workspace whose machine follows a slow data source. That follows a file on another host, so that the start of
 * the provider does not use up the delay.
 */
async function setUp(engine: Engine) {
  let delay = 0;
  const outputs = { address: { type: "string", value: "m1" } };
  const state = JSON.stringify({ version: 4, terraform_version: "1.11.0", serial: 1, lineage: "a", outputs });
  const server = createServer((_, response) => void setTimeout(() => response.end(state), delay));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const workspace = open(engine, {
    "machines.tf": `terraform {
      required_providers {
        conn3x = { source = "registry.opentofu.org/conn3x/conn3x" }
      }
    }
    data "terraform_remote_state" "cloud" {
      backend = "http"
      config  = { address = "http://127.0.0.1:${(server.address() as AddressInfo).port}" }
      depends_on = [conn3x_file.bastion__motd]
    }
    resource "terraform_data" "machine" { input = data.terraform_remote_state.cloud.outputs.address }`,
  });
  async function apply(seconds: number, ...options: readonly string[]): Promise<void> {
    delay = seconds * 1000;
    const { status, stderr } = await workspace.apply(...options);
    expect(status, stderr).toBe(0);
  }
  async function compile(steps: string): Promise<void> {
    const circuit = `circuit "web" {\nhosts = { a = { address = terraform_data.machine.output } }\nssh { transport = "local" }\n${steps}}\n`;
    const motd = fileStep("motd", join(workspace.directory, "motd"));
    const bastion = `circuit "bastion" {\nhosts = { b = "m2" }\nssh { transport = "local" }\n${motd}}\n`;
    workspace.write("main.circuit.hcl", circuit + bastion);
    await compileDirectory(workspace.directory);
  }
  return { workspace, apply, compile, path: (name: string) => join(workspace.directory, name) };
}

const key = (letter: string): string =>
  `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGV4YW1wbGUgZXhhbXBsZSBleGFtcGxlIGV4YW1wbGU${letter} ${letter}`;
const keySettings = (letter: string, path: string): string =>
  `user = "${userInfo().username}"\nkey = "${key(letter)}"\npath = "${path}"\n`;
const fileStep = (name: string, path: string): string =>
  `step "${name}" {\nfile {\npath = "${path}"\ncontent = "x"\n}\n}\n`;

const onMachine = "address = terraform_data.machine.output";
const fileResource = (name: string, path: string, host: string): string =>
  `resource "conn3x_file" "${name}" {\npath = "${path}"\ncontent = "x"\nssh = { ${host}, transport = "local" }\n}\n`;

describe.each(withTitles(findEngines()))("%s", (_, engine) => {
  test("revokes the adopted key of a removed step", async () => {
    const { workspace, apply, compile, path } = await setUp(engine);
    const steps = (...letters: readonly string[]) =>
      letters
        .map((one) => `step "${one}" {\nauthorized_key {\n${keySettings(one, path("keys"))}}\n}\n`)
        .join("");
    workspace.write("keys", `${key("a")}\n${key("b")}\n${key("c")}\n`);
    await compile(steps("a", "b", "c"));
    await apply(0);
    await compile(steps("a", "b"));
    await apply(5);
    await compile(steps("a"));
    await apply(8, "-refresh=false");
    expect(readFileSync(path("keys"), "utf8")).toBe(`${key("a")}\n`);
  });

  test("revokes more keys of hand-written resources than the engine plans at once", async () => {
    const { workspace, apply, path } = await setUp(engine);
    const letters = [..."abcdefghijklm"];
    const ssh = `ssh = { ${onMachine}, transport = "local" }`;
    const resource = (letter: string) =>
      `resource "conn3x_authorized_key" "${letter}" {\n${keySettings(letter, path("keys"))}${ssh}\n}\n`;
    workspace.write("keys", letters.map((letter) => `${key(letter)}\n`).join(""));
    workspace.write("bastion.tf", fileResource("bastion__motd", path("motd"), 'address = "m2"'));
    workspace.write("keys.tf", letters.map(resource).join(""));
    await apply(0);
    workspace.write("keys.tf", resource("a"));
    await apply(8);
    expect(readFileSync(path("keys"), "utf8")).toBe(`${key("a")}\n`);
  });

  test("keeps the file of a renamed resource on a machine with a host_id", async () => {
    const { workspace, apply, path } = await setUp(engine);
    const configure = (name: string) =>
      workspace.write(
        "web.tf",
        fileResource("bastion__motd", path("motd"), 'address = "m2"') +
          fileResource(name, path("config"), `${onMachine}, host_id = terraform_data.machine.id`),
      );
    configure("first");
    await apply(0);
    const { ctimeMs } = statSync(path("config"));
    configure("second");
    await apply(8);
    expect(statSync(path("config")).ctimeMs).toBe(ctimeMs);
  });

  test("keeps the file of a renamed step", async () => {
    const { apply, compile, path } = await setUp(engine);
    await compile(fileStep("first", path("config")));
    await apply(0);
    const { ctimeMs } = statSync(path("config"));
    await compile(fileStep("second", path("config")));
    await apply(5);
    await compile(fileStep("third", path("config")));
    await apply(8, "-refresh=false");
    expect(statSync(path("config")).ctimeMs).toBe(ctimeMs);
  });
});
