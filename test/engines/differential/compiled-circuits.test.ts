/**
 * Checks compiled circuits with real engines. The output must be canonically formatted and valid, and its HCL and JSON
 * forms must produce the same plan. All circuits are planned together as modules, so that an engine starts only once.
 */
import { join } from "node:path";
import { describe, expect, it, vi } from "vitest";
import { emitHcl } from "../../../src/compiler/emit/hcl.ts";
import { emitJson } from "../../../src/compiler/emit/json.ts";
import { emitTree } from "../../../src/compiler/emit/module-tree-files.ts";
import { loadConfiguration } from "../../../src/compiler/source/load-configuration.ts";
import { kinds } from "../../../src/resources/index.ts";
import { compileAsModules } from "../../differential/circuit-corpus.ts";
import { findEngines, withTitles } from "../engine.ts";
import { providerWorkspaces } from "../provider-workspaces.ts";
import type { Workspace } from "../workspace.ts";

vi.setConfig({ testTimeout: 400_000 });

const engines = findEngines();

/** A root module with two levels of nested modules. */
const circuitsInModules = {
  "main.circuit.hcl": `variable "password" {
  type      = string
  default   = "x"
  sensitive = true
}

circuit "base" {
  hosts = { h1 = "10.0.7.1" }
  ssh {
    password = var.password
  }
  step "motd" {
    file {
      path    = "/etc/motd"
      content = module.web["a"].greeting
    }
  }
}

module "web" {
  source   = "./modules/web"
  for_each = toset(["a"])
  name     = each.key
}
`,
  "modules/role/role.circuit.hcl": `circuit "role" {
  step "hello" {
    command {
      run = "true"
    }
  }
}
`,
  "modules/web/web.circuit.hcl": `variable "name" {
  type = string
}

circuit "web" {
  hosts = { h1 = "10.0.7.1" }
  module "role" {
    source = "../role"
    when   = host.name == "h1"
  }
  step "page" {
    file {
      path    = "/srv/\${var.name}"
      content = file("\${path.module}/page.txt")
    }
  }
}

output "greeting" {
  value = "Hello"
}

module "inner" {
  source = "../inner"
}
`,
  "modules/web/page.txt": "page\n",
  "modules/inner/inner.circuit.hcl": `circuit "inner" {
  hosts = { h1 = "10.0.7.1" }
  step "root" {
    directory {
      path = "/srv/inner"
    }
  }
}
`,
};

const open = providerWorkspaces("test/engines/uncompared-process.ts");

describe.each(withTitles(engines))("%s", (_, engine) => {
  const workspaceWith = (files: Readonly<Record<string, string>>): Workspace => open(engine, files);
  const expectSuccess = async (run: ReturnType<Workspace["run"]>): Promise<void> => {
    const { status, stdout, stderr } = await run;
    expect(status, stdout + stderr).toBe(0);
  };

  it("accepts the formatting of the compiled files", async () => {
    const { "main.tf": _, ...files } = compileAsModules(emitHcl);
    await expectSuccess(workspaceWith(files).run(["fmt", "-check", "-diff", "-recursive", "-no-color"]));
  });

  it("validates and plans circuits that are compiled inside modules", async () => {
    const workspace = workspaceWith(circuitsInModules);
    const configuration = await loadConfiguration(workspace.directory, { kinds });
    expect(configuration.diagnostics).toEqual([]);
    for (const { directory, outputs } of emitTree(configuration, emitHcl)) {
      for (const [name, text] of outputs) workspace.write(join(directory, name), text);
    }
    await expectSuccess(workspace.run(["get"]));
    await expectSuccess(workspace.run(["fmt", "-check", "-recursive", "-no-color"]));
    await expectSuccess(workspace.run(["validate", "-no-color"]));
    const { plan, stdout, stderr } = await workspace.plan();
    expect(plan?.resource_changes?.map(({ address }) => address).sort(), stdout + stderr).toEqual([
      'conn3x_file.base__motd["h1"]',
      'module.web["a"].conn3x_file.web__page["h1"]',
      'module.web["a"].module.inner.conn3x_directory.inner__root["h1"]',
      'module.web["a"].module.web__role.conn3x_command.role__hello["h1"]',
      'module.web["a"].module.web__role.terraform_data.conn3x_role__steps',
      'module.web["a"].terraform_data.conn3x_web__steps',
    ]);
  });

  it("produces the same plan from HCL and from JSON", async () => {
    const [hcl, json] = await Promise.all(
      [emitHcl, emitJson].map(async (emit) => {
        const workspace = workspaceWith(compileAsModules(emit));
        await expectSuccess(workspace.run(["get"]));
        const { plan, stdout, stderr } = await workspace.plan();
        expect(plan, stdout + stderr).toBeDefined();
        return [...plan!.resource_changes!].sort((a, b) => (a.address < b.address ? -1 : 1));
      }),
    );
    expect(hcl!.length).toBeGreaterThan(60);
    expect(json).toEqual(hcl);
  });
});
