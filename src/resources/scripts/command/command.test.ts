import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { takeCauseLines } from "../../../diagnostics/failure-cause.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { showValues } from "../../../values/schema/schema.ts";
import { type ReadResult, ResponseError } from "../../framework/fact-query.ts";
import type { CommandResponse } from "../../framework/operation.ts";
import { commandKind } from "./command.ts";
import type { GuardFacts } from "./guards.ts";
import { buildInvocation, buildMaskedInvocation, commandText } from "./invocation.ts";

const nullSettings: PlainObject = Object.fromEntries(
  Object.keys(commandKind.schema.attributes).map((name) => [name, null]),
);
const commandObject = (settings: PlainObject): PlainObject => ({ ...nullSettings, run: "true", ...settings });
const present = (facts: GuardFacts): ReadResult<GuardFacts> => ({ state: "present", facts });
const commandResponse = (status: number, stdout = "", stderr = "") => ({
  status,
  stdout: Buffer.from(stdout),
  stderr: Buffer.from(stderr),
});

describe("operate", () => {
  test.each<[string, PlainObject, GuardFacts, PlainObject | undefined, boolean]>([
    ["a new one", {}, {}, undefined, true],
    ["one that has run", {}, {}, {}, false],
    ["another text", { run: "false" }, {}, {}, true],
    ["another trigger", { triggers: { config: "b" } }, {}, { triggers: { config: "a" } }, true],
    ["the same trigger", { triggers: { config: "a" } }, {}, { triggers: { config: "a" } }, false],
    ["another variable", { environment: { A: "2" } }, {}, { environment: { A: "1" } }, true],
    ["another time limit", { timeout: 9 }, {}, { timeout: 8 }, false],
    ["a new one whose work is there", { creates: "/x" }, { created: true }, undefined, false],
    ["a new one whose work is missing", { creates: "/x" }, { created: false }, undefined, true],
    ["a new one where unless holds", { unless: "u" }, { unless: 0 }, undefined, false],
    ["a new one where unless fails", { unless: "u" }, { unless: 1 }, undefined, true],
    ["a new one that cannot run", { only_if: "o" }, { onlyIf: 3 }, undefined, false],
    ["a trigger, where the work is there", { triggers: { a: "b" } }, { created: true }, {}, false],
  ])("%s", (_, settings, facts, prior, runs) => {
    const before = prior === undefined ? undefined : commandObject(prior);
    expect(commandKind.operate(commandObject(settings), present(facts), before)).toHaveLength(runs ? 1 : 0);
  });

  test("hands on input, time limit and which statuses are fine", () => {
    const settings = { stdin: "in", timeout: 5, success_codes: [0, 2] };
    expect(commandKind.operate(commandObject(settings), present({}))).toMatchObject([
      { do: "command", stdin: Buffer.from("in"), timeout: 5, accept: [0, 2] },
    ]);
  });
});

test("is not run when its guards did not tell", () => {
  const unreadable = { state: "unreadable", why: "could not be read in time" } as const;
  expect(commandKind.operate(commandObject({ unless: "sleep 9" }), unreadable)).toMatchObject([
    { do: "refuse", detail: "On the host, the command's condition could not be read in time." },
  ]);
});

test.each([
  [{ cwd: "/no/such/directory" }, true],
  [{ user: "nosuchuser" }, true],
  [{ cwd: "/" }, false],
])("reports the cause not-started only if the preparation for %j fails", (settings, isReported) => {
  const { status, stderr } = spawnSync("/bin/sh", ["-c", buildInvocation(settings, "exit 126")], {
    encoding: "utf8",
  });
  expect([status, takeCauseLines(stderr).cause]).toEqual([126, isReported ? "not-started" : undefined]);
});

test.each([
  [{ created: false }, "the path in creates does not exist"],
  [{ unless: 3 }, "unless still exits with status 3"],
])("names the guard that is still unmet after a successful run: %j", (facts, cause) => {
  expect(commandKind.explainMismatch?.(commandObject({}), present(facts), showValues)).toContain(cause);
});

describe("exists", () => {
  test.each<[string, GuardFacts, PlainObject, boolean]>([
    ["without guards it has run", {}, { ran: true }, true],
    ["its work is there", { created: true }, { ran: true }, true],
    ["its work is gone", { created: false }, { ran: true }, false],
    ["unless does not hold any more", { unless: 1 }, { ran: true }, false],
    ["one of the two is enough", { created: false, unless: 0 }, { ran: true }, true],
    ["it is still not possible", { onlyIf: 1 }, { ran: false }, true],
    ["it has become possible", { onlyIf: 0 }, { ran: false }, false],
    ["it has run, and would be possible again", { onlyIf: 0 }, { ran: true }, true],
  ])("%s", (_, facts, object, expected) => {
    expect(commandKind.exists?.(facts, commandObject(object))).toBe(expected);
  });
});

describe("outcome", () => {
  const outcome = (settings: PlainObject, responses: readonly CommandResponse[], prior?: PlainObject) =>
    commandKind.outcome?.(commandObject(settings), responses, prior);

  test("what it printed", () => {
    expect(outcome({}, [commandResponse(2, "out\n", "err")])).toEqual({
      attributes: { stdout: "out\n", stderr: "err", exit_code: 2, ran: true },
      changed: true,
    });
  });
  test("nothing of what is sensitive", () => {
    expect(outcome({ sensitive: true }, [commandResponse(0, "out")])?.attributes).toMatchObject({
      stdout: null,
      ran: true,
    });
  });
  test("the end of what is long, masked before it is cut", () => {
    const settings = { secret_environment: { TOKEN: "s3cr3t-token" } };
    // The cut goes through the secret, which leaves its last 6 bytes.
    const long = `s3cr3t-token${"x".repeat(256 * 1024 - 6)}`;
    const stdout = String(outcome(settings, [commandResponse(0, long)])?.attributes.stdout);
    expect(stdout).not.toContain("token");
    expect(Buffer.byteLength(stdout)).toBe(256 * 1024);
    const wide = `é${"x".repeat(256 * 1024 - 1)}`;
    expect(outcome({}, [commandResponse(0, wide)])?.attributes.stdout).toBe("x".repeat(256 * 1024 - 1));
  });
  test("what it printed last, when it was not run", () => {
    const before = commandObject({ stdout: "old", exit_code: 0, ran: true });
    expect(outcome({}, [], before)?.attributes).toMatchObject({ stdout: "old", exit_code: 0, ran: true });
    expect(outcome({}, [])?.attributes).toEqual({ stdout: null, stderr: null, exit_code: null, ran: false });
  });
  test("changed_when says what a change is", () => {
    expect(outcome({ changed_when: "^changed" }, [commandResponse(0, "unchanged\n")])?.changed).toBe(false);
    expect(outcome({ changed_when: "^changed" }, [commandResponse(0, "changed\n")])?.changed).toBe(true);
  });
});

describe("in a shell", () => {
  let root: string;
  beforeAll(() => {
    root = mkdtempSync(join(tmpdir(), "conn3x-command-"));
    writeFileSync(join(root, "there"), "");
  });
  afterAll(() => rmSync(root, { recursive: true, force: true }));
  const shells = [["/bin/sh"], ["/bin/bash", "--posix"], ["busybox", "sh"]].filter(
    ([program]) => spawnSync("sh", ["-c", `command -v ${program}`]).status === 0,
  );

  describe.each(shells)("%s", (program, ...args) => {
    const run = (script: string, input = "") =>
      spawnSync(program!, [...args, "-c", script], { input, encoding: "utf8" });
    const runs = (settings: PlainObject, input?: string) => {
      const object = commandObject(settings);
      return run(buildInvocation(object, commandText(object)), input).stdout;
    };

    test("variables, directory, input", () => {
      const settings = {
        run: 'printf "%s|" "$A" "$B" "$PWD"; cat',
        environment: { A: "it's $HOME" },
        secret_environment: { B: 'a\nb"' },
        cwd: root,
      };
      expect(runs(settings, "in")).toBe(`it's $HOME|a\nb"|${root}|in`);
    });

    test("a variable without a value is left out", () => {
      const settings = {
        run: 'echo "${A-unset} ${B-unset}"',
        environment: { A: null },
        secret_environment: { B: null },
      };
      expect(runs(settings)).toBe("unset unset\n");
      expect(buildMaskedInvocation(commandObject(settings), "true")).not.toContain("export");
    });

    test("without a directory, at home", () => {
      expect(run(`HOME=${root}\n${buildInvocation(commandObject({ run: "pwd" }), "pwd")}`).stdout).toBe(
        `${root}\n`,
      );
      expect(run(`HOME=/nowhere\n${buildInvocation(commandObject({ run: "pwd" }), "pwd")}`).stdout).toBe(
        "/\n",
      );
    });

    test("a directory that is missing", () => {
      expect(run(buildInvocation(commandObject({ cwd: "/nowhere" }), "echo ran"))).toMatchObject({
        status: 126,
        stdout: "",
      });
    });

    test("a script for another program", () => {
      expect(runs({ run: null, script: "s/a/b/\ns/b/c/", interpreter: ["cat", "-"] })).toBe(
        "s/a/b/\ns/b/c/\n",
      );
    });

    test("as the user that acts anyway", () => {
      const me = run("id -un").stdout.trim();
      expect(runs({ run: "cat; exit 3", user: me }, "in")).toBe("in");
    });

    test("as a user that does not exist", () => {
      const { status, stdout } = run(buildInvocation(commandObject({ user: "nobody-at-all" }), "echo ran"));
      expect({ status, stdout }).toEqual({ status: 126, stdout: "" });
    });

    test("what it creates, in one question", () => {
      const subjects = [join(root, "there"), null, join(root, "missing")];
      const { stdout } = run(commandKind.facts.buildScript(subjects).text);
      expect(commandKind.facts.parse(Buffer.from(stdout), subjects)).toEqual([
        present({ created: true }),
        present({}),
        present({ created: false }),
      ]);
      expect(commandKind.facts.buildScript([null]).text).toBe("");
    });

    test.each<[string, PlainObject, GuardFacts]>([
      ["both hold", { unless: "true", only_if: "true" }, { unless: 0, onlyIf: 0 }],
      ["statuses are told", { unless: "exit 3", only_if: "(exit 4)" }, { unless: 3, onlyIf: 4 }],
      ["a syntax error is a failure", { unless: "fi", only_if: "true" }, { unless: 2, onlyIf: 0 }],
      ["output does not matter", { unless: 'echo "conn3x-unless 7"' }, { unless: 0 }],
    ])("guards: %s", (_, settings, facts) => {
      expect(commandKind.followUp?.parse(commandResponse(0, run(guardScript(settings)).stdout), {})).toEqual(
        facts,
      );
    });

    test("guards that do not come to an end tell nothing", () => {
      const { stdout } = run(guardScript({ unless: "true", only_if: "kill -9 $$" }));
      expect(() => commandKind.followUp?.parse(commandResponse(137, stdout), {})).toThrow(ResponseError);
    });
  });

  function guardScript(settings: PlainObject): string {
    const probe = commandKind.followUp?.buildProbe({}, commandObject(settings), "refresh");
    if (probe?.type !== "command") throw new Error("a command was expected");
    return probe.script;
  }

  test("guards are not run where what it creates is there, nor while a plan is checked", () => {
    const object = commandObject({ unless: "true" });
    expect(commandKind.followUp?.buildProbe({ created: true }, object, "refresh")).toBeUndefined();
    expect(commandKind.followUp?.buildProbe({}, object, "plan_check")).toBeUndefined();
  });
});

describe("check", () => {
  test.each<[string, PlainObject]>([
    ["Missing command", { run: null }],
    ["Interpreter requires a script", { interpreter: ["bash"] }],
    ["Standard input is already in use", { run: null, script: "x", interpreter: ["bash"], stdin: "in" }],
    ["Script has Windows line endings", { run: "a\r\nb" }],
  ])("%s", (summary, settings) => {
    expect(commandKind.check!(commandObject(settings))).toMatchObject([{ summary }]);
  });
  test.each<[string, unknown]>([
    ["run", " "],
    ["environment", { "A-B": "x" }],
    ["secret_environment", { "1A": "x" }],
    ["user", "root; reboot"],
    ["cwd", "srv"],
    ["success_codes", []],
    ["success_codes", [256]],
    ["timeout", 0],
    ["creates", "x"],
    ["changed_when", "("],
  ])("%s cannot be %j", (name, value) => {
    expect(commandKind.schema.attributes[name]?.check?.(value as never, showValues)).toEqual(
      expect.any(String),
    );
  });
});
