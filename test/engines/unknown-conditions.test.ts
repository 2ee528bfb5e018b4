/** Tests steps whose `when` condition is only known during the apply. The host is local. */
import { readdirSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { reusedProgram as program } from "../support/program.ts";
import { applyWith } from "./apply-with.ts";
import { findEngines, withTitles } from "./engine.ts";
import { providerWorkspaces } from "./provider-workspaces.ts";

const open = providerWorkspaces();

const kinds = { file: 'content = "x"', directory: "", link: 'target = "elsewhere"' };

/** The probe's output decides whether the steps apply. It runs again whenever `answer` or `name` changes. */
const circuit = (answer: boolean, name: string) => `circuit "web" {
  hosts = { a = "a" }
  ssh   = { transport = "local" }
  step "probe" {
    command {
      run      = "printf ${answer}"
      triggers = { name = "${name}" }
    }
  }
  ${Object.entries(kinds)
    .map(
      ([kind, settings]) => `step "${kind}" {
    when = step.probe.stdout == "true"
    ${kind} {
      path = "\${path.cwd}/made-${name}-${kind}"
      ${settings}
    }
  }`,
    )
    .join("\n")}
}`;

/** Covers a new, a skipped and an applied instance, each with both answers, and with the same and another path. */
const applies: readonly (readonly [answer: boolean, name: string])[] = [
  [false, "a"],
  [false, "b"],
  [true, "c"],
  [false, "c"],
  [true, "c"],
  [true, "d"],
  [false, "e"],
];

describe.each(withTitles(findEngines()))("%s", { timeout: 600_000 }, (_, engine) => {
  for (const runner of ["embedded", "driven"] as const)
    test(`${runner} applies or skips a step according to the output of an earlier one`, async () => {
      const workspace = open(engine, {});
      const apply = applyWith(program, engine, workspace, runner);
      for (const [answer, name] of applies) {
        await apply(circuit(answer, name));
        const expected = answer ? Object.keys(kinds).map((kind) => `made-${name}-${kind}`) : [];
        const found = readdirSync(workspace.directory).filter((one) => one.startsWith("made-"));
        expect(found, `${answer} ${name}`).toEqual(expected.sort());
      }
    });
});
