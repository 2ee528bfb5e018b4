/** Checks which commands of an external engine one plan starts, because each of them loads the engine again. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { builtProgram } from "../support/program.ts";
import { type Engine, findEngines, withTitles } from "./engine.ts";

const caller = (source: string): string =>
  `circuit "web" {\nhosts = { here = "localhost" }\nssh { transport = "local" }\nmodule "inner" { source = "${source}" }\n}\n`;
const module = `circuit "inner" {\nstep "note" {\nfile {\npath = "\${abspath(path.root)}/note.txt"\ncontent = "note"\n}\n}\n}\n`;

function openSite(engine: Engine) {
  const cwd = mkdtempSync(join(tmpdir(), "conn3x-invocations-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text, { mode: 0o700 });
  };
  write("main.circuit.hcl", caller("./inner"));
  write("inner/main.circuit.hcl", module);
  write("engine", `#!/bin/sh\n"${engine.program}" "$@" && echo "$1" >>commands\n`);
  /** Runs Conn3x, and returns the engine's commands that succeeded in the order in which they finished. */
  async function listCommands(...args: readonly string[]): Promise<readonly string[]> {
    write("commands", "");
    expect(await builtProgram.run([...args, "-engine=./engine"], { cwd })).toMatchObject({ status: 0 });
    return readFileSync(join(cwd, "commands"), "utf8").trim().split("\n");
  }
  return { cwd, write, listCommands };
}

describe.each(withTitles(findEngines()))("%s", (_, engine) => {
  test("runs init for local modules only if a directory is missing or a source has changed", async () => {
    const { cwd, write, listCommands } = openSite(engine);
    expect(await listCommands("plan")).toEqual(["version", "init", "plan", "show"]);
    expect(await listCommands("plan")).toEqual(["version", "plan", "show"]);
    const manifest = ".terraform/modules/modules.json";
    write(manifest, readFileSync(join(cwd, manifest), "utf8").replace(/"Dir":"[^"]*inner"/, '"Dir":"gone"'));
    expect(await listCommands("plan")).toEqual(["version", "init", "plan", "show"]);
    write("other/main.circuit.hcl", module);
    write("main.circuit.hcl", caller("./other"));
    expect(await listCommands("plan")).toEqual(["version", "init", "plan", "show"]);
  });

  test("pulls the state of a backend after init in a new working directory", async () => {
    const { cwd, write, listCommands } = openSite(engine);
    write("backend.tf", 'terraform {\nbackend "local" {\npath = "elsewhere.tfstate"\n}\n}\n');
    expect(await builtProgram.run(["apply", "-auto-approve"], { cwd })).toMatchObject({ status: 0 });
    const commands = await listCommands("plan", "-detailed-exitcode");
    expect(commands).toEqual(["version", "init", "state", "plan", "show"]);
  });
});
