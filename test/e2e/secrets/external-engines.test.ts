/** Checks that a circuit's secret stays out of the output of OpenTofu and Terraform, which do not mark it for a provider. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createProject, listRunners, renderCircuit, renderLogin } from "../engines/changing-hosts.ts";

const [variable, generated] = ["canary-4711-variable", "canary-4712-resource"];
/** The second secret is unknown in the first plan, and the provider's configuration cannot refer to it. */
const sources = `
variable "pw" {
  default   = "${variable}"
  sensitive = true
}
resource "terraform_data" "token" {
  input = base64encode(join("-", ["canary", 4712, "resource"]))
}
locals {
  token = sensitive(base64decode(terraform_data.token.output))
}
`;
const step = (kind: string, settings: string, name = kind) =>
  `step "${name}" {\n${kind} {\n${settings.replaceAll("; ", "\n")}\n}\n}\n`;

describeLab("the secrets of a circuit", { timeout: 300_000 }, () => {
  const lab = labHosts(1);
  beforeEach(async () => {
    await lab.hosts[0].must("rm -rf /etc/a /etc/b /var/lib/conn3x*");
  });

  describe.each(listRunners("plain", "module", "cli"))("$title", (runner) => {
    const [pw, token] = runner.usesModule ? ["var.first", "var.second"] : ["var.pw", "local.token"];
    function open() {
      const project = createProject({ ...runner, usesModule: false });
      async function run(steps: string, command = "apply -auto-approve", more = "") {
        const call = 'module "app" {\nsource = "./app"\nfirst = var.pw\nsecond = local.token\n}\n';
        mkdirSync(join(project.directory, "app"), { recursive: true });
        writeFileSync(
          join(project.directory, "app/app.circuit.hcl"),
          `variable "first" {}\nvariable "second" {}\ncircuit "app" {\n${steps}}\n`,
        );
        await project.configure(renderCircuit(lab.lab, { host: lab.hosts[0] }), {
          steps: runner.usesModule ? call : steps,
          resources: sources + more,
        });
        if (runner.isPlain && runner.usesModule) await project.run(["get"]);
        const outcome = await project.run(command.split(" "));
        expect(outcome.output).not.toMatch(/canary-471/);
        return outcome;
      }
      return { run, readState: () => readFileSync(join(project.directory, "terraform.tfstate"), "utf8") };
    }

    test("stay out of the errors of a validation and a command", async () => {
      const { run } = open();
      const validated = `path = "/etc/a"; mode = "0600"; content = "a=\${${token}}"; validate = "cat %s >&2 && false"`;
      expect(await run(step("file", validated))).toMatchObject({
        status: 1,
        output: expect.stringMatching(/valid/i),
      });
      const failing = `run = "echo $A $B >&2 && exit 7"; environment = { A = ${pw}, B = ${token} }`;
      expect(await run(step("command", failing))).toMatchObject({
        status: 1,
        output: expect.stringContaining("7"),
      });
    });

    test("stay out of the output that a command stores", async () => {
      const { run, readState } = open();
      const written = step("file", `path = "/etc/a"; secret_content = "P=\${${pw}}"`);
      const printing = (text: string) => step("command", `run = "echo ${text} && cat /etc/a"`);
      expect((await run(written)).status).toBe(0);
      expect((await run(written + printing("first"))).status).toBe(0);
      expect(readState()).not.toContain(variable);
      expect((await run(written + printing(`\${${token}}`))).status).toBe(0);
      expect((await run(written + printing("last"), "plan -detailed-exitcode")).status).toBe(2);
    });

    test("are not written to a world-readable file", async () => {
      const { run } = open();
      const file = (value: string) => step("file", `path = "/etc/a"; content = "a=\${${value}}"`);
      for (const value of [token, pw])
        expect(await run(file(value))).toMatchObject({
          status: 1,
          output: expect.stringContaining("Secret readable by other users"),
        });
      expect((await lab.hosts[0].exec("test -e /etc/a")).status).toBe(1);
      expect((await run(file(`substr(nonsensitive(${token}), 12, 8)`))).status).toBe(0);
      expect(await lab.hosts[0].must("cat /etc/a")).toBe(`a=${generated.slice(12)}`);
    });

    test.runIf(runner.isPlain && !runner.usesModule)("are imported as a hash", async () => {
      const { run, readState } = open();
      await lab.hosts[0].must(`printf ${variable} >/etc/a; printf open >/etc/b; touch -d @1 /etc/a /etc/b`);
      const imports = ["a", "b"].map(
        (name) =>
          `import {\nto = conn3x_file.web__${name}["host"]\nid = "ssh://${lab.hosts[0].address}/etc/${name}"\n}\n`,
      );
      const provider = `provider "conn3x" {${renderLogin(lab.lab)}\n}\n`;
      const steps =
        step("file", 'path = "/etc/a"; secret_content = var.pw', "a") +
        step("file", 'path = "/etc/b"; content = "open"', "b");
      const { status, output } = await run(steps, "apply -auto-approve", provider + imports.join(""));
      expect(status, output).toBe(0);
      expect(readState()).not.toContain(variable);
      expect(await lab.hosts[0].must("stat -c %Y /etc/a /etc/b")).toBe("1\n1\n");
      expect((await run(steps, "plan -detailed-exitcode", provider)).status).toBe(0);
    });
  });
});
