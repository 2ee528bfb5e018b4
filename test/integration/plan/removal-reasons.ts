/**
 * @module Checks the reason that a plan gives for each way of removing an object, with any engine.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { bundleProgram } from "../../support/program.ts";
import { step } from "./step-text.ts";

// biome-ignore-start lint/suspicious/noTemplateCurlyInString: HCL templates
const file = (name: string, more = "", suffix = "") =>
  step(name, "file", [`path = "ROOT/\${host.name}-${name}${suffix}"`, 'content = "x"'], more);
const keyed = (name: string, keys: string) => file(name, `for_each = toset(${keys})`, "-${each.key}");
const call = (name: string, keys: string) =>
  `module "${name}" {\nsource = "./m"\nfor_each = toset(${keys})\nname = "${name}-\${each.key}"\n}\n`;
const module = `variable "name" {}\ncircuit "m" {\n${file("page", "", "-${var.name}")}}\n`;
// biome-ignore-end lint/suspicious/noTemplateCurlyInString: HCL templates

const circuit = (name: string, hosts: string, members: readonly string[]) =>
  `circuit "${name}" {\nhosts = { ${hosts} }\nconcurrent = true\nssh {\ntransport = "local"\n}\n${members.join("")}}\n`;

const [one, two] = ['a = "a"', 'a = "a", b = "b"'];
const before = [
  circuit("only", one, [keyed("emptied", '["x"]')]),
  circuit("web", two, [
    keyed("fewer", '["x", "y"]'),
    file("conditional", "when = true"),
    file("deleted"),
    call("site", '["x", "y"]'),
    call("shop", '["x"]'),
  ]),
  circuit("shrinks", two, [file("plain"), keyed("each", '["x"]')]),
];
const after = [
  circuit("only", one, [keyed("emptied", "[]")]),
  circuit("web", two, [
    keyed("fewer", '["x"]'),
    file("conditional", "when = false"),
    call("site", '["x"]'),
    call("shop", "[]"),
  ]),
  circuit("shrinks", one, [file("plain"), keyed("each", '["x"]')]),
];

/** Call in a test. @param options command-line options that select the engine */
export async function checkRemovalReasons(...options: readonly string[]): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), "conn3x-removal-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const program = await bundleProgram();
  mkdirSync(join(root, "m"));
  writeFileSync(join(root, "m/m.circuit.hcl"), module.replaceAll("ROOT", root));
  async function run(circuits: readonly string[], ...args: readonly string[]): Promise<string> {
    writeFileSync(join(root, "main.circuit.hcl"), circuits.join("").replaceAll("ROOT", root));
    const { status, stdout, stderr } = await program.run([...args, ...options], {
      cwd: root,
      env: { TF_CLI_CONFIG_FILE: "/dev/null" },
    });
    expect(status, stdout + stderr).toBe(0);
    return stdout;
  }
  await run(before, "apply", "-auto-approve");
  const rows = (await run(after, "plan")).matchAll(/^ {2}- (.*?) +file .* will be removed because (.*)$/gm);
  expect(Object.fromEntries([...rows].map(([, name, reason]) => [name, reason]))).toEqual({
    'emptied["x"]': "it is no longer in for_each",
    'fewer["y"]': "it is no longer in for_each",
    conditional: 'its "when" condition is false',
    deleted: "it is no longer in the configuration",
    'site["y"] / page': "it is no longer in for_each",
    'shop["x"] / page': "it is no longer in for_each",
    plain: "its host is no longer in the circuit",
    'each["x"]': "its host is no longer in the circuit",
  });
}
