/**
 * Checks that external engines and the embedded engine select the same instances by circuit, step, host and address. It
 * covers circuits in a module, in one instance of a `for_each` module and in a nested module.
 */
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { Outcome } from "../support/program.ts";
import { reusedProgram as program } from "../support/program.ts";
import { findEngines, withTitles } from "./engine.ts";

vi.setConfig({ testTimeout: 240_000, hookTimeout: 60_000 });

let directory: string;
const write = (name: string, text: string): void => {
  mkdirSync(join(directory, name, ".."), { recursive: true });
  writeFileSync(join(directory, name), text);
};
const file = (name: string): string => join(directory, "made", name);

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-engine-selection-"));
});
afterAll(() => {
  if (directory !== undefined) rmSync(directory, { recursive: true, force: true });
});

const circuit = (name: string, path: string, hosts = "h1") => `circuit "${name}" {
  hosts      = { ${hosts} = "${hosts}" }
  concurrent = true
  ssh {
    transport = "local"
  }
  step "note" {
    file {
      path    = "${path}"
      content = "as configured"
    }
  }
}
`;
const variable = 'variable "name" {\n  type = string\n}\n';

/** The names of the files that the circuits create. Each name identifies the circuit's location. */
const fileNames = ["root", "one", "one-other", "east", "west", "inner"];

const choices: readonly (readonly string[])[] = [
  ['-circuit=module.each["east"].site'],
  ["-circuit=module.outer.module.inner.deep"],
  ["-step=note"],
  ["-limit=h2"],
  ["-circuit=site", "-limit=h2"],
  ['-target=module.each["west"]'],
  ['-target=module.outer.module.inner.conn3x_file.deep__note["h2"]'],
  ["-target=module.one", "-circuit=other"],
  ["-circuit=nosuch"],
  ["-circuit=site", "-refresh-only"],
];

/** Normalizes output for comparison. Lines are sorted because instances may appear in plan order or state order. */
const inAnyOrder = ({ stdout, ...rest }: Outcome) => ({
  ...rest,
  lines: stdout
    .replace(/"[0-9a-f]{16}"/g, "REVISION")
    .split("\n")
    .sort(),
});

/** Caches the embedded engine's result for each selection, since all external engines are compared with it. */
const embedded = new Map<readonly string[], ReturnType<typeof inAnyOrder>>();

describe.each(withTitles(findEngines()))("%s", (_, { program: engine }) => {
  const run = (where: string, ...args: readonly string[]) =>
    program.run(args, { cwd: where, env: { TF_CLI_CONFIG_FILE: "/dev/null" } });

  test("selects the same instances as the embedded engine", async () => {
    write("main.circuit.hcl", circuit("top", file("root")));
    write(
      "modules.tf",
      `module "one" {
  source = "./one"
}
module "each" {
  source   = "./each"
  for_each = toset(["east", "west"])
  name     = each.key
}
module "outer" {
  source = "./outer"
}
`,
    );
    write("one/site.circuit.hcl", circuit("site", file("one")) + circuit("other", file("one-other"), "h2"));
    write("each/site.circuit.hcl", variable + circuit("site", file("${var.name}")));
    write("outer/main.tf", 'module "inner" {\n  source = "../inner"\n}\n');
    write("inner/deep.circuit.hcl", circuit("deep", file("inner"), "h2"));
    mkdirSync(join(directory, "made"), { recursive: true });
    const applied = await run(directory, "apply", "-auto-approve", `-engine=${engine}`);
    expect(applied.status, applied.stdout + applied.stderr).toBe(0);
    for (const name of fileNames) writeFileSync(file(name), "by hand");

    const differing: string[] = [];
    const compare = async (choice: readonly string[]): Promise<void> => {
      const copy = mkdtempSync(join(tmpdir(), "conn3x-engine-selection-"));
      try {
        cpSync(directory, copy, { recursive: true });
        const command = ["plan", "-detailed-exitcode", ...choice];
        const expected = embedded.get(choice) ?? inAnyOrder(await run(copy, ...command));
        embedded.set(choice, expected);
        const found = inAnyOrder(await run(copy, ...command, `-engine=${engine}`));
        expect({ choice, ...found }).toEqual({ choice, ...expected });
        if (expected.status === 2) differing.push(choice.join(" "));
      } finally {
        rmSync(copy, { recursive: true, force: true });
      }
    };
    const rest = [...choices];
    const worker = async (): Promise<void> => {
      for (let next = rest.shift(); next !== undefined; next = rest.shift()) await compare(next);
    };
    await Promise.all([worker(), worker(), worker()]);
    // Every selection finds drift, unless a name or a combination of names matches no instance.
    const nothing = choices.map((choice) => choice.join(" ")).filter((choice) => !differing.includes(choice));
    expect(nothing).toEqual(["-circuit=site -limit=h2", "-circuit=nosuch"]);
    const drift = await run(directory, "drift", "-circuit=site", `-engine=${engine}`);
    expect(drift.status, drift.stdout + drift.stderr).toBe(2);
    expect(fileNames.filter((name) => drift.stdout.includes(`${file(name)} `))).toEqual([
      "one",
      "east",
      "west",
    ]);
  });
});
