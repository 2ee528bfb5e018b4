/** @module Provides three hosts that are directories on this machine, for tests that compare the ways to apply. */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { reusedProgram as program } from "../../support/program.ts";
import { applyWith, type Runner } from "../apply-with.ts";
import type { Engine } from "../engine.ts";
import type { Workspace } from "../workspace.ts";

const names = ["h1", "h2", "h3"];

/** The `hosts` argument and the `ssh` block of a circuit. */
export const login = `hosts = { h1 = "h1", h2 = "h2", h3 = "h3" }\nssh { transport = "local" }`;

/** Returns a command that adds its name to the log of its host, and fails while the file `HOST.fails.NAME` exists. */
export const logged = (name: string) =>
  `command { run = "test ! -e \${path.cwd}/\${host.name}.fails.${name} && echo ${name} >>\${path.cwd}/\${host.name}.log" }`;

/** Returns a step that writes a file for its host. */
export const file = (name: string, content: string, more = "") => `step "${name}" {
  file {
    path    = "\${path.cwd}/\${host.name}.${name}"
    content = "${content}"
  }
  ${more}
}`;

export function openFleet(engine: Engine, workspace: Workspace, runner: Runner) {
  const path = (name: string) => join(workspace.directory, name);
  const read = (name: string) => (existsSync(path(name)) ? readFileSync(path(name), "utf8") : "");
  const apply = applyWith(program, engine, workspace, runner);
  return {
    workspace,
    /** Like `applyWith`, but the output has no line breaks. */
    apply: async (...args: Parameters<typeof apply>) => (await apply(...args)).replace(/[\s│]+/g, " "),
    /** Returns the content of a file on each host. */
    readAll: (name: string) => names.map((host) => read(`${host}.${name}`)),
    /** Returns the commands that each host has run since the last call. */
    takeLogs() {
      const logs = names.map((host) => read(`${host}.log`).trim().replaceAll("\n", " "));
      for (const host of names) rmSync(path(`${host}.log`), { force: true });
      return logs;
    },
    remove: (name: string) => rmSync(path(name)),
  };
}
