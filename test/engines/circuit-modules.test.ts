/** Tests the CLI output for circuit modules with `-engine`. A local directory acts as the host. */
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { step } from "../integration/plan/step-text.ts";
import { bundleProgram, type Program } from "../support/program.ts";
import { findEngines, withTitles } from "./engine.ts";

let program: Program;
let root: string;
beforeAll(async () => {
  program = await bundleProgram();
}, 120_000);
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "conn3x-circuit-modules-"));
  // A plan hides the content of files below a private directory.
  chmodSync(root, 0o755);
});
afterEach(() => rmSync(root, { recursive: true }));

function write(name: string, text: string): void {
  const path = join(root, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text.replaceAll("ROOT", root));
  chmodSync(path, 0o644);
}

const file = (name: string, more = "") =>
  step(name, "file", [`path = "ROOT/host/${name}"`, 'content = "new\\n"', 'mode = "0644"'], more);
const role = (...steps: readonly string[]) => write("m/m.circuit.hcl", `circuit "m" {\n${steps.join("")}}\n`);
const call = (more = "", source = "./m") => `module "m" {\nsource = "${source}"\n${more}\n}\n`;
const main = (members: string, outside = "") =>
  write(
    "main.circuit.hcl",
    `circuit "web" {\nhosts = { a = "a" }\nssh {\ntransport = "local"\n}\n${members}}\n${outside}`,
  );

describe.each(withTitles(findEngines()))("%s", { timeout: 600_000 }, (_, { program: engine }) => {
  async function exits(expected: number, command: string, ...args: readonly string[]): Promise<string> {
    const { status, stdout, stderr } = await program.run([command, `-engine=${engine}`, ...args], {
      cwd: root,
      env: { TF_CLI_CONFIG_FILE: "/dev/null" },
    });
    expect(status, stdout + stderr).toBe(expected);
    return stdout + stderr;
  }

  test("imports with a command and a block, shows overwritten content, and respects ignore_changes", async () => {
    for (const name of ["one", "two", "copy", "site/index", "site/stray"])
      write(`host/${name}`, `old ${name}\n`);
    write("m/site/index", "new\n");
    role(
      file("one"),
      file("two", "lifecycle {\nignore_changes = [mode]\n}"),
      step("copy", "file", ['path = "ROOT/host/copy"', 'source = "site/index"']),
      step("site", "tree", ['path = "ROOT/host/site"', 'source = "site"', "purge = true"]),
    );
    const address = (name: string) => `module.web__m.conn3x_file.m__${name}["a"]`;
    main(call(), `import {\nto = ${address("two")}\nid = "web/a:ROOT/host/two"\n}\n`);
    await exits(0, "import", address("one"), `web/a:${root}/host/one`);
    const shown = await exits(0, "apply", "-auto-approve");
    expect(shown).toMatch(/~ m \/ one .*from the imported object\n +- old one\n/);
    expect(shown).toMatch(/\* m \/ two .*imported from .*\n +- old two\n/);
    expect(shown).toMatch(/\* m \/ copy .*\n +- old copy\n +\+ new\n/);
    expect(shown).toMatch(/~ m \/ site .*\n +- stray\n/);
    expect(shown).toContain("Warning: Unmanaged files will be removed");
    chmodSync(join(root, "host/two"), 0o600);
    await exits(0, "plan", "-detailed-exitcode");
  });

  test("lists the steps of a fetched module in source order", async () => {
    role(file("z"), file("b"));
    expect(await program.run(["compile"], { cwd: join(root, "m") })).toMatchObject({ status: 0 });
    main(file("start") + call("", "ROOT/m") + file("end"));
    const rows = (await exits(0, "plan")).match(/(?<=^ {2}\+ ).*?(?= +file )/gm);
    expect(rows).toEqual(["start", "m / z", "m / b", "end"]);
  });

  test.each([
    ["host.facts.os.family == host.vars.nosuch", "nosuch"],
    ["tonumber(host.facts.os.family) > 1", 'Failed to evaluate "when" of a module'],
  ])("reports a single error at the source location of when = %s", async (condition, words) => {
    role(file("one"), file("two"));
    main(call(`when = ${condition}`));
    const shown = await exits(1, "plan");
    expect(shown).toContain("main.circuit.hcl line 8");
    expect(shown).toContain(words);
    expect(shown.match(/^Error/gm)).toHaveLength(1);
  });
});
