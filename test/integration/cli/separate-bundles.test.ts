/**
 * Commands that need no external engine and no plug-in program must not read the protobuf and X.509 libraries.
 */
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";

const cwd = mkdtempSync(join(tmpdir(), "conn3x-bundles-"));
afterAll(() => rmSync(cwd, { recursive: true }));

let program: Program;
const readBundle = (name: string) => readFileSync(join(dirname(program.file), name), "utf8");

beforeAll(async () => {
  program = await bundleProgram();
  for (const name of ["conn3x.cjs", "conn3x-commands.cjs"])
    copyFileSync(join(dirname(program.file), name), join(cwd, name));
  writeFileSync(join(cwd, "main.circuit.hcl"), 'output "a" { value = 1 }');
});

test.each([
  ["conn3x-protobuf.cjs", "BinaryReader"],
  ["conn3x-certificate.cjs", "SubjectPublicKeyInfo"],
  ["conn3x-tar.cjs", "ReadEntry"],
  ["conn3x-migrate.cjs", "TaskContext"],
  ["conn3x-aws.cjs", "S3Client"],
])("the library in %s is not part of the main bundle", (name, className) => {
  // The main bundle may use a class of a separate bundle, but must not define it.
  const definition = new RegExp(`\\b${className} ?= ?class\\b`);
  expect(definition.test(readBundle(name))).toBe(true);
  expect(definition.test(readBundle("conn3x-commands.cjs"))).toBe(false);
});

test("loads the character tables from their separate bundle", async () => {
  expect(readBundle("conn3x-commands.cjs")).not.toContain("DBCSCodec");
  const directory = join(cwd, "charsets");
  mkdirSync(directory);
  writeFileSync(
    join(directory, "main.circuit.hcl"),
    'output "a" { value = textencodebase64("日本", "Shift_JIS") }',
  );
  const { stdout } = await program.spawn(process.execPath, [program.file, "plan"], { cwd: directory });
  expect(stdout).toContain('"k/qWew=="');
});

test.each(["version", "validate", "plan"])("%s works without the separate bundles", async (command) => {
  const { status, stderr } = await program.spawn(process.execPath, ["conn3x.cjs", command], { cwd });
  expect(status, stderr).toBe(0);
});

// The bundler escapes other characters in strings, but not in regular expressions. One of them slows down every start.
test("the main bundle contains only ASCII", () => {
  expect(readBundle("conn3x-commands.cjs").match(/[^\0-\x7f].{0,40}/g)).toBeNull();
});
