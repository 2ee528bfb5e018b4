/** Tests the output and exit codes of commands that need no host. */
import { appendFileSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";

let program: Program;
let directory: string;
const directories: string[] = [];

beforeAll(async () => {
  program = await bundleProgram();
});

afterAll(() => {
  for (const path of directories) rmSync(path, { recursive: true, force: true });
});

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-cli-"));
  directories.push(directory);
});

const conn3x = (...args: string[]) => program.run(args, { cwd: directory });

const validCircuit = `circuit "web" {
  hosts = { web1 = "192.0.2.1" }
  step "site" {
    directory {
      path = "/srv/site"
    }
  }
}
`;

describe("version", () => {
  test.each([["version"], ["-version"], ["--version"]])("%s", async (word) => {
    const { status, stdout } = await conn3x(word);
    expect(stdout).toMatch(/^Conn3x v1\.2\.3\non \w+_\w+\n$/);
    expect(status).toBe(0);
  });

  test("prints JSON with -json", async () => {
    const { stdout } = await conn3x("version", "-json");
    expect(JSON.parse(stdout)).toMatchObject({ conn3x_version: "1.2.3", platform: expect.any(String) });
  });
});

describe("help", () => {
  test("goes to standard output when requested, and to standard error when no command is given", async () => {
    const asked = await conn3x("help");
    expect([asked.status, asked.stderr]).toEqual([0, ""]);
    expect(asked.stdout).toContain("Usage: conn3x");
    const bare = await conn3x();
    expect([bare.status, bare.stdout]).toEqual([1, ""]);
    expect(bare.stderr).toContain("Usage: conn3x");
  });
});

describe("an invalid command line", () => {
  test.each<[string[], string]>([
    [["aply"], 'Unknown command "aply"\n\nDid you mean "apply"?'],
    [["plan", "-refesh=false"], 'Unknown option -refesh\n\nDid you mean "-refresh"?'],
    [["plan", "-backup=x"], "Unsupported option -backup\n"],
    [["taint"], 'Unknown command "taint"'],
    [["plan", "-parallelism=0"], "must be a whole number of at least 1"],
    [["-chdir=/nowhere/at/all", "validate"], "Failed to change directory"],
  ])("%j", async (args, text) => {
    const { status, stdout, stderr } = await conn3x(...args);
    expect([status, stdout]).toEqual([1, ""]);
    expect(stderr).toContain(`Error: ${text}`.replace(/^Error: must/, "must"));
  });
});

describe("validate", () => {
  test("accepts a valid configuration", async () => {
    writeFileSync(join(directory, "web.circuit.hcl"), validCircuit);
    expect(await conn3x("validate")).toEqual({
      status: 0,
      stdout: "Success! The configuration is valid.\n",
      stderr: "",
    });
  });

  test("reports an error with its source location", async () => {
    writeFileSync(join(directory, "web.circuit.hcl"), validCircuit.replace("directory {", "directry {"));
    const { status, stdout, stderr } = await conn3x("validate");
    expect([status, stdout]).toEqual([1, ""]);
    expect(stderr).toContain(
      '  on web.circuit.hcl line 4, in circuit "web", step "site":\n    4:     directry {\n',
    );
    expect(stderr).toContain("^^^^^^^^");
    expect(stderr).toContain('"directory"');
  });

  test("reports errors as JSON with -json", async () => {
    writeFileSync(join(directory, "web.circuit.hcl"), validCircuit.replace("directory {", "directry {"));
    const { status, stdout, stderr } = await conn3x("validate", "-json");
    expect([status, stderr]).toEqual([1, ""]);
    const json = JSON.parse(stdout);
    expect(json).toMatchObject({ format_version: "1.0", valid: false, error_count: 1 });
    expect(json.diagnostics[0].range).toMatchObject({
      filename: "web.circuit.hcl",
      start: { line: 4, column: 5 },
    });
  });

  test("checks values, and treats unset variables as unknown", async () => {
    const text = validCircuit
      .replace('hosts = { web1 = "192.0.2.1" }', "hosts = var.hosts")
      .replace('path = "/srv/site"', 'path = "srv/${var.name}"');
    const variables = 'variable "hosts" {}\nvariable "name" {\n  default = "site"\n}\n';
    writeFileSync(join(directory, "web.circuit.hcl"), `${variables}${text}`);
    const { status, stderr } = await conn3x("validate");
    expect(status).toBe(1);
    expect(stderr).toContain('path must be an absolute path, but "srv/site" does not start with "/".');
    expect(stderr.match(/^Error: /gm)).toHaveLength(1);
    const given = await conn3x("validate", "-var", "hosts={ a = 1 }", "-var", "nmae=x");
    expect(given.stderr.replace(/\s+/g, " ")).toContain('Did you mean "name"?');
  });

  test("validates another directory with -chdir", async () => {
    writeFileSync(join(directory, "web.circuit.hcl"), validCircuit);
    const { status } = await program.run([`-chdir=${directory}`, "validate"], { cwd: tmpdir() });
    expect(status).toBe(0);
  });
});

describe("compile", () => {
  test("writes the compiled files, and -check reports whether they are up to date", async () => {
    writeFileSync(join(directory, "web.circuit.hcl"), validCircuit);
    expect(await conn3x("compile", "-check")).toMatchObject({ status: 1 });
    expect(readdirSync(directory)).toEqual(["web.circuit.hcl"]);
    const written = await conn3x("compile");
    expect(written).toMatchObject({ status: 0, stderr: "" });
    expect(written.stdout).toContain("Wrote web.circuit.tf\n");
    expect(await conn3x("compile", "-check")).toMatchObject({
      status: 0,
      stdout: "The compiled files are up to date.\n",
    });
    expect(readdirSync(directory).sort()).toEqual([
      "conn3x_override.tf",
      "web.circuit.hcl",
      "web.circuit.tf",
    ]);
  });
});

describe("existing compiled files", () => {
  const compiled = async () => {
    writeFileSync(join(directory, "web.circuit.hcl"), validCircuit);
    await conn3x("compile");
  };

  test("do not count as a configuration after the last circuit is deleted, and compile removes them", async () => {
    expect((await conn3x("validate")).stderr).toContain("No .circuit.hcl, .tf or .tofu files");
    await compiled();
    rmSync(join(directory, "web.circuit.hcl"));
    const { status, stderr } = await conn3x("plan");
    expect(status).toBe(1);
    expect(stderr).toContain(": conn3x_override.tf,\nweb.circuit.tf. Restore");
    expect(await conn3x("compile")).toMatchObject({ status: 0, stderr: "" });
    expect(readdirSync(directory)).toEqual([]);
    expect(await conn3x("compile")).toMatchObject({ stdout: "No circuits to compile.\n" });
  });

  test("are reported once if they were edited manually", async () => {
    await compiled();
    appendFileSync(join(directory, "web.circuit.tf"), "# mine\n");
    const { status, stdout, stderr } = await conn3x("compile");
    expect([status, stdout]).toEqual([1, ""]);
    expect(stderr.match(/was modified/g)).toHaveLength(1);
    expect((await conn3x("validate")).stdout).toContain(
      "Warning: Generated file web.circuit.tf was modified\n\nThis file is",
    );
  });
});

test("compile reports an output directory that cannot be created", async () => {
  writeFileSync(join(directory, "web.circuit.hcl"), validCircuit);
  const { status, stderr } = await conn3x("compile", "-out=web.circuit.hcl/x");
  expect(status).toBe(1);
  expect(stderr).toContain("Error: Failed to create directory");
});

describe("files that cannot be read or written", () => {
  test.each<[string[], string]>([
    [["plan", "-var-file=no"], "Failed to read no No such file or directory."],
    [["plan", "-state=nowhere/x"], "nowhere/.x.lock.info could not be created: no such file or directory."],
    [["state", "list", "-state=."], ".: the path is a directory."],
  ])("%j", async (args, text) => {
    writeFileSync(join(directory, "web.circuit.hcl"), validCircuit);
    const { status, stderr } = await conn3x(...args);
    expect([status, stderr.replace(/\s+/g, " ").includes(text)], stderr).toEqual([1, true]);
  });
});

describe("apply", () => {
  test("fails if it cannot prompt for approval", async () => {
    writeFileSync(join(directory, "web.circuit.hcl"), validCircuit);
    const { status, stderr } = await conn3x("apply");
    expect(status).toBe(1);
    expect(stderr).toContain("-auto-approve");
    expect(readdirSync(directory)).toEqual(["web.circuit.hcl"]);
  });
});

describe("show", () => {
  test("reports an empty state, and rejects a corrupt state", async () => {
    expect(await conn3x("show")).toMatchObject({
      status: 0,
      stdout: "The state is empty. No objects are managed yet.\n",
    });
    writeFileSync(join(directory, "terraform.tfstate"), "{");
    expect(await conn3x("show")).toMatchObject({ status: 1, stdout: "" });
    expect((await conn3x("show", "-state=.")).stderr).toContain("Error: Failed to read state");
  });
});
