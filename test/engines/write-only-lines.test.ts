/** Tests which write-only attributes the plan of a direct run shows, and that the internal one reaches the provider. */
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { reusedProgram as program } from "../support/program.ts";
import { applyWith } from "./apply-with.ts";
import { findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const open = providerWorkspaces();

const circuit = (greeting: string) => `variable "token" {
  default   = "token-HUSH"
  sensitive = true
}
circuit "web" {
  hosts = { h1 = "h1" }
  ssh { transport = "local" }
  step "token" {
    file {
      path          = "\${path.cwd}/token"
      content       = "token=\${var.token}"
      default_mode  = "0644"
      private_group = "${process.getgid!()}"
    }
    retries { interval = "10ms" }
  }
  step "motd" {
    file {
      path    = "\${path.cwd}/motd"
      content = "${greeting}"
    }
  }
}
`;

const listWriteOnlyLines = (output: string): readonly string[] =>
  [...output.matchAll(/([+~] \w+) += \(write-only attribute/g)].map(([, line]) => line!);

describe.each(withTitles(findEngines()))("%s", { timeout: 300_000 }, (_, engine) => {
  test("shows one internal write-only attribute, which keeps a secret private", async () => {
    const workspace = open(engine, {});
    const apply = applyWith(program, engine, workspace, "plain");
    const created = await apply(circuit("Hello"));
    const perFile = ["+ compiler_metadata", "+ secret_content"];
    expect(listWriteOnlyLines(created)).toEqual([...perFile, ...perFile]);
    expect(created).not.toContain("HUSH");
    expect(statSync(join(workspace.directory, "token")).mode & 0o777).toBe(0o640);
    const state = JSON.parse(readFileSync(join(workspace.directory, "terraform.tfstate"), "utf8"));
    const stored = { instances: [{ attributes: { compiler_metadata: null } }] };
    expect(state.resources).toMatchObject([stored, stored]);

    // OpenTofu shows the write-only attributes of the schema in every update, although this step sets none.
    const expected = engine.name === "tofu" ? ["~ compiler_metadata", "~ secret_content"] : [];
    expect(listWriteOnlyLines(await apply(circuit("Welcome")))).toEqual(expected);
  });

  test("refuses the sensitive values of an earlier compiler without printing them", async () => {
    const workspace = open(engine, {
      "main.tf": `terraform {
        required_providers {
          conn3x = { source = "registry.opentofu.org/conn3x/conn3x" }
        }
      }
      variable "token" {
        default   = "token-HUSH"
        sensitive = true
      }
      resource "conn3x_file" "token" {
        path             = "\${path.cwd}/token"
        content          = var.token
        sensitive_values = { content = [nonsensitive(jsonencode(var.token))] }
        ssh              = { transport = "local" }
      }`,
    });
    const { status, stdout, stderr } = await workspace.plan();
    expect(status).toBe(1);
    expect(stderr).toContain("Compiled files from an earlier version of Conn3x");
    expect(stdout + stderr).not.toContain("HUSH");
  });
});
