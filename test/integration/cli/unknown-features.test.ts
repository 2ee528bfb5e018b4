/** Tests the commands on language features that the embedded engine lacks. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";

let program: Program;
beforeAll(async () => {
  program = await bundleProgram();
}, 120_000);

const circuit = (lifecycle: string, address = '"a"') => `circuit "web" {
  hosts = { a = ${address} }
  step "open" {
    file {
      path    = "/etc/open"
      content = "x"
      mode    = "0666"
    }
    lifecycle {
      ${lifecycle}
    }
  }
}
`;

function setUp(files: Readonly<Record<string, string>>) {
  const cwd = mkdtempSync(join(tmpdir(), "conn3x-features-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  const run = async (...args: readonly string[]) => {
    const { status, stdout, stderr } = await program.run(args, { cwd });
    return { status, output: (stdout + stderr).replace(/[\s│]+/g, " ") };
  };
  return { cwd, run };
}

test("compiles and lints unknown arguments and blocks, but does not plan them", {
  timeout: 120_000,
}, async () => {
  const { cwd, run } = setUp({
    "main.circuit.hcl": `${circuit("action_trigger {\nevents = [after_create]\nactions = [action.x_y.z]\n}")}action "x_y" "z" {}\n`,
    "more.tf": 'output "a" {\nvalue = 1\nfuture = string\n}\n',
    "other.tf.json": '{ "language": {} }',
  });
  expect(await run("compile")).toEqual({ status: 0, output: expect.not.stringContaining("Warning") });
  const compiled = readFileSync(join(cwd, "main.circuit.tf"), "utf8");
  for (const text of ["[after_create]", "[action.x_y.z]", 'action "x_y" "z"'])
    expect(compiled).toContain(text);
  const linted = await run("lint", "-untrusted", "-analyzer=security");
  expect(linted.output).toContain("world-writable");
  expect(linted.output).toContain("An unknown argument or block was not analyzed");
  const { status, output } = await run("plan", "-untrusted");
  expect(status).toBe(1);
  for (const name of ["action_trigger", "action", "future", "language"])
    expect(output).toContain(`does not support "${name}"`);
});

test("compiles and lints expressions that only an external engine can evaluate", {
  timeout: 120_000,
}, async () => {
  const { run } = setUp({
    "main.circuit.hcl": circuit("prevent_destroy = local.protected", 'provider::dns::resolve("a")'),
    "more.tf": 'locals {\nprotected = true\napplying = tofu.applying\nhash = bcrypt("a")\n}\n',
  });
  expect(await run("compile")).toMatchObject({ status: 0 });
  const { output } = await run("lint");
  expect(output).toContain("world-writable");
  expect(output).toContain("An expression was not analyzed");
  expect(await run("plan")).toEqual({
    status: 1,
    output: expect.stringContaining('Unsupported reference in "prevent_destroy"'),
  });
});

test("refuses enabled in a step", { timeout: 120_000 }, async () => {
  const { run } = setUp({ "main.circuit.hcl": circuit("enabled = false") });
  expect(await run("compile")).toEqual({ status: 1, output: expect.stringContaining('Set "when"') });
});
