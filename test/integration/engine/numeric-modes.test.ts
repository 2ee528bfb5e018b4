/**
 * Engines convert a number to a decimal string before the provider sees it, so the octal number 0400 can arrive as "256".
 * Every mode setting must use the mode that was written or report an error.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { compileFiles } from "../../../src/compiler/testing/compile-files.ts";
import { createProvider } from "../../../src/core/create-provider.ts";
import { SourceFile } from "../../../src/diagnostics/source.ts";
import { validateConfiguration } from "../../../src/engine/inspect/validate.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { kinds } from "../../../src/resources/index.ts";
import { showValues } from "../../../src/values/schema/schema.ts";

const modeSettings = [...kinds].flatMap(([type, { schema }]) =>
  Object.entries(schema.attributes)
    .filter(([name]) => /(^|_)(mode|umask)$/.test(name) && !/selinux|apparmor/.test(type))
    .flatMap(([name, { check, optional, required }]) =>
      optional || required
        ? [{ name: `${type}.${name}`, problem: (mode: string) => check?.(mode, showValues) }]
        : [],
    ),
);

describe.each(modeSettings)("$name", ({ problem }) => {
  test("rejects the decimal value of every ordinary mode", () => {
    const ordinary = Array.from({ length: 0o1000 }, (_, bits) => bits);
    const special = [0o1777, 0o1770, 0o1755, 0o2755, 0o2775, 0o2750, 0o2640, 0o4755, 0o4750, 0o4111, 0o6755];
    expect([...ordinary, ...special].filter((bits) => problem(String(bits)) === undefined)).toEqual([]);
  });

  test("accepts unambiguous modes", () => {
    for (const mode of ["0400", "0440", "0644", "600", "644", "755", "u=rwX,g=rX,o="])
      expect(problem(mode)).toBeUndefined();
  });
});

test("accepts set-id and sticky modes, and suggests both readings of an ambiguous one", () => {
  const { problem } = modeSettings.find(({ name }) => name === "conn3x_directory.mode")!;
  for (const mode of ["1777", "2750", "4755", "4111", "02555", "000"]) expect(problem(mode)).toBeUndefined();
  expect(problem("256")).toMatch(/"0256".*"0400"/);
});

const directory = mkdtempSync(join(tmpdir(), "conn3x-modes-"));
afterAll(() => rmSync(directory, { recursive: true }));
const provider = createProvider({ sessions: createSessionPool() });

function validate(name: string, text: string): string {
  const configuration = compileFiles([new SourceFile(name, text)], { directory, kinds });
  const found = validateConfiguration({ configuration, provider, variables: [] });
  return [...configuration.diagnostics, ...found].map((one) => `${one.summary}: ${one.detail}`).join("\n");
}

const circuit = (step: string): string => `
variable "mode" {
  type    = string
  default = 256
}
circuit "web" {
  hosts = { a = "a" }
  step "key" {
    ${step}
  }
}
`;

test.each([
  "0400",
  "256",
  "var.mode",
  'yamldecode("0o400")',
  'jsondecode("256")',
  'provider::conn3x::ansible_inventory("hosts").a.vars.key_mode',
])("mode = %s is an error", (mode) => {
  writeFileSync(join(directory, "hosts"), "a key_mode=0o400\n");
  const step = `file {\n path = "/key"\n content = "x"\n mode = ${mode}\n}`;
  expect(validate("main.circuit.hcl", circuit(step))).toContain("mode is ambiguous");
});

test("a number in the JSON syntax is an error", () => {
  const file = { path: "/key", content: "x", mode: 0o400 };
  const json = JSON.stringify({ circuit: { web: { hosts: { a: "a" }, step: { key: { file } } } } });
  expect(validate("main.circuit.hcl.json", json)).toContain("mode is ambiguous");
});

test.each([
  ["1.10", '"1.1"'],
  ["8.0", '"8"'],
  ["027", '"27"'],
])("warns that the literal %s becomes the string %s", (literal, converted) => {
  const problems = validate("main.circuit.hcl", circuit(`file {\n path = "/v"\n content = ${literal}\n}`));
  expect(problems).toContain(`becomes the string ${converted}`);
  expect(problems).toContain(`Write "${literal}"`);
});

test("does not warn about a number that keeps its digits", () => {
  expect(validate("main.circuit.hcl", circuit('file {\n path = "/v"\n content = 1.25\n}'))).toBe("");
});
