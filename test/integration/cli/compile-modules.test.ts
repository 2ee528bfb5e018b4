/**
 * `conn3x compile` in a directory that calls modules: outputs are beside each directory's own circuits.
 */
import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, beforeEach, expect, test } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";

let program: Program;
let directory: string;

beforeAll(async () => {
  program = await bundleProgram();
});

const circuit = 'circuit "web" {\n  hosts = { web1 = "10.0.1.5" }\n}\n';

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-modules-"));
  for (const name of ["root/modules/a", "shared"]) mkdirSync(join(directory, name), { recursive: true });
  writeFileSync(join(directory, "root/modules/a/a.circuit.hcl"), circuit);
  writeFileSync(join(directory, "shared/s.circuit.hcl"), circuit);
  return () => rmSync(directory, { recursive: true });
});

const compile = (...args: readonly string[]) =>
  program.run(["compile", ...args], { cwd: join(directory, "root") });
const calls = (...sources: readonly string[]): void => {
  const modules = sources.map((source, at) => `module "m${at}" {\n  source = "${source}"\n}\n`);
  writeFileSync(join(directory, "root/main.circuit.hcl"), circuit + modules.join(""));
};
const names = (path: string): readonly string[] => readdirSync(join(directory, path)).sort();

test("writes them beside the circuits, and removes them with these", async () => {
  calls("./modules/a", "../shared");
  expect(await compile("-check")).toMatchObject({ status: 1 });
  expect(await compile()).toMatchObject({ status: 0, stderr: "" });
  expect(names("root")).toEqual(["conn3x_override.tf", "main.circuit.hcl", "main.circuit.tf", "modules"]);
  expect(names("root/modules/a")).toEqual(["a.circuit.hcl", "a.circuit.tf", "conn3x_override.tf"]);
  expect(names("shared")).toEqual(["conn3x_override.tf", "s.circuit.hcl", "s.circuit.tf"]);
  expect(await compile("-check")).toMatchObject({
    status: 0,
    stdout: "The compiled files are up to date.\n",
  });

  rmSync(join(directory, "root/modules/a/a.circuit.hcl"));
  expect(await compile()).toMatchObject({ status: 0 });
  expect(names("root/modules/a")).toEqual([]);
});

test("writes them in the same places of another directory, if they have one there", async () => {
  calls("./modules/a");
  expect(await compile("-out", "../build")).toMatchObject({ status: 0, stderr: "" });
  expect(names("build")).toEqual(["conn3x_override.tf", "main.circuit.tf", "modules"]);
  expect(names("build/modules/a")).toEqual(["a.circuit.tf", "conn3x_override.tf"]);

  calls("../shared");
  const outside = await compile("-out", "../build");
  expect(outside.status).toBe(1);
  expect(outside.stderr.replace(/\s+/g, " ")).toContain(
    "../shared is outside the configuration directory, so its compiled files would be written outside ../build",
  );
});

test("leaves those of a directory that is not called any more while it has circuits, and removes them with these", async () => {
  calls("./modules/a");
  await compile();
  calls();
  expect(await compile()).toMatchObject({ status: 0, stderr: "" });
  expect(names("root/modules/a")).toEqual(["a.circuit.hcl", "a.circuit.tf", "conn3x_override.tf"]);

  rmSync(join(directory, "root/modules/a/a.circuit.hcl"));
  const checked = await compile("-check");
  expect(checked).toMatchObject({ status: 1, stderr: "" });
  expect(checked.stdout).toContain(
    "modules/a/a.circuit.tf is obsolete because its circuit file no longer exists",
  );
  const removed = await compile();
  expect(removed).toMatchObject({ status: 0, stderr: "" });
  expect(removed.stdout).toBe("Removed modules/a/a.circuit.tf\nRemoved modules/a/conn3x_override.tf\n");
  expect(names("root/modules/a")).toEqual([]);
  expect(await compile("-check")).toMatchObject({ status: 0 });
});

test("does not remove what was changed by hand there, or is not the compiler's", async () => {
  calls("./modules/a");
  await compile();
  calls();
  rmSync(join(directory, "root/modules/a/a.circuit.hcl"));
  appendFileSync(join(directory, "root/modules/a/a.circuit.tf"), "# mine\n");
  const refused = await compile();
  expect(refused.status).toBe(1);
  expect(refused.stderr).toContain("Generated file a.circuit.tf was modified");
  expect(names("root/modules/a")).toEqual(["a.circuit.tf", "conn3x_override.tf"]);

  rmSync(join(directory, "root/modules/a/conn3x_override.tf"));
  writeFileSync(join(directory, "root/modules/a/a.circuit.tf"), "locals {}\n");
  expect(await compile()).toMatchObject({ status: 0, stderr: "" });
  expect(names("root/modules/a")).toEqual(["a.circuit.tf"]);
});

test("outputs that were put elsewhere lead to their circuits, and stay as long as these do", async () => {
  calls("./modules/a");
  expect(await compile("-out", "build")).toMatchObject({ status: 0, stderr: "" });
  const text = readFileSync(join(directory, "root/build/modules/a/a.circuit.tf"), "utf8");
  expect(text.split("\n")[0]).toContain("Generated by Conn3x from ../../../modules/a/a.circuit.hcl. ");
  expect(await compile("-check", "-out", "build")).toMatchObject({ status: 0 });
  expect(await compile("-check", "-out", "other")).toMatchObject({ status: 1, stderr: "" });
  await compile();
  expect(names("root/build")).toEqual(["conn3x_override.tf", "main.circuit.tf", "modules"]);
  expect(names("root/build/modules/a")).toEqual(["a.circuit.tf", "conn3x_override.tf"]);
});

test("files of OpenTofu alone have what they need to find the provider, unless they say it themselves", async () => {
  rmSync(join(directory, "root/main.circuit.hcl"), { force: true });
  const main = join(directory, "root/main.tf");
  writeFileSync(main, 'resource "conn3x_directory" "a" {\n  path = "/srv"\n}\n');
  expect(await compile()).toMatchObject({ status: 0, stdout: "Wrote conn3x_override.tf\n", stderr: "" });
  expect(readFileSync(join(directory, "root/conn3x_override.tf"), "utf8")).toContain("required_providers");
  expect(await compile("-format=json")).toMatchObject({
    stdout: "Wrote conn3x_override.tf.json\nRemoved conn3x_override.tf\n",
  });
  appendFileSync(
    main,
    'terraform {\n  required_providers {\n    conn3x = { source = "conn3x/conn3x" }\n  }\n}\n',
  );
  expect(await compile()).toMatchObject({ status: 0, stdout: "Removed conn3x_override.tf.json\n" });
  writeFileSync(main, "locals {}\n");
  expect(await compile()).toMatchObject({ stdout: "No circuits to compile.\n" });
});

test("says which setting of a host is misspelt, wherever the host comes from", async () => {
  writeFileSync(
    join(directory, "root/main.circuit.hcl"),
    'locals {\n  fleet = { web1 = { address = "10.0.1.5", prt = 1 } }\n}\ncircuit "web" {\n  hosts = local.fleet\n}\n',
  );
  const { status, stderr } = await compile();
  expect(status).toBe(1);
  expect(stderr).toContain(
    'Error: Unknown setting "prt"\n\n  in setting prt, on host web1,\n  on main.circuit.hcl line 2, in locals:',
  );
  expect(stderr).toContain('Did you mean "port"?');
  expect(names("root")).toEqual(["main.circuit.hcl", "modules"]);
});
