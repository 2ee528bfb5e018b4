/** Checks that `apply` refuses the same plans as `plan` in a direct run, although the provider cannot see a refresh. */
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { userInfo } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { compileDirectory } from "./compile-directory.ts";
import { findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const open = providerWorkspaces();

/** Returns the settings of a host that drops every connection. */
async function startDeadHost(): Promise<string> {
  const server = createServer((socket) => socket.destroy());
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  return `{ address = "127.0.0.1", port = ${port}, agent = false, connect_timeout = 1, known_hosts_file = "known_hosts" }`;
}

const localHost = '{ address = "m1", transport = "local" }';
const file = 'path = "${path.cwd}/config"\ncontent = "x"';
const requirement = `terraform {
  required_providers {
    conn3x = { source = "registry.opentofu.org/conn3x/conn3x" }
  }
}
`;

describe.each(withTitles(findEngines()))("%s", (_, engine) => {
  test("refuses the first apply of a circuit with a dead host", async () => {
    const workspace = open(engine, {
      "main.circuit.hcl": `circuit "web" {
        hosts = { up = ${localHost}, down = ${await startDeadHost()} }
        step "config" {\nfile {\n${file}\n}\n}
      }`,
    });
    await compileDirectory(workspace.directory);
    expect((await workspace.apply()).stderr).toContain("Plan has changes for a host that cannot be reached");
    expect(existsSync(join(workspace.directory, "config"))).toBe(false);
  });

  test("refuses the first apply of hand-written resources with a dead host", async () => {
    const resource = (name: string, ssh: string) =>
      `resource "conn3x_file" "${name}" {\n${file}\nssh = ${ssh}\n}\n`;
    const workspace = open(engine, {
      "main.tf": requirement + resource("up", localHost) + resource("down", await startDeadHost()),
    });
    expect((await workspace.apply()).stderr).toContain("Plan has changes for a host that cannot be reached");
    expect(existsSync(join(workspace.directory, "config"))).toBe(false);
  });

  // Terraform plans a destroy before it refreshes the instance, and `-minimal-refresh` omits that refresh.
  test("refuses to revoke the adopted key of a host that may have been removed", async () => {
    const key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGV4YW1wbGUgZXhhbXBsZSBleGFtcGxlIGV4YW1wbGUh ann\n";
    const settings = `user = "${userInfo().username}"\nkey = "${key.trim()}"\npath = "\${path.cwd}/keys"`;
    const workspace = open(engine, {
      "main.tf": `${requirement}resource "conn3x_authorized_key" "ann" {\n${settings}\nssh = ${localHost}\n}\n`,
      keys: key,
    });
    expect((await workspace.apply()).status).toBe(0);
    workspace.write("main.tf", requirement);
    expect((await workspace.apply()).stderr).toContain("Cannot determine whether to revoke access");
    expect(readFileSync(join(workspace.directory, "keys"), "utf8")).toBe(key);
  });

  test("does not take the value of -var-file for a saved plan", async () => {
    const execution = "execution = { ignore_errors = true }";
    const workspace = open(engine, {
      "main.tf": `${requirement}resource "conn3x_file" "config" {\n${file}\nssh = ${localHost}\n${execution}\n}\n`,
      "site.tfvars": "",
    });
    expect((await workspace.apply("-var-file", "site.tfvars")).stderr).toContain(
      "Unsupported setting ignore_errors",
    );
    expect(existsSync(join(workspace.directory, "config"))).toBe(false);
  });
});
