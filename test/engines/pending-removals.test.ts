/** Checks that a pending handler waits for the removal of its steps under OpenTofu and Terraform (rule C23). */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { reusedProgram as program } from "../support/program.ts";
import { applyWith, type Runner } from "./apply-with.ts";
import { findEngines } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const open = providerWorkspaces();

const cases = findEngines().flatMap((engine) =>
  (
    [
      ["plain", "plain"],
      ["embedded", "driven"],
    ] as [Runner, Runner][]
  ).map(([first, second]) => ({ engine, name: engine.name, first, second })),
);

test.each(cases)(
  "$name: $first apply, then $second removal",
  { timeout: 300_000 },
  async ({ engine, first, second }) => {
    const workspace = open(engine, {});
    const { directory } = workspace;
    const file = (name: string, more = "") =>
      `step "${name}" {\n${more}\nfile {\npath = "${directory}/conf/${name}${more && "${each.key}"}"\ncontent = "x"\n}\nnotify = [handler.load]\n}\n`;
    const circuit = (names: string, keys: string) => `circuit "c" {
hosts = { h = "h" }
ssh {\ntransport = "local"\n}
${file("base")}${[...names].map((name) => file(name)).join("")}${file("key", `for_each = toset(path.module == "" ? [] : ${JSON.stringify([...keys])})`)}
handler "load" {\ncommand {\nrun = "cd ${directory} && test ! -e broken && ls conf >loaded"\n}\n}
}\n`;
    const [applyFirst, applySecond] = [first, second].map((runner) =>
      applyWith(program, engine, workspace, runner),
    );
    for (const [names, keys] of [
      ["abcdef", ""],
      ["", "abcdefghijkl"],
    ] as const) {
      writeFileSync(join(directory, "broken"), "");
      await applyFirst!(circuit(names, keys), 1);
      rmSync(join(directory, "broken"));
      const output = await applySecond!(circuit("", ""));
      expect(readFileSync(join(directory, "loaded"), "utf8")).toBe("base\n");
      expect(output.includes("terraform_data")).toBe(second === "plain");
    }
    if (first === "plain") return;
    await applyWith(program, engine, workspace, "embedded")(circuit("ab", "cd"));
    expect(await applyWith(program, engine, workspace, "plain")(circuit("ab", "cd"))).toContain(
      "No changes.",
    );
  },
);
