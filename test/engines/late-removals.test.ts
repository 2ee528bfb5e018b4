/** Checks that a handler follows a removal that `create_before_destroy` postpones (rule C28). It lists what it loads. */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { reusedProgram as program } from "../support/program.ts";
import { applyWith, type Runner } from "./apply-with.ts";
import { findEngines } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const open = providerWorkspaces();
const engines = findEngines();
const cases = [
  { engine: engines[0]!, name: "conn3x", runner: "embedded" as Runner },
  ...engines.flatMap((engine) =>
    (["saved", "driven"] as const).map((runner) => ({ engine, name: engine.name, runner })),
  ),
];

const file = (name: string, path: string, more = "notify = [handler.load]"): string =>
  `step "${name}" {\n${more}\nfile {\npath = "\${path.cwd}/conf/${path}"\ncontent = "x"\n}\n}\n`;
const code = file("code", "code", "lifecycle {\ncreate_before_destroy = true\n}");
const handler = (name: string, run: string): string =>
  `handler "${name}" {\ncommand {\nrun = "cd \${path.cwd} && ${run}"\n}\n}\n`;
/** The file `broken` names a listing that the service refuses. */
const load = handler("load", "echo conf/* >next && ! cmp -s next broken && mv next loaded && echo >>runs");
const circuit = (steps: string, rest = ""): string =>
  `circuit "c" {\nhosts = { h = "h" }\nssh {\ntransport = "local"\n}\n${steps}${code}${load}${rest}}\n`;

describe.each(cases)("$name, $runner", { timeout: 300_000 }, ({ engine, runner }) => {
  function setUp() {
    const workspace = open(engine, {});
    const read = (name: string): string => readFileSync(join(workspace.directory, name), "utf8");
    const run = applyWith(program, engine, workspace, runner);
    /** Returns the files that the service has loaded, and the number of times that it has done so. */
    const apply = async (text: string, status = 0) => {
      workspace.write("runs", "");
      await run(text, status);
      return [read("loaded").trim().replaceAll("conf/", ""), read("runs").length];
    };
    return { workspace, apply, remove: (name: string) => rmSync(join(workspace.directory, name)) };
  }

  test("runs the handler again after a new path and after a removal", async () => {
    const { apply, remove } = setUp();
    expect(await apply(circuit(file("site", "a")))).toEqual(["a code", 1]);
    expect(await apply(circuit(file("site", "b")))).toEqual(["b code", 2]);
    // A repaired file also has a new revision, but no removal follows.
    remove("conf/b");
    expect(await apply(circuit(file("site", "b")))).toEqual(["b code", 1]);
    expect(await apply(circuit(file("site", "b")))).toEqual(["b code", 0]);
    expect((await apply(circuit("")))[0]).toBe("code");
    expect(await apply(circuit(""))).toEqual(["code", 0]);
  });

  test("repeats a second run that has failed", async () => {
    const { workspace, apply, remove } = setUp();
    await apply(circuit(file("site", "a")));
    workspace.write("broken", "conf/b conf/code\n");
    expect(await apply(circuit(file("site", "b")), 1)).toEqual(["a b code", 1]);
    remove("broken");
    expect((await apply(circuit(file("site", "b"))))[0]).toBe("b code");
    expect(await apply(circuit(file("site", "b")))).toEqual(["b code", 0]);
  });

  test.each([
    ["the handler", "conf/a conf/b conf/code\n"],
    ["a later handler", ""],
  ])("follows a removal that a failure of %s has left to the next apply", async (_, listing) => {
    const { workspace, apply, remove } = setUp();
    const render = (path: string) =>
      circuit(
        file("site", path, "notify = [handler.load, handler.later]"),
        handler("later", "test ! -e broken"),
      );
    await apply(render("a"));
    workspace.write("broken", listing);
    await apply(render("b"), 1);
    remove("broken");
    expect((await apply(render("b")))[0]).toBe("b code");
    expect(await apply(render("b"))).toEqual(["b code", 0]);
  });

  test("follows the removal of its last step in the next apply", async () => {
    const { workspace, apply, remove } = setUp();
    await apply(circuit(file("site", "a")));
    workspace.write("broken", "conf/code\n");
    await apply(circuit(""), 1);
    remove("broken");
    expect((await apply(circuit("")))[0]).toBe("code");
  });

  test("does not wait for a step that no longer notifies the handler", async () => {
    const { apply } = setUp();
    await apply(circuit(file("site", "a") + file("main", "m")));
    const edited = circuit(file("site", "a", "") + file("main", "n"));
    expect((await apply(edited))[0]).toBe("a code n");
    expect(await apply(edited)).toEqual(["a code n", 0]);
  });
});
