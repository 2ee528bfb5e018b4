/**
 * Checks that the private copies of modules are equivalent to the files that suit every caller. The oracle is the
 * engine's own plan of those files, for every combination of the features that a call can use.
 */
import { readdirSync, readFileSync, renameSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import {
  collectConfigurations,
  emitHcl,
  emitTree,
  loadConfiguration,
  writeOutputs,
} from "../../src/compiler/index.ts";
import { kinds } from "../../src/resources/index.ts";
import { findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";
import type { Workspace } from "./workspace.ts";

const open = providerWorkspaces();
const openOffline = providerWorkspaces("test/engines/uncompared-process.ts");

const file = (name: string, more = "") => `step "${name}" {
  ${more}
  file {
    path    = "\${abspath(path.root)}/\${var.name}-${name}"
    content = "\${path.module} \${var.text}"
  }
}
`;
const handler = (name: string, more = "") =>
  `handler "${name}" {\n${more}\nrestore_on_failure = true\ncommand { run = "true" }\n}\n`;
const variables = 'variable "name" { default = "root" }\nvariable "text" { default = "one" }\n';

const inner = `circuit "inner" {
${file("loop", "for_each = toset([var.name])")}
step "optional" {
  when = host.name == "here" && length(var.name) > 100 && length(var.text) > 0 && var.name != var.text
  file {
    path    = split("-", var.name)[7]
    content = split("-", var.text)[7]
  }
}
}
`;
const outer = `# A comment outside the circuit.
circuit "outer" {
${file("config", "notify = [handler.reload]")}
${handler("reload", "expose = true")}
module "inner" {
  source = "../inner"
  name   = var.name
  text   = var.text
}
}
`;

const calls = Array.from({ length: 16 }, (_, bits) => {
  const name = `m${bits}`;
  const text = `${bits & 1 ? file(`before_${name}`, `notify = [module.${name}.handler.reload]`) : ""}
module "${name}" {
  source = "./${name}"
  name   = "${name}"
  text   = ${bits & 2 ? '"${var.text} ${host.name}"' : "var.text"}
  ${bits & 4 ? 'when = var.text == "one"' : ""}
  ${bits & 8 ? "notify = [handler.all]" : ""}
}
`;
  return { name, text };
});

const listFiles = (selected: typeof calls): Record<string, string> => ({
  "variables.tf": variables,
  "main.circuit.hcl": `circuit "web" {
hosts = { here = "localhost" }
ssh { transport = "local" }
${selected.map(({ text }) => text).join("")}${handler("all")}}
`,
  "inner/main.circuit.hcl": variables + inner,
  ...Object.fromEntries(
    selected.flatMap(({ name }) => [
      [`${name}/main.circuit.hcl`, outer],
      [`${name}/variables.tf`, variables],
    ]),
  ),
});

async function compile(workspace: Workspace, form: "general" | "private"): Promise<void> {
  const root = await loadConfiguration(workspace.directory, { kinds });
  expect(root.diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  if (form === "general")
    for (const one of collectConfigurations(root)) await writeOutputs(one.directory, emitHcl(one));
  else
    for (const one of emitTree(root, emitHcl))
      await writeOutputs(join(root.directory, one.directory), one.outputs);
  expect(await workspace.run(["get"])).toMatchObject({ status: 0 });
}

describe.each(withTitles(findEngines()))("%s", { timeout: 600_000 }, (_, engine) => {
  test("plans no change for an existing state, and the same changes after an edit", async () => {
    const workspace = open(engine, listFiles(calls));
    renameSync(join(workspace.directory, "m13"), join(workspace.directory, "linked"));
    symlinkSync("linked", join(workspace.directory, "m13"));
    const planEdit = async () => {
      const { plan, stderr } = await workspace.plan("-var=text=two");
      expect(stderr).toBe("");
      return plan!.resource_changes!.map(({ address, change }) => ({ address, ...change }));
    };
    await compile(workspace, "general");
    expect(await workspace.apply()).toMatchObject({ status: 0, stderr: "" });
    const expected = await planEdit();
    await compile(workspace, "private");
    expect(await workspace.run(["plan", "-detailed-exitcode"])).toMatchObject({ status: 0 });
    expect(await planEdit()).toEqual(expected);
  });

  test("plans the production example in the same way if its host settings cannot be inferred", async () => {
    const read = (name: string) =>
      readFileSync(join(import.meta.dirname, "../../examples/production", name), "utf8");
    const source = read("main.circuit.hcl").replace(/"192\.0\.2\.(\d+)"/g, '"127.0.0.$1"');
    const plan = async (text: string) => {
      const workspace = openOffline(engine, { "main.circuit.hcl": text, "alerts.yml": read("alerts.yml") });
      await compile(workspace, "private");
      const { plan, stderr } = await workspace.plan(
        '-var=passwords={ backup = "backup-password", storage = "storage-password", shop_a = "role-password" }',
      );
      expect(stderr).toBe("");
      // Only hosts that may have secrets need the name of an entry in the provider's `circuit_logins`.
      const changes = plan!.resource_changes!.map(({ address, change }) => ({ address, ...change }));
      return JSON.parse(
        JSON.stringify(changes, (key, value) =>
          key === "ssh" && value?.login ? { ...value, login: null } : value,
        ),
      );
    };
    const hidden = source.replace(/^( +hosts += )(.*local\.hosts.*)$/gm, "$1jsondecode(jsonencode($2))");
    expect(hidden.match(/jsondecode/g)).toHaveLength(5);
    const expected = await plan(hidden);
    expect(expected.length).toBeGreaterThan(100);
    expect(await plan(source)).toEqual(expected);
  });

  test("updates the compiled files that a module already has", async () => {
    const workspace = open(engine, listFiles(calls.slice(0, 1)));
    await compile(workspace, "general");
    workspace.write("m0/main.circuit.hcl", `# Edited.\n${outer}`);
    await compile(workspace, "private");
    const own = readFileSync(join(workspace.directory, "m0/main.circuit.tf"), "utf8");
    expect(own).toMatch(/# Edited\..*variable "hosts"/s);
  });

  test.skipIf(engine.name !== "tofu")(
    "compiles a module with a computed module source in place",
    async () => {
      const workspace = open(engine, {
        ...listFiles(calls.slice(0, 1)),
        "m0/library.tf": 'locals { library = "./library" }\nmodule "library" { source = local.library }\n',
        "m0/library/main.tf": "",
      });
      const root = await loadConfiguration(workspace.directory, { kinds });
      for (const one of emitTree(root, emitHcl))
        await writeOutputs(join(root.directory, one.directory), one.outputs);
      expect(await workspace.run(["get"])).toMatchObject({ status: 0 });
    },
  );

  test("omits the unused interface, and stops the plan if the module gains a file", async () => {
    const workspace = open(engine, listFiles(calls.slice(0, 1)));
    await compile(workspace, "private");
    expect(readdirSync(join(workspace.directory, "m0"))).toEqual(["main.circuit.hcl", "variables.tf"]);
    const copy = readFileSync(join(workspace.directory, "conn3x_circuits/local/m0/main.circuit.tf"), "utf8");
    expect(copy).toContain("# A comment outside the circuit.");
    expect(copy).not.toMatch(/conn3x_when|conn3x_notify|var\.hosts|^output/m);
    expect(await workspace.run(["validate"])).toMatchObject({ status: 0 });
    workspace.write("m0/extra.tf", "");
    expect((await workspace.run(["validate", "-no-color"])).stderr).toMatch(/m0\/extra\.tf\s+is\s+new/);
  });
});
