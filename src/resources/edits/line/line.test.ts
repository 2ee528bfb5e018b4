import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { listMissingKeys } from "../../../model/created-keys.ts";
import type { PlainObject } from "../../../values/plain-data.ts";
import { type Show, showValues } from "../../../values/schema/schema.ts";
import { ResponseError } from "../../framework/fact-query.ts";
import { toObjectRequest, toReadRequest, validateConfig } from "../../framework/hook-requests.ts";
import { pathKey } from "../../framework/index.ts";
import { maxContentBytes } from "../../framework/paths/file-contents.ts";
import type { PathQueryKey } from "../../framework/paths/path-query-key.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  checkStep,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { regularFile } from "../../framework/text/testing/files.ts";
import { lineKind } from "./line.ts";

const lineObject = (settings: PlainObject): PlainObject => ({
  path: "/etc/conf",
  line: null,
  secret_line: null,
  regexp: null,
  backrefs: null,
  insert_after: null,
  insert_before: null,
  state: null,
  create: null,
  validate: null,
  backup: null,
  on_remove: null,
  ...settings,
});
const file = (content: string | undefined, names = 1) =>
  ({
    state: "present",
    facts:
      content === undefined
        ? { content: undefined }
        : { content: Buffer.from(content), file: { ...regularFile, names } },
  }) as const;

describe("facts", () => {
  let root: string;
  const names = ["text", "binary", "empty", "large", "missing", "dir", "fifo", "link", "dangling"];
  beforeAll(() => {
    root = mkdtempSync(join(tmpdir(), "conn3x-line-"));
    writeFileSync(join(root, "text"), "a\nb");
    writeFileSync(join(root, "binary"), Buffer.from([255, 10, 0, 10]));
    writeFileSync(join(root, "empty"), "");
    writeFileSync(join(root, "large"), Buffer.alloc(maxContentBytes + 1));
    execFileSync("mkdir", [join(root, "dir")]);
    execFileSync("mkfifo", [join(root, "fifo")]);
    symlinkSync("text", join(root, "link"));
    symlinkSync("nowhere", join(root, "dangling"));
  });
  afterAll(() => rmSync(root, { recursive: true, force: true }));

  test.each([
    [250_000, { state: "present" }],
    [3_000_000, { state: "unreadable", why: "is longer than the limit of 250000 lines" }],
  ])("limits the number of lines in a file of %d line feeds", (count, expected) => {
    const paths: PathQueryKey[] = [[join(root, "feeds"), true]];
    writeFileSync(join(root, "feeds"), "\n".repeat(count));
    const { stdout } = spawnSync("sh", {
      input: lineKind.read.query.buildScript(paths).text,
      maxBuffer: 2 ** 23,
    });
    const { facts: _, ...found } = { facts: undefined, ...lineKind.read.query.parse(stdout, paths)[0] };
    expect(found).toMatchObject(expected);
  });

  const shells = [["/bin/sh"], ["/bin/bash", "--posix"], ["busybox", "sh"]].filter(
    ([program]) => spawnSync("sh", ["-c", `command -v ${program}`]).status === 0,
  );
  test.each(shells)("reads regular files and reports other file types with %s", (program, ...args) => {
    const paths = names.map((name): PathQueryKey => [join(root, name), true]);
    const { stdout, stderr } = spawnSync(program!, args, {
      input: lineKind.read.query.buildScript(paths).text,
      maxBuffer: 2 * maxContentBytes,
    });
    expect(stderr.toString()).toBe("");
    const read = (content: Buffer) => ({
      state: "present",
      facts: { content, file: { names: 1, mode: 0o644 } },
    });
    expect(lineKind.read.query.parse(stdout, paths)).toMatchObject([
      read(Buffer.from("a\nb")),
      read(Buffer.from([255, 10, 0, 10])),
      read(Buffer.alloc(0)),
      { state: "unreadable", why: `is larger than the limit of ${maxContentBytes} bytes` },
      file(undefined),
      { state: "unreadable", why: "is not a regular file" },
      { state: "unreadable", why: "is not a regular file" },
      { ...read(Buffer.from("a\nb")), realNames: { [join(root, "link")]: join(root, "text") } },
      { ...file(undefined), realNames: { [join(root, "dangling")]: join(root, "nowhere") } },
    ]);
    expect(() => lineKind.read.query.parse(stdout.subarray(0, -1), paths)).toThrow(ResponseError);
  });
});

describe("plan warnings", () => {
  const planDiagnostics = (settings: PlainObject, content: string, mode = 0o644) => {
    const found = file(content);
    if (found.state !== "present") throw new Error("is there");
    const facts = { ...found.facts, file: { ...regularFile, mode } };
    return (
      checkStep(lineKind, { object: lineObject(settings), found: { state: "present", facts } }) ?? []
    ).map(({ severity, summary, detail }) => [severity, summary, detail]);
  };

  test("counts the lines that will be removed or replaced", () => {
    expect(planDiagnostics({ regexp: "^a", state: "absent" }, "a1\nb\na 2\n")).toEqual([
      ["warning", "Lines will be removed", "On the host, 2 lines will be removed from /etc/conf."],
    ]);
    expect(planDiagnostics({ regexp: "^a", line: "a=2" }, "a=1\nb\n")).toEqual([]);
    expect(planDiagnostics({ regexp: "^a", line: "c" }, "a=1\na=2\n")).toEqual([
      ["warning", "Lines will be replaced", "On the host, 2 lines will be replaced in /etc/conf."],
    ]);
    expect(planDiagnostics({ regexp: "^a", line: "a=1" }, "a=1\nb\n")).toEqual([]);
    expect(planDiagnostics({ line: "c" }, "a\n")).toEqual([]);
  });

  test.each([
    [null, "line"],
    [true, "regexp"],
  ])("with secret_intact = %s, attaches the warning to %s", (intact, setting) => {
    const planned = lineObject({ regexp: "^a", line: "c", secret_intact: intact });
    const [warning] = checkStep(lineKind, { object: planned, found: file("a=1\na=2\n") }) ?? [];
    expect(warning?.attribute).toEqual([{ attribute: setting }]);
  });

  test("does not quote the lines, whatever the mode of the file", () => {
    expect(planDiagnostics({ regexp: "^a", state: "absent" }, "a SECRET\n", 0o600)).toEqual([
      ["warning", "Lines will be removed", "On the host, 1 line will be removed from /etc/conf."],
    ]);
    const [[, , detail = ""] = []] = planDiagnostics({ regexp: "^a", state: "absent" }, "a\n".repeat(30));
    expect(detail).toBe("On the host, 30 lines will be removed from /etc/conf.");
  });

  test.each(["insert_before", "insert_after"])("warns if %s matches no line", (name) => {
    const warned = [["warning", "Insertion point not found", expect.stringContaining(name)]];
    expect(planDiagnostics({ line: "c", [name]: "^Match" }, "a\n")).toEqual(warned);
    expect(planDiagnostics({ line: "c", [name]: "^a" }, "a\n")).toEqual([]);
    expect(planDiagnostics({ line: "a", [name]: "^Match" }, "a\n")).toEqual([]);
    expect(planDiagnostics({ line: "c", [name]: name === "insert_before" ? "BOF" : "EOF" }, "a\n")).toEqual(
      [],
    );
  });
});

describe("file with multiple hard links", () => {
  const linked = file("a\n", 2);

  test("warns during the plan only if the file will be replaced", () => {
    expect(checkStep(lineKind, { object: lineObject({ line: "b" }), found: linked })).toMatchObject([
      { severity: "warning", detail: expect.stringContaining("2 hard links") },
    ]);
    expect(checkStep(lineKind, { object: lineObject({ line: "a" }), found: linked })).toEqual([]);
    expect(
      checkStep(lineKind, { object: lineObject({ line: "b", unsafe_write: true }), found: linked }),
    ).toEqual([]);
  });

  test("writes the file in place if unsafe_write is set", () => {
    expect(
      buildApplyOperations(lineKind, {
        object: lineObject({ line: "b", unsafe_write: true }),
        found: linked,
      }),
    ).toMatchObject([{ inPlace: true }]);
  });
});

describe("operate", () => {
  test("does nothing if the line already exists", () => {
    expect(buildApplyOperations(lineKind, { object: lineObject({ line: "a" }), found: file("a\n") })).toEqual(
      [],
    );
  });

  test("rewrites the whole file and passes on follow, validate and backup", () => {
    const withOptions = lineObject({ line: "b", follow: true, validate: "sshd -tf %s", backup: true });
    expect(buildApplyOperations(lineKind, { object: withOptions, found: file("a\n") })).toEqual([
      {
        do: "put",
        path: "/etc/conf",
        content: Buffer.from("a\nb\n"),
        // The output of `echo a | sha256sum`.
        original: "87428fc522803d31065e7bce3cf03fe475096631e5e07bbd7a0fde60c4cf25c7",
        oldContent: Buffer.from("a\n"),
        follow: true,
        validate: "sshd -tf %s",
        sources: ["/etc/conf"],
        sourceUid: 0,
        backup: true,
      },
    ]);
  });

  test("creates a missing file only if create is set", () => {
    expect(
      buildApplyOperations(lineKind, { object: lineObject({ line: "a" }), found: file(undefined) }),
    ).toMatchObject([{ do: "refuse" }]);
    expect(checkStep(lineKind, { object: lineObject({ line: "a" }), found: file(undefined) })).toMatchObject([
      { severity: "error" },
    ]);
    const create = lineObject({ line: "a", create: true });
    expect(buildApplyOperations(lineKind, { object: create, found: file(undefined) })).toMatchObject([
      { content: Buffer.from("a\n") },
    ]);
    expect(checkStep(lineKind, { object: create, found: file(undefined) })).toEqual([]);
  });

  test("treats a missing file as up to date if the line must be absent", () => {
    const absent = lineObject({ line: "a", state: "absent" });
    expect(buildApplyOperations(lineKind, { object: absent, found: file(undefined) })).toEqual([]);
    expect(
      lineKind.read.exists?.({
        ...toReadRequest(lineKind, absent, { content: undefined }),
        wasCreated: undefined,
      }),
    ).toBe(true);
    expect(checkStep(lineKind, { object: absent, found: file(undefined) })).toEqual([]);
  });

  test("keeps a matching line if the state is externally managed and no text is configured", () => {
    const object = lineObject({ regexp: "^x=", state: "present", drift: { mode: null, ignore: ["state"] } });
    expect(buildApplyOperations(lineKind, { object, found: file("x=1\n"), prior: object })).toEqual([]);
  });

  test("replaces every match at once if the pattern does not match the new line", () => {
    const object = lineObject({ regexp: "old", line: "NEW" });
    expect(buildApplyOperations(lineKind, { object, found: file("old\nz\nold\n") })).toMatchObject([
      { content: Buffer.from("NEW\nz\nNEW\n") },
    ]);
    expect(buildApplyOperations(lineKind, { object, found: file("NEW\nz\nNEW\n") })).toEqual([]);
  });

  test("replaces the previously applied line when the text changes", () => {
    const operations = buildApplyOperations(lineKind, {
      object: lineObject({ line: "new" }),
      found: file("old\nz\n"),
      prior: lineObject({ line: "old" }),
    });
    expect(operations).toMatchObject([{ content: Buffer.from("new\nz\n") }]);
  });
});

describe("observe", () => {
  test("reports the actual text of the matching line", () => {
    const object = lineObject({ regexp: "^x=", line: "x=1" });
    expect(observeObject(lineKind, object, { content: Buffer.from("x=2\n") })).toEqual({
      ...object,
      line: "x=2",
    });
    expect(observeObject(lineKind, object, { content: Buffer.from("x=1\n") })).toEqual(object);
  });
  test("reports the state as present if a line that must be absent exists", () => {
    const object = lineObject({ regexp: "^x=", state: "absent" });
    expect(observeObject(lineKind, object, { content: Buffer.from("x=2\n") })).toMatchObject({
      state: "present",
    });
  });
});

test("removes only the exact line that the step wrote", () => {
  const prior = lineObject({ regexp: "^x=", line: "x=1", validate: "false %s" });
  expect(buildDeleteOperations(lineKind, { prior, found: file("x=0\nx=1\n") })).toEqual([
    {
      do: "put",
      path: "/etc/conf",
      content: Buffer.from("x=0\n"),
      follow: false,
      original: expect.any(String),
      oldContent: Buffer.from("x=0\nx=1\n"),
    },
  ]);
  expect(buildDeleteOperations(lineKind, { prior, found: file("x=2\n") })).toEqual([]);
  expect(buildDeleteOperations(lineKind, { prior, found: file(undefined) })).toEqual([]);
});

describe("file created for the line", () => {
  let root: string;
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), "conn3x-line-"));
  });
  afterEach(() => rmSync(root, { recursive: true, force: true }));

  test("counts the file as created only if it was missing", () => {
    const request = toObjectRequest(lineKind, lineObject({ path: "/f", line: "a", create: true }));
    const listMissing = (facts: unknown) =>
      listMissingKeys(lineKind.occupies.claims!({ ...request, realNames: undefined, facts }));
    expect([{ content: undefined }, { content: Buffer.alloc(0) }, undefined].map(listMissing)).toEqual([
      [pathKey("/f")],
      [],
      [],
    ]);
  });

  test("deletes the file with its last line, even through a link, unless it has other content", () => {
    const remove = (path: string, content: string, wasCreated: boolean) =>
      buildDeleteOperations(lineKind, {
        prior: lineObject({ path, line: "a", follow: true }),
        found: file(content),
        ownership: { created: wasCreated ? [pathKey(path)] : [], kept: [] },
      }).flatMap((operation) => {
        if (operation.do === "put") writeFileSync(operation.path, operation.content as Buffer);
        if (operation.do !== "script") return [];
        return [spawnSync("/bin/sh", [], { input: operation.script.text }).status];
      });
    symlinkSync("target", join(root, "link"));
    for (const name of ["plain", "link"]) {
      writeFileSync(join(root, name), "a\n");
      expect(remove(join(root, name), "a\n", true)).toEqual([0]);
      expect(readdirSync(root)).toEqual(["link"]);
    }
    for (const [content, wasCreated] of [
      ["a\nb\n", true],
      ["a\n", false],
    ] as const) {
      expect(remove(join(root, "plain"), content, wasCreated)).toEqual([]);
      expect(readdirSync(root)).toEqual(["link", "plain"]);
    }
    const [removal] = buildDeleteOperations(lineKind, {
      prior: lineObject({ path: join(root, "plain"), line: "a" }),
      found: file("a\n"),
      ownership: { created: [pathKey(join(root, "plain"))], kept: [] },
    });
    if (removal?.do !== "script") throw new Error("not a script");
    writeFileSync(join(root, "plain"), "written meanwhile");
    expect(spawnSync("/bin/sh", [], { input: removal.script.text, encoding: "utf8" })).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("cause=edit-conflict"),
    });
    expect(readdirSync(root)).toEqual(["link", "plain"]);
  });
});

describe("regular expressions", () => {
  test.each(["(", "a(?=b)", "(?<!a)b", "(a)\\1"])("rejects %s, as the regex function does", (regexp) => {
    const { regexp: setting, insert_after: place } = lineKind.schema.attributes;
    for (const { check } of [setting, place] as {
      check?: (value: string, show: Show) => string | undefined;
    }[]) {
      expect(check?.(regexp, showValues)).toMatch(/^must be a valid regular expression: ./);
    }
  });
  test.each(["\\x{41}", "[[:alpha:]]", "(?P<a>x)", "(?<a>x)", "\\pL"])("accepts %s", (regexp) => {
    expect(lineKind.schema.attributes.regexp?.check?.(regexp, showValues)).toBe(undefined);
  });
});

describe("check", () => {
  test.each<[string, PlainObject]>([
    ["Missing line", {}],
    ["Missing line", { regexp: "^a" }],
    ["Missing regular expression for backreferences", { line: "\\1", backrefs: true }],
    ["Unknown capture group", { line: "\\2", regexp: "(a)", backrefs: true }],
    ["Unknown capture group", { line: "\\g<b>", regexp: "(?<a>a)", backrefs: true }],
  ])("reports the error %s for %j", (summary, settings) => {
    expect(validateConfig(lineKind, lineObject(settings))).toMatchObject([{ summary }]);
  });
  test.each<PlainObject>([
    { regexp: "", state: "absent" },
    { regexp: ".*", state: "absent" },
    { regexp: "^", line: "a" },
  ])("rejects a pattern that matches every line: %j", (settings) => {
    expect(validateConfig(lineKind, lineObject(settings))).toMatchObject([
      { severity: "error", summary: "Regular expression matches every line" },
    ]);
  });
  test("warns if the pattern does not match the configured line", () => {
    const warned = [{ severity: "warning", summary: "Regular expression does not match the line" }];
    expect(validateConfig(lineKind, lineObject({ line: "b=1", regexp: "^a=" }))).toMatchObject(warned);
    expect(
      validateConfig(lineKind, lineObject({ line: "b=1", regexp: "^a=", state: "present" })),
    ).toMatchObject(warned);
    expect(validateConfig(lineKind, lineObject({ line: "a=1", regexp: "^#?a=" }))).toEqual([]);
    expect(validateConfig(lineKind, lineObject({ line: "b=1", regexp: "^a=", state: "absent" }))).toEqual([]);
    expect(validateConfig(lineKind, lineObject({ line: "b\\1", regexp: "^(a)", backrefs: true }))).toEqual(
      [],
    );
  });
  test.each<PlainObject>([
    { line: "a" },
    { regexp: "^a", state: "absent" },
    { line: "\\1\\g<1>\\\\", regexp: "(a)", backrefs: true },
  ])("accepts %j", (settings) => {
    expect(validateConfig(lineKind, lineObject(settings))).toEqual([]);
  });
  test.each([
    ["regexp", "(a"],
    ["line", "a\nb"],
    ["insert_after", "*"],
  ])("rejects %s = %j", (name, value) => {
    expect(lineKind.schema.attributes[name]?.check?.(value, showValues)).toEqual(expect.any(String));
  });
  test("accepts BOF as an anchor", () => {
    expect(lineKind.schema.attributes.insert_before?.check?.("BOF", showValues)).toBeUndefined();
  });
});
