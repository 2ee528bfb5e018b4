/** Renders Jinja templates with every engine, and compares the text with that of Ansible's `template` module. */
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { reusedProgram } from "../support/program.ts";
import { findEngines, withTitles } from "./engine.ts";
import { findTestProgram } from "./programs.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

vi.setConfig({ testTimeout: 180_000 });

const fixture = join(import.meta.dirname, "../fixtures/jinja-project");
const readFiles = (directory: string) =>
  Object.fromEntries(
    readdirSync(directory).map((name) => [name, readFileSync(join(directory, name), "utf8")]),
  );

function copyProject(): string {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-jinja-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  cpSync(fixture, directory, { recursive: true });
  mkdirSync(join(directory, "out"));
  return directory;
}

const ansible = findTestProgram("ansible-playbook");
test.skipIf(ansible === undefined)("the expected files are Ansible's", () => {
  const cwd = copyProject();
  const env = { PATH: process.env.PATH, HOME: cwd, LC_ALL: "C.UTF-8" };
  execFileSync(ansible!, ["-i", "hosts", "-e", "output=out", "playbook.yml"], { cwd, env });
  expect(readFiles(join(cwd, "out"))).toEqual(readFiles(join(fixture, "expected")));
});

const project = `variable "token" {
  default   = "ephemeral-token"
  ephemeral = true
}

locals {
  inventory = provider::conn3x::ansible_inventory("hosts")
}

circuit "web" {
  hosts = {
    for name, host in local.inventory :
    name => merge(host, { vars = merge(host.vars, { password = sensitive("host-password") }) }) if contains(host.groups, "web")
  }
  ssh { transport = "local" }

  step "report" {
    template {
      path   = "\${abspath(path.root)}/out/\${host.name}"
      source = "templates/report.j2"
      vars   = { listen_port = 8080 }
      hosts  = local.inventory
    }
  }

  step "sensitive" {
    template {
      path   = "\${abspath(path.root)}/\${host.name}.password"
      source = "templates/password.j2"
    }
  }

  step "secret" {
    template {
      path   = "\${abspath(path.root)}/\${host.name}.token"
      source = "templates/token.j2"
      vars   = { token = var.token }
      secret = true
    }
  }
}
`;

const engines = [
  ["the embedded engine", "embedded"],
  ...withTitles(findEngines()).map(([title, engine]) => [title, engine.program]),
];

test.each(engines)(
  "%s renders as Ansible does, and hides only the templates with secrets",
  async (_, engine) => {
    const cwd = copyProject();
    const write = (name: string, text: string) => writeFileSync(join(cwd, name), text);
    const run = async (...args: string[]) => {
      const { status, stdout, stderr } = await reusedProgram.run(args, {
        cwd,
        env: { CONN3X_ENGINE: engine },
      });
      return { status, output: (stdout + stderr).replace(/\s+/g, " ") };
    };
    write("main.circuit.hcl", project);
    write("templates/password.j2", "{{ password | upper }}\n");
    write("templates/token.j2", "{{ token }}\n");

    const { status, output } = await run("apply", "-auto-approve");
    expect(status, output).toBe(0);
    expect(readFiles(join(cwd, "out"))).toEqual(readFiles(join(fixture, "expected")));
    expect(readFileSync(join(cwd, "web1.password"), "utf8")).toBe("HOST-PASSWORD\n");
    expect(readFileSync(join(cwd, "web1.token"), "utf8")).toBe("ephemeral-token\n");
    expect(output).toContain("http://web1:8080/shop");
    expect(output).not.toMatch(/host-password|ephemeral-token/i);
    expect(readFileSync(join(cwd, "terraform.tfstate"), "utf8")).not.toContain("ephemeral-token");

    write("templates/password.j2", "\n{{ limits[password] }}\n");
    const failed = await run("plan");
    expect(failed).toMatchObject({ status: 1, output: expect.stringContaining("templates/password.j2:2: ") });
    expect(failed.output).not.toContain("host-password");
  },
);

const circuit = (source: string) => `circuit "web" {
  hosts = { here = { address = "localhost", vars = { port = 80, file = "a.j2" } } }
  ssh { transport = "local" }
  step "a" {
    template {
      path   = "\${abspath(path.root)}/a.txt"
      source = ${source}
    }
  }
}
`;

const open = providerWorkspaces();

test.each(withTitles(findEngines()))(
  "plain %s shows a template in the first plan, and rejects an outdated scan",
  async (_, engine) => {
    const workspace = open(engine, {
      "a.circuit.hcl": circuit('"a.j2"'),
      "a.j2": "named={{ inventory_hostname is string }}",
    });
    const plan = async () => {
      const { stdout, stderr } = await workspace.run(["plan", "-no-color"]);
      return (stdout + stderr).replace(/\s+/g, " ");
    };
    expect(await reusedProgram.run(["compile"], { cwd: workspace.directory })).toMatchObject({ status: 0 });
    expect(await plan()).toContain('content = "named=True"');
    workspace.write("a.j2", "{{ port | default(8080) }}");
    expect(await plan()).toMatch(/a\.j2:1: The host variable "port" was not passed.*conn3x compile/);
  },
);

test("a computed path that ends in .j2 is not rendered as an HCL template", async () => {
  const cwd = copyProject();
  writeFileSync(join(cwd, "a.j2"), "port={{ port }}\n");
  const plan = (source: string) => {
    writeFileSync(join(cwd, "main.circuit.hcl"), circuit(source));
    return reusedProgram.run(["plan"], { cwd });
  };
  expect(await plan("host.vars.file")).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/ends\s+in\s+\.j2/),
  });
  expect((await plan('host.vars.file\nsyntax = "jinja"')).stdout).toContain("port=80");
});
