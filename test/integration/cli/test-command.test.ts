/** Checks the output formats of `conn3x test`, `conn3x init -module`, and the guide's commands, all with mock hosts. */
import { execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";
import { followPage } from "./follow-page.ts";

vi.setConfig({ testTimeout: 60_000 });

let program: Program;
let directory: string;

beforeAll(async () => {
  program = await bundleProgram();
}, 180_000);

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-test-command-"));
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

const run = (...args: string[]) => program.run(args, { cwd: directory });
const write = (path: string, text: string): void => writeFileSync(join(directory, path), text);
const read = (path: string): string => readFileSync(join(directory, path), "utf8");

describe("a file with a run of each status", () => {
  const path = "tests/a.circuittest.hcl";
  const failingRun = `run "bad" {
  assert {
    condition     = output.a == 2
    error_message = "no <b> & ]]> \\u001b[2J\\uffff"
  }
}
`;

  beforeEach(() => {
    mkdirSync(join(directory, "tests"));
    write(
      "main.circuit.hcl",
      `variable "a" { default = 1 }
output "a" { value = var.a }
circuit "m" {
  step "motd" {
    file {
      path    = "/etc/motd"
      content = "hello"
    }
  }
  step "never" {
    when = var.a == 3
    directory { path = "/srv/never" }
  }
}
`,
    );
    write(path, `run "ok" {}\n${failingRun}run "err" {\n  variables { a = var.b }\n}\nrun "after" {}\n`);
  });

  // The expected lines, statuses and counts are those of `tofu test` and `terraform test` for the same runs.
  test("prints a line for each run, and escapes the failures", async () => {
    const { status, stdout, stderr } = await run("test");
    expect(stdout.split("\n").filter(Boolean)).toEqual([
      `${path}... in progress`,
      '  run "ok"... pass',
      '  run "bad"... fail',
      '  run "err"... fail',
      '  run "after"... skip',
      `${path}... fail`,
      "Failure! 1 passed, 2 failed, 1 skipped.",
    ]);
    expect(stderr).toContain("output.a is 1");
    expect(stderr).toContain("no <b> & ]]> ␛[2J");
    expect(status).toBe(1);
    expect(readdirSync(directory).sort()).toEqual(["main.circuit.hcl", "tests"]);
  });

  test("prints the plans with -verbose, and the unexercised steps", async () => {
    write(path, 'run "ok" {}\n');
    const { stdout } = await run("test", "-verbose");
    expect(stdout).toMatch(/run "ok"\.\.\. pass\n[\s\S]*\+ content hello/);
    expect(stdout).toContain("Not exercised by any run: step.never\n");
  });

  test("prints only JSON lines with -json", async () => {
    const { status, stdout, stderr } = await run("test", "-json");
    const lines = stdout
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line));
    const inRun = (name: string) => ({ "@testfile": path, "@testrun": name });
    expect(lines).toMatchObject([
      { type: "version" },
      {
        "@message": "Found 1 file and 4 run blocks",
        test_abstract: { [path]: ["ok", "bad", "err", "after"] },
      },
      {
        ...inRun("ok"),
        "@message": '  "ok"... pass',
        type: "test_run",
        test_run: { path, run: "ok", status: "pass" },
      },
      { ...inRun("bad"), test_run: { status: "fail" } },
      { ...inRun("bad"), "@level": "error", diagnostic: { summary: "Test assertion failed" } },
      { ...inRun("err"), test_run: { status: "error" } },
      { ...inRun("err"), type: "diagnostic" },
      { ...inRun("after"), test_run: { status: "skip" } },
      { "@message": `${path}... fail`, test_file: { path, status: "error" } },
      { test_summary: { status: "error", passed: 1, failed: 1, errored: 1, skipped: 1 } },
    ]);
    expect([status, stderr]).toEqual([1, ""]);
  });

  /** Parses the report with Python, and returns the name, the outcome and the text of each case. */
  function readCases(): string[][] {
    const script = `import json, sys, xml.etree.ElementTree as tree
cases = tree.parse(sys.stdin).findall("testsuite/testcase")
print(json.dumps([[case.get("name"), "".join(one.tag for one in case), "".join(case.itertext())] for case in cases]))`;
    return JSON.parse(
      execFileSync("python3", ["-c", script], { input: read("report.xml"), encoding: "utf8" }),
    );
  }

  test("writes well-formed JUnit XML, also with -untrusted", async () => {
    await run("test", "-untrusted", "-junit-xml=report.xml");
    expect(readCases()).toEqual([
      ["ok", "", ""],
      ["bad", "failure", expect.stringContaining("no <b> & ]]> ␛[2J\ufffd")],
      ["err", "error", expect.stringContaining("var.b")],
      ["after", "skipped", ""],
    ]);
    expect(read("report.xml")).toContain(`name="${path}" tests="4" skipped="1" failures="1" errors="1"`);
  });

  test("reports an invalid test file in the JUnit XML", async () => {
    write(path, "run {");
    expect((await run("test", "-junit-xml=report.xml")).status).toBe(1);
    expect(readCases()).toEqual([[expect.any(String), "error", expect.stringContaining(path)]]);
  });

  test("fails if there are no tests", async () => {
    rmSync(join(directory, path));
    const { status, stderr } = await run("test");
    expect([status, stderr]).toEqual([1, expect.stringContaining(".circuittest.hcl")]);
  });
});

describe("init -module", () => {
  test("creates a formatted module whose tests pass", async () => {
    expect((await run("init", "-module", "modules/2 my-site")).status).toBe(0);
    expect(await run("fmt", "-check", "-recursive")).toMatchObject({ status: 0, stdout: "" });
    const { status, stdout, stderr } = await run("-chdir=modules/2 my-site", "test");
    expect([status, stderr]).toEqual([0, ""]);
    expect(stdout).toMatch(/\.\.\. pass\n\nSuccess! 2 passed, 0 failed\.\n$/);
  });

  test("writes nothing if one of the files exists", async () => {
    write("README.md", "mine");
    expect((await run("init", "-module")).stderr).toContain("README.md already exists");
    expect([readdirSync(directory), read("README.md")]).toEqual([["README.md"], "mine"]);
  });

  test("is required for a directory argument", async () => {
    expect(await run("init", "site")).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("Conflicting options"),
    });
    expect(existsSync(join(directory, "site"))).toBe(false);
  });
});

test("fmt formats test files", async () => {
  write("a.circuittest.hcl", 'run "a" {\ncommand=plan\n}\n');
  await run("fmt");
  expect(read("a.circuittest.hcl")).toBe('run "a" {\n  command = plan\n}\n');
});

test("the guide finds a missing notify", async () => {
  const statuses: unknown[] = [];
  await followPage("guides/testing.md", {
    directory,
    ours: (text) => text,
    async run(args) {
      // The guide asks the reader to make this edit after the first command.
      if (statuses.length === 1)
        write(
          "main.circuit.hcl",
          read("main.circuit.hcl").replace('step "config" {', "$&\nnotify = [handler.reload]"),
        );
      const { status, stdout } = await run(...args);
      statuses.push(status);
      return stdout;
    },
  });
  expect(statuses).toEqual([1, 0]);
});
