/** Checks that the order of deletions survives a switch of engines, and that it needs the indirect `dependencies`. */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { reusedProgram as program } from "../support/program.ts";
import { applyWith } from "./apply-with.ts";
import { findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const open = providerWorkspaces();

/** Returns a step that logs its deletion. The deletion fails while the file `NAME.busy` exists. */
const step = (name: string, more = ""): string => `step "${name}" {
  ${more}
  custom {
    name   = "${name}"
    read   = "test -e \${path.cwd}/${name}"
    create = "touch \${path.cwd}/${name}"
    delete = "cd \${path.cwd} && test ! -e ${name}.busy && rm ${name} && echo ${name} >>log"
  }
}\n`;
const middle = [step("kept"), step("skipped", "when = false"), step("empty", "for_each = toset([])")];
const circuit = (steps: readonly string[]): string =>
  `circuit "c" {\nhosts = { h = "h" }\nssh {\ntransport = "local"\n}\n${steps.join("")}}\n`;
const before = circuit([
  step("a"),
  middle[0]!,
  step("b"),
  middle[1]!,
  step("c"),
  middle[2]!,
  step("d"),
  step("e"),
]);
const after = circuit(middle);

describe.each(withTitles(findEngines().slice(0, 1)))("%s", { timeout: 300_000 }, (_, engine) => {
  async function setUp(creator: "embedded" | "plain") {
    const workspace = open(engine, { log: "", "e.busy": "" });
    const path = (name: string) => join(workspace.directory, name);
    await applyWith(program, engine, workspace, creator)(before);
    const remover = applyWith(program, engine, workspace, creator === "plain" ? "embedded" : "plain");
    const remove = async (status: number) => {
      await remover(after, status);
      return readFileSync(path("log"), "utf8").split("\n").slice(0, -1);
    };
    return { workspace, path, remove };
  }

  test.each(["embedded", "plain"] as const)(
    "deletes in reverse order what the %s engine has created, across kept, skipped and empty steps",
    async (creator) => {
      const { path, remove } = await setUp(creator);
      expect(await remove(1)).toEqual([]);
      rmSync(path("e.busy"));
      expect(await remove(0)).toEqual(["e", "d", "c", "b", "a"]);
    },
  );

  test("loses the order if each instance lists only the previous step that has an instance", async () => {
    const { workspace, path, remove } = await setUp("embedded");
    const state = JSON.parse(readFileSync(path("terraform.tfstate"), "utf8"));
    const order = ["a", "kept", "b", "skipped", "c", "d", "e"].map((name) => `conn3x_custom.c__${name}`);
    for (const { type, name, instances } of state.resources)
      instances[0].dependencies = order.slice(0, order.indexOf(`${type}.${name}`)).slice(-1);
    workspace.write("terraform.tfstate", JSON.stringify(state));
    expect(await remove(1)).toContain("a");
  });
});
