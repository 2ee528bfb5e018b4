import { lstat, mkdir, mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { planOutputs } from "./generated-file-changes.ts";
import { withHeader, withJsonHeader } from "./generated-file-header.ts";
import { checkOutputs, writeOutputs } from "./write-generated-files.ts";

const generated = (content: string, source = "main.circuit.hcl") => withHeader(source, content);
const files = (entries: Readonly<Record<string, string>>) => new Map(Object.entries(entries));

describe("planning outputs", () => {
  it("writes a file that does not exist yet", () => {
    const text = generated("a\n");
    expect(planOutputs(files({ "main.circuit.tf": text }), files({}))).toEqual({
      actions: [{ action: "write", name: "main.circuit.tf", text }],
      diagnostics: [],
    });
  });

  it("plans no changes when all files are up to date", () => {
    const text = generated("a\n");
    const same = files({ "main.circuit.tf": text });
    expect(planOutputs(same, same)).toEqual({ actions: [], diagnostics: [] });
  });

  it.each([
    ["accepts a file that Git converted to CRLF", "\r\n", []],
    ["overwrites a file that lacks the CRLF line endings of a heredoc", "\n", ["write"]],
  ])("%s", (_, lineEnding, expected) => {
    const text = generated("a = <<END\r\nb\r\nEND\n");
    const present = text.replace(/\r?\n/g, lineEnding);
    const { actions } = planOutputs(files({ "a.circuit.tf": text }), files({ "a.circuit.tf": present }));
    expect(actions.map(({ action }) => action)).toEqual(expected);
  });

  it("overwrites an outdated generated file", () => {
    const { actions, diagnostics } = planOutputs(
      files({ "main.circuit.tf": generated("b\n") }),
      files({ "main.circuit.tf": generated("a\n") }),
    );
    expect(actions.map(({ action, name }) => [action, name])).toEqual([["write", "main.circuit.tf"]]);
    expect(diagnostics).toEqual([]);
  });

  it("refuses to overwrite a generated file that was edited manually", () => {
    const { actions, diagnostics } = planOutputs(
      files({ "main.circuit.tf": generated("b\n") }),
      files({ "main.circuit.tf": `${generated("a\n")}# mine\n` }),
    );
    expect(actions).toEqual([]);
    expect(diagnostics).toMatchObject([
      { severity: "error", summary: "Generated file main.circuit.tf was modified" },
    ]);
    expect(diagnostics[0]!.detail).toContain("main.circuit.hcl");
  });

  it("refuses to overwrite a file that Conn3x did not generate", () => {
    const { actions, diagnostics } = planOutputs(
      files({ "main.circuit.tf": generated("b\n") }),
      files({ "main.circuit.tf": "locals {}\n" }),
    );
    expect(actions).toEqual([]);
    expect(diagnostics).toMatchObject([
      { severity: "error", summary: "Output file main.circuit.tf already exists" },
    ]);
  });

  it("removes only the generated HCL and JSON files of deleted circuit files", () => {
    const { actions, diagnostics } = planOutputs(
      files({}),
      files({
        "a.circuit.tf": generated("a\n", "a.circuit.hcl"),
        "b.circuit.tf.json": withJsonHeader("b.circuit.hcl", { locals: {} }),
        "conn3x_override.tf": generated("terraform {}\n", "the circuit files"),
        "own.circuit.tf": "locals {}\n",
        "copy.tf": generated("a\n"),
      }),
    );
    expect(actions).toEqual([
      { action: "remove", name: "a.circuit.tf" },
      { action: "remove", name: "b.circuit.tf.json" },
      { action: "remove", name: "conn3x_override.tf" },
    ]);
    expect(diagnostics).toEqual([]);
  });

  it("keeps a stale generated file that was edited manually", () => {
    const { actions, diagnostics } = planOutputs(
      files({}),
      files({ "a.circuit.tf": `${generated("a\n", "a.circuit.hcl")}# mine\n` }),
    );
    expect(actions).toEqual([]);
    expect(diagnostics).toMatchObject([
      { severity: "error", summary: "Generated file a.circuit.tf was modified" },
    ]);
  });
});

describe("writing outputs", () => {
  let directory: string;
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), "conn3x-outputs-"));
  });
  afterEach(() => rm(directory, { recursive: true }));

  it("writes and removes files, and plans no changes on the second run", async () => {
    await writeFile(join(directory, "old.circuit.tf"), generated("a\n", "old.circuit.hcl"));
    await writeFile(join(directory, "own.tf"), "locals {}\n");
    const outputs = files({ "main.circuit.tf": generated("b\n") });
    const first = await writeOutputs(directory, outputs);
    expect(first.actions.map(({ action, name }) => [action, name])).toEqual([
      ["write", "main.circuit.tf"],
      ["remove", "old.circuit.tf"],
    ]);
    expect((await readdir(directory)).sort()).toEqual(["main.circuit.tf", "own.tf"]);
    expect(await readFile(join(directory, "main.circuit.tf"), "utf8")).toBe(generated("b\n"));
    expect(await checkOutputs(directory, outputs)).toEqual({ actions: [], diagnostics: [] });
  });

  it("changes nothing if one output conflicts with an existing file", async () => {
    await writeFile(join(directory, "b.circuit.tf"), "locals {}\n");
    const { actions, diagnostics } = await writeOutputs(
      directory,
      files({ "a.circuit.tf": generated("a\n"), "b.circuit.tf": generated("b\n") }),
    );
    expect(actions).toEqual([]);
    expect(diagnostics).toHaveLength(1);
    expect(await readdir(directory)).toEqual(["b.circuit.tf"]);
  });

  it("creates a missing directory when writing, but reports it when checking", async () => {
    const missing = join(directory, "missing");
    const { diagnostics } = await checkOutputs(missing, files({}));
    expect(diagnostics).toMatchObject([{ severity: "error", summary: `Failed to read ${missing}` }]);
    await writeOutputs(missing, files({ "main.circuit.tf": generated("new\n") }));
    expect(await readdir(missing)).toEqual(["main.circuit.tf"]);
  });
});

describe("output paths that are not ordinary writable files", () => {
  let directory: string;
  const path = (name: string) => join(directory, name);
  const outputs = files({ "main.circuit.tf": generated("new\n") });

  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), "conn3x-odd-outputs-"));
  });

  afterEach(() => rm(directory, { recursive: true }));

  it("writes through a symbolic link and keeps the link", async () => {
    await mkdir(path("real"));
    await writeFile(path("real/x"), generated("old\n"));
    await symlink("real/x", path("main.circuit.tf"));
    expect((await writeOutputs(directory, outputs)).diagnostics).toEqual([]);
    expect((await lstat(path("main.circuit.tf"))).isSymbolicLink()).toBe(true);
    expect(await readFile(path("real/x"), "utf8")).toBe(outputs.get("main.circuit.tf"));
  });

  it("replaces a read-only file and keeps its mode", async () => {
    await writeFile(path("main.circuit.tf"), generated("old\n"), { mode: 0o444 });
    expect((await writeOutputs(directory, outputs)).diagnostics).toEqual([]);
    expect((await stat(path("main.circuit.tf"))).mode & 0o777).toBe(0o444);
    expect(await readFile(path("main.circuit.tf"), "utf8")).toBe(outputs.get("main.circuit.tf"));
  });

  it.each([
    ["a dangling symbolic link", () => symlink("nowhere", path("main.circuit.tf")), "No such file"],
    [
      "a symbolic link to itself",
      () => symlink("main.circuit.tf", path("main.circuit.tf")),
      "symbolic links",
    ],
    ["a directory", () => mkdir(path("main.circuit.tf")), "a directory"],
    ["a device", () => symlink("/dev/zero", path("main.circuit.tf")), "not a regular file"],
  ])("reports an error if the path is %s", async (_, make, reason) => {
    await make();
    const { actions, diagnostics } = await writeOutputs(directory, outputs);
    expect(actions).toEqual([]);
    expect(diagnostics).toMatchObject([
      { severity: "error", summary: `Failed to read ${path("main.circuit.tf")}` },
    ]);
    expect(diagnostics[0]!.detail).toContain(reason);
  });

  it.skipIf(process.getuid?.() === 0)("reports an error if the file is not readable", async () => {
    await writeFile(path("main.circuit.tf"), generated("old\n"), { mode: 0 });
    expect((await checkOutputs(directory, outputs)).diagnostics[0]?.detail).toMatch(/^Permission denied\. /);
  });
});
