/** Tests `on_remove` in a module that is called more than once, under every engine. The host is local. */
import { readdirSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { reusedProgram as program } from "../support/program.ts";
import { applyWith } from "./apply-with.ts";
import { findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const open = providerWorkspaces();

const modules = {
  "keeper/main.circuit.hcl": `variable "names" { type = set(string) }
circuit "keeper" {
  on_remove = "keep"
  step "first" {
    assert { condition = true }
  }
  step "files" {
    for_each = var.names
    file {
      path    = "\${path.cwd}/kept-\${each.key}"
      content = "data"
    }
  }
}`,
};

type Calls = Readonly<Record<string, readonly string[]>>;

const forms: Readonly<Record<string, (calls: Calls) => string>> = {
  "separate module blocks": (calls) =>
    Object.entries(calls)
      .map(([call, names]) => `module "${call}" {\nsource = "./keeper"\nnames = ${JSON.stringify(names)}\n}`)
      .join("\n"),
  "a module with for_each": (calls) =>
    `module "all" {\nsource = "./keeper"\nfor_each = ${JSON.stringify(calls)}\nnames = each.value\n}`,
};

describe.each(withTitles(findEngines()))("%s", { timeout: 600_000 }, (_, engine) => {
  describe.each(["embedded", "plain"] as const)("%s", (runner) => {
    test.each(Object.entries(forms))(
      "keeps the objects of a removed call, and deletes those of a removed key, with %s",
      async (_form, format) => {
        const workspace = open(engine, modules);
        const apply = applyWith(program, engine, workspace, runner);
        const circuit = (calls: Calls) =>
          `circuit "web" {\nhosts = { a = "a" }\nssh = { transport = "local" }\n${format(calls)}\n}`;
        await apply(circuit({ one: ["a", "b"], two: ["c"] }));
        await apply(circuit({ one: ["a"] }));
        expect(readdirSync(workspace.directory).filter((name) => name.startsWith("kept-"))).toEqual([
          "kept-a",
          "kept-c",
        ]);
      },
    );
  });

  test("deletes the object of a removed key while a moved block renames the call, the host or the circuit", async () => {
    const workspace = open(engine, modules);
    const apply = applyWith(program, engine, workspace, "plain");
    const listKept = () => readdirSync(workspace.directory).filter((name) => name.startsWith("kept-"));
    const names = { circuit: "web", host: "a", module: "one" };
    const keys = ["a", "b", "c", "d"];
    const render = (moved = "") => `circuit "${names.circuit}" {
  hosts = { ${names.host} = "a" }
  ssh   = { transport = "local" }
  module "${names.module}" {
    source = "./keeper"
    names  = ${JSON.stringify(keys)}
  }
  ${moved}
}`;
    await apply(render());
    for (const type of ["module", "host", "circuit"] as const) {
      const from = names[type];
      names[type] = "renamed";
      keys.pop();
      const text = render(`moved {\nfrom = ${type}.${from}\nto = ${type}.renamed\n}`);
      // A plain engine cannot move the computed keys of a host, and advises -engine.
      if (type === "host") expect(await apply(text, 1)).toContain("Cannot move all instances");
      await (type === "host" ? applyWith(program, engine, workspace, "driven") : apply)(text);
      expect(listKept(), type).toEqual(keys.map((key) => `kept-${key}`));
    }
  });
});
