import { expect, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { compileFiles } from "../testing/compile-files.ts";
import { testKinds } from "../testing/kinds.ts";
import { validStep } from "../testing/marked-source.ts";
import { emitHcl } from "./hcl.ts";
import { emitJson } from "./json.ts";
import { findTerraformCycles } from "./secrets-provider.ts";

const circuit = (password: string) =>
  `circuit "web" {\nhosts = { h = "10.0.0.1" }\nssh {\npassword = ${password}\n}\n${validStep("s")}\n}\n`;
const ephemeral = (name: string, body = 'path = "s.yaml"') =>
  `ephemeral "conn3x_sops" "${name}" {\n${body}\n}\n`;
const login = circuit("ephemeral.conn3x_sops.login.data.password");

const compile = (main: string, plain = "") =>
  compileFiles([new SourceFile("main.circuit.hcl", main), new SourceFile("plain.tf", plain)], {
    directory: ".",
    kinds: testKinds,
  });

test("generates no second configuration if the provider's settings use no secret", () => {
  const outputs = emitHcl(compile(ephemeral("a") + circuit('"literal"')));
  expect([...outputs.keys()]).toEqual(["main.circuit.tf", "conn3x_override.tf"]);
  expect(outputs.get("main.circuit.tf")).not.toContain("secrets");
});

test("generates a second configuration for a decrypted file, whose values the provider has to mask", () => {
  const text = `locals {\nb = provider::conn3x::sops("s.yaml")\n}\n${circuit('"literal"')}`;
  expect([...emitHcl(compile(text)).keys()]).toContain("conn3x_secrets.tf");
});

test("selects the second configuration only for the resources that the login depends on", () => {
  const text =
    ephemeral("login", "path = ephemeral.conn3x_sops.first.data.path") +
    ephemeral("first") +
    ephemeral("other");
  const outputs = emitJson(compile(text + login));
  const resources = JSON.parse(outputs.get("main.circuit.tf.json")!).ephemeral.conn3x_sops;
  expect([resources.login.provider, resources.first.provider, resources.other.provider]).toEqual([
    "conn3x.secrets",
    "conn3x.secrets",
    undefined,
  ]);
  expect(outputs.get("conn3x_secrets.tf")).toContain('alias = "secrets"');
});

test("guards the copy of an expression from a .tf file against later edits", () => {
  const configuration = compile(
    circuit("local.password"),
    'locals {\npassword = provider::conn3x::age("a")\nother = 1\n}',
  );
  const outputs = emitHcl(configuration, { sourceDirectory: "" });
  expect(outputs.get("conn3x_secrets_override.tofu")).toMatch(
    /password = .*provider::conn3x::secrets::age\("a"\)/,
  );
  expect(outputs.get("conn3x_secrets_override.tofu")).not.toContain("other");
  expect(outputs.get("conn3x_secrets.tf")).toContain('check_compiled(\n    path.module, "plain.tf", ');
});

test("warns about Terraform until a resource in a .tf file selects the configuration", () => {
  expect(findTerraformCycles(compile(login, ephemeral("login")))).toMatchObject([
    { detail: expect.stringContaining("provider = conn3x.secrets") },
  ]);
  const selected = compile(login, ephemeral("login", 'provider = conn3x.secrets\npath = "s.yaml"'));
  expect(findTerraformCycles(selected)).toEqual([]);
  expect(emitHcl(selected).has("conn3x_secrets.tf")).toBe(true);
});

test("accepts a hand-written declaration of the configuration, also in the embedded engine", () => {
  const configuration = compile(ephemeral("login") + login, 'provider "conn3x" {\nalias = "secrets"\n}');
  expect([configuration.diagnostics, configuration.unsupportedBlocks]).toEqual([[], []]);
  expect(emitHcl(configuration).has("conn3x_secrets.tf")).toBe(false);
});

test("rejects a login secret whose ephemeral resource depends on a Conn3x resource", () => {
  const text = `${ephemeral("login", "path = conn3x_file.a.path")}resource "conn3x_file" "a" {\npath = "/a"\n}\n`;
  expect(compile(text + login).diagnostics).toMatchObject([{ code: "login-secret-from-provider" }]);
});

test("reports a reference to an undeclared ephemeral resource", () => {
  expect(
    compile(ephemeral("logins"), "locals {\na = ephemeral.conn3x_sops.login.data\n}").diagnostics,
  ).toMatchObject([{ summary: 'Undeclared ephemeral.conn3x_sops "login"' }]);
});
