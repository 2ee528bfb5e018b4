/** Tests the order and the handlers of steps whose `when` becomes false (rule L5). The host is local. */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { reusedProgram as program } from "../support/program.ts";
import { applyWith, type Runner } from "./apply-with.ts";
import { findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const open = providerWorkspaces();

const file = (name: string, meta = "", content = "x") => `step "${name}" {
    ${meta}
    file {
      path    = "\${path.cwd}/made-${name}"
      content = "${content}"
    }
  }`;

/** Each handler logs its name and the files that exist, and fails while the file `fail-NAME` exists. */
const handler = (name: string) => `handler "${name}" {
    command { run = "cd \${path.cwd} && test ! -e fail-${name} && echo ${name} $(ls | grep made-) >>log" }
  }`;

const circuit = (...members: readonly string[]) =>
  `circuit "web" {\nhosts = { a = "a" }\nssh = { transport = "local" }\n${members.join("\n")}\n}`;

/** The gate runs between the removals and the handlers. The content of the last file is unknown until it has run. */
const mixed = (isEnabled: boolean) =>
  circuit(
    `step "gate" {
      command {
        run      = "test ! -e \${path.cwd}/fail-gate"
        triggers = { enabled = ${isEnabled} }
      }
    }`,
    `module "inner" {\nsource = "./inner"\nwhen = ${isEnabled}\nnotify = [handler.outer]\n}`,
    isEnabled ? file("third") : "",
    file("fourth", `when = ${isEnabled}\nnotify = [handler.own]`, "${step.gate.revision}"),
    handler("outer"),
    handler("own"),
  );

describe.each(withTitles(findEngines()))("%s", { timeout: 600_000 }, (_, engine) => {
  function start(runner: Runner) {
    const inner = `circuit "inner" {\n${file("first")}\n${file("second", "notify = [handler.inner]")}\n${handler("inner")}\n}`;
    const workspace = open(engine, { "inner/main.circuit.hcl": inner, log: "" });
    const locate = (name: string) => join(workspace.directory, name);
    function takeLog(): readonly string[] {
      const lines = readFileSync(locate("log"), "utf8").split("\n").slice(0, -1);
      workspace.write("log", "");
      return lines;
    }
    return { workspace, locate, takeLog, apply: applyWith(program, engine, workspace, runner) };
  }

  test.for(["embedded", "driven"] as const)(
    "%s: removes disabled and deleted steps in reverse order, and keeps their handlers across a failure",
    async (runner) => {
      const { workspace, locate, takeLog, apply } = start(runner);
      await apply(mixed(true));
      takeLog();
      workspace.write("fail-gate", "");
      const output = await apply(mixed(false), 1);
      const removals = output.matchAll(/(first|second|third|fourth)\W.*: (?:Deleted|Destruction complete)/g);
      expect([...removals].map(([, name]) => name)).toEqual(["fourth", "third", "second", "first"]);
      expect(takeLog()).toEqual([]);
      rmSync(locate("fail-gate"));
      await apply(mixed(false));
      expect(takeLog().toSorted()).toEqual(["outer", "own"]);
      expect(await apply(mixed(false))).toMatch(/nothing to do|No changes/);
    },
  );

  test.for(["embedded", "plain"] as const)(
    "%s: runs a pending handler after its only step has been disabled, also with a lifecycle block",
    async (runner) => {
      const { workspace, locate, takeLog, apply } = start(runner);
      const steps = (isEnabled: boolean) =>
        circuit(
          file("early", `when = ${isEnabled}\nlifecycle { create_before_destroy = true }`),
          file("guarded", `when = ${isEnabled}\nlifecycle { prevent_destroy = true }`),
          file("plain", `when = ${isEnabled}\nnotify = [handler.own]`),
          handler("own"),
        );
      workspace.write("fail-own", "");
      await apply(steps(true), 1);
      expect(existsSync(locate("made-plain"))).toBe(true);
      rmSync(locate("fail-own"));
      await apply(steps(false));
      expect(takeLog()).toEqual(["own"]);
    },
  );
});
