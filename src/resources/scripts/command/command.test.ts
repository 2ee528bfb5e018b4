import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { takeCauseLines } from "../../../diagnostics/failure-cause.ts";
import type { PlainObject } from "../../../values/plain-data.ts";
import { showValues } from "../../../values/schema/schema.ts";
import { type ReadResult, ResponseError } from "../../framework/fact-query.ts";
import { toReadRequest, validateConfig, withDefaults } from "../../framework/hook-requests.ts";
import type { CommandResponse } from "../../framework/operation.ts";
import { buildApplyOperations } from "../../framework/step-lifecycle.ts";
import { commandKind } from "./command.ts";
import { buildInvocation, buildMaskedInvocation, commandText } from "./invocation.ts";
import type { RunConditionResults } from "./run-conditions.ts";

const nullSettings: PlainObject = Object.fromEntries(
  Object.keys(commandKind.schema.attributes).map((name) => [name, null]),
);
const commandObject = (settings: PlainObject): PlainObject => ({ ...nullSettings, run: "true", ...settings });
const present = (facts: RunConditionResults): ReadResult<RunConditionResults> => ({
  state: "present",
  facts,
});
const commandResponse = (status: number, stdout = "", stderr = "") => ({
  status,
  stdout: Buffer.from(stdout),
  stderr: Buffer.from(stderr),
});

describe("operate", () => {
  test.each<[string, PlainObject, RunConditionResults, PlainObject | undefined, boolean]>([
    ["runs a new command", {}, {}, undefined, true],
    ["skips a command that has already run", {}, {}, {}, false],
    ["runs again when the command changes", { run: "false" }, {}, {}, true],
    [
      "runs again when a trigger changes",
      { triggers: { config: "b" } },
      {},
      { triggers: { config: "a" } },
      true,
    ],
    [
      "does not run again when the triggers are unchanged",
      { triggers: { config: "a" } },
      {},
      { triggers: { config: "a" } },
      false,
    ],
    [
      "runs again when an environment variable changes",
      { environment: { A: "2" } },
      {},
      { environment: { A: "1" } },
      true,
    ],
    ["does not run again when only the timeout changes", { timeout: 9 }, {}, { timeout: 8 }, false],
    [
      "skips a new command if the path in creates exists",
      { creates: "/x" },
      { created: true },
      undefined,
      false,
    ],
    [
      "runs a new command if the path in creates is missing",
      { creates: "/x" },
      { created: false },
      undefined,
      true,
    ],
    ["skips a new command if unless succeeds", { unless: "u" }, { unless: 0 }, undefined, false],
    ["runs a new command if unless fails", { unless: "u" }, { unless: 1 }, undefined, true],
    ["skips a new command if only_if fails", { only_if: "o" }, { onlyIf: 3 }, undefined, false],
    [
      "ignores a changed trigger if the path in creates exists",
      { triggers: { a: "b" } },
      { created: true },
      {},
      false,
    ],
  ])("%s", (_, settings, facts, prior, runs) => {
    const before = prior === undefined ? undefined : commandObject(prior);
    expect(
      buildApplyOperations(commandKind, {
        object: commandObject(settings),
        found: present(facts),
        prior: before,
      }),
    ).toHaveLength(runs ? 1 : 0);
  });

  test.each<[string, RunConditionResults]>([
    ["creates", { created: true }],
    ["unless", { unless: 0 }],
    ["only_if", { onlyIf: 1 }],
  ])("fails if %s skips a command whose sensitive output is not stored yet", (name, facts) => {
    const object = commandObject({ [name]: "/x", sensitive: true, store_sensitive_stdout: true });
    const operate = (prior?: PlainObject) =>
      buildApplyOperations(commandKind, { object, found: present(facts), prior });
    for (const prior of [undefined, object])
      expect(operate(prior)).toMatchObject([{ do: "refuse", detail: expect.stringContaining(`"${name}"`) }]);
    expect(operate({ ...object, sensitive_stdout: "" })).toEqual([]);
  });

  test("passes stdin, timeout and success_codes to the operation", () => {
    const settings = { stdin: "in", timeout: 5, success_codes: [0, 2] };
    expect(
      buildApplyOperations(commandKind, { object: commandObject(settings), found: present({}) }),
    ).toMatchObject([{ do: "command", stdin: Buffer.from("in"), timeout: 5, accept: [0, 2] }]);
  });
});

test("refuses to run the command if its guards could not be evaluated", () => {
  const unreadable = { state: "unreadable", why: "could not be read in time" } as const;
  expect(
    buildApplyOperations(commandKind, { object: commandObject({ unless: "sleep 9" }), found: unreadable }),
  ).toMatchObject([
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
  [{ created: false }, 'the path in "creates" does not exist'],
  [{ unless: 3 }, 'the "unless" script still exits with status 3'],
])("names the guard that is still unmet after a successful run: %j", (facts, cause) => {
  expect(
    commandKind.execution?.explainMismatch?.({
      settings: withDefaults(commandKind, commandObject({})),
      after: present(facts),
      hidesValues: false,
    }),
  ).toContain(cause);
});

describe("exists", () => {
  test.each<[string, RunConditionResults, PlainObject, boolean]>([
    ["is true for a command without guards that has run", {}, { ran: true }, true],
    ["is true if the path in creates exists", { created: true }, { ran: true }, true],
    ["is false if the path in creates was deleted", { created: false }, { ran: true }, false],
    ["is false if unless no longer succeeds", { unless: 1 }, { ran: true }, false],
    [
      "is true if unless succeeds although the path in creates is missing",
      { created: false, unless: 0 },
      { ran: true },
      true,
    ],
    ["is true for a postponed command while only_if still fails", { onlyIf: 1 }, { ran: false }, true],
    ["is false for a postponed command once only_if succeeds", { onlyIf: 0 }, { ran: false }, false],
    [
      "is true for a command that has run, even if only_if still succeeds",
      { onlyIf: 0 },
      { ran: true },
      true,
    ],
  ])("%s", (_, facts, object, expected) => {
    expect(
      commandKind.read.exists?.({
        ...toReadRequest(commandKind, commandObject(object), facts),
        wasCreated: undefined,
      }),
    ).toBe(expected);
  });
});

describe("outcome", () => {
  const outcome = (settings: PlainObject, responses: readonly CommandResponse[], prior?: PlainObject) =>
    commandKind.execution?.result?.({
      settings: withDefaults(commandKind, commandObject(settings)),
      responses,
      prior: prior && withDefaults(commandKind, prior),
    });

  test("records the output and exit status", () => {
    expect(outcome({}, [commandResponse(2, "out\n", "err")])).toEqual({
      attributes: { stdout: "out\n", sensitive_stdout: null, stderr: "err", exit_code: 2, ran: true },
      changed: true,
    });
  });
  test("does not record sensitive output", () => {
    expect(outcome({ sensitive: true }, [commandResponse(0, "out")])?.attributes).toMatchObject({
      stdout: null,
      ran: true,
    });
  });
  test("masks long output before truncating it to the last 256 KiB", () => {
    const settings = { secret_environment: { TOKEN: "s3cr3t-token" } };
    // Truncating first would split the secret and leave its last 6 bytes unmasked.
    const long = `s3cr3t-token${"x".repeat(256 * 1024 - 6)}`;
    const stdout = String(outcome(settings, [commandResponse(0, long)])?.attributes.stdout);
    expect(stdout).not.toContain("token");
    const notice = "(not shown: all but the last 256 KiB)\n";
    expect(Buffer.byteLength(stdout)).toBe(notice.length + 256 * 1024);
    const wide = `é${"x".repeat(256 * 1024 - 1)}`;
    expect(outcome({}, [commandResponse(0, wide)])?.attributes.stdout).toBe(
      notice + "x".repeat(256 * 1024 - 1),
    );
  });
  test("does not store output whose start was discarded in the middle of a secret", () => {
    const response = {
      ...commandResponse(0, `token${"s3cr3t-token".repeat(30_000)}`),
      truncated: true as const,
    };
    const stored = outcome({ secret_environment: { TOKEN: "s3cr3t-token" } }, [response]);
    expect(stored?.attributes.stdout).toBe("(not shown: it is too long to be masked)");
  });
  test.each([
    ["password", "password"],
    ["a123", "a123"],
  ])("stores the sensitive output %j of a command with a short secret as %j", (output, stored) => {
    const settings = { sensitive: true, store_sensitive_stdout: true, secret_environment: { PIN: "123" } };
    expect(outcome(settings, [commandResponse(0, output)])?.attributes.sensitive_stdout).toBe(stored);
  });
  test("keeps the previous output if the command was skipped", () => {
    const before = commandObject({ stdout: "old", exit_code: 0, ran: true });
    expect(outcome({}, [], before)?.attributes).toMatchObject({ stdout: "old", exit_code: 0, ran: true });
    expect(outcome({}, [])?.attributes).toEqual({
      stdout: null,
      sensitive_stdout: null,
      stderr: null,
      exit_code: null,
      ran: false,
    });
  });
  test("reports a change only if the output matches changed_when", () => {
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

    test("passes argv literally, and expands only variables and home directories on request", () => {
      const plain = ["", "a  b", "it's; `id` $(id) *", "a~", "~;id", "$1 $IFS ${UNSET}"];
      const print = (expand_argv: boolean) =>
        runs({
          run: null,
          argv: ["printf", "%s|", ...plain, "~", "~/a b", "$A-${A}"],
          expand_argv,
          environment: { HOME: "/h", A: "* $HOME" },
        });
      expect(print(false)).toBe(`${plain.join("|")}|~|~/a b|$A-\${A}|`);
      expect(print(true)).toBe(`${plain.join("|")}|/h|/h/a b|* $HOME-* $HOME|`);
      expect(runs({ run: null, argv: ["eval", "echo a"] })).toBe("");
    });

    test("applies the environment, working directory and standard input", () => {
      const settings = {
        run: 'printf "%s|" "$A" "$B" "$PWD"; cat',
        environment: { A: "it's $HOME" },
        secret_environment: { B: 'a\nb"' },
        cwd: root,
      };
      expect(runs(settings, "in")).toBe(`it's $HOME|a\nb"|${root}|in`);
    });

    test("does not export a variable whose value is null", () => {
      const settings = {
        run: 'echo "${A-unset} ${B-unset}"',
        environment: { A: null },
        secret_environment: { B: null },
      };
      expect(runs(settings)).toBe("unset unset\n");
      expect(buildMaskedInvocation(commandObject(settings), "true")).not.toContain("export");
    });

    test("runs in the home directory by default, or in / if the home directory is missing", () => {
      expect(run(`HOME=${root}\n${buildInvocation(commandObject({ run: "pwd" }), "pwd")}`).stdout).toBe(
        `${root}\n`,
      );
      expect(run(`HOME=/nowhere\n${buildInvocation(commandObject({ run: "pwd" }), "pwd")}`).stdout).toBe(
        "/\n",
      );
    });

    test("exits with status 126 if the working directory does not exist", () => {
      expect(run(buildInvocation(commandObject({ cwd: "/nowhere" }), "echo ran"))).toMatchObject({
        status: 126,
        stdout: "",
      });
    });

    test("pipes a script to the configured interpreter", () => {
      expect(runs({ run: null, script: "s/a/b/\ns/b/c/", interpreter: ["cat", "-"] })).toBe(
        "s/a/b/\ns/b/c/\n",
      );
    });

    test("runs the command directly if user is the current user", () => {
      const me = run("id -un").stdout.trim();
      expect(runs({ run: "cat; exit 3", user: me }, "in")).toBe("in");
    });

    test("exits with status 126 if the user does not exist", () => {
      const { status, stdout } = run(buildInvocation(commandObject({ user: "nobody-at-all" }), "echo ran"));
      expect({ status, stdout }).toEqual({ status: 126, stdout: "" });
    });

    test("checks the creates paths of all commands in one query", () => {
      const subjects = [join(root, "there"), null, join(root, "missing")];
      const { stdout } = run(commandKind.read.query.buildScript(subjects).text);
      expect(commandKind.read.query.parse(Buffer.from(stdout), subjects)).toEqual([
        present({ created: true }),
        present({}),
        present({ created: false }),
      ]);
      expect(commandKind.read.query.buildScript([null]).text).toBe("");
    });

    test.each<[string, PlainObject, RunConditionResults]>([
      ["reports status 0 if both succeed", { unless: "true", only_if: "true" }, { unless: 0, onlyIf: 0 }],
      [
        "reports the exit status of each guard",
        { unless: "exit 3", only_if: "(exit 4)" },
        { unless: 3, onlyIf: 4 },
      ],
      ["ignores the output of a guard", { unless: 'echo "conn3x-unless 7"' }, { unless: 0 }],
    ])("guards: %s", (_, settings, facts) => {
      expect(
        commandKind.read.followUp?.parse({
          response: commandResponse(0, run(guardScript(settings)).stdout),
          facts: {},
        }),
      ).toEqual(facts);
    });

    // The Bash 3.2 of macOS reports a syntax error with another exit status.
    test.runIf(process.platform === "linux")("guards: treats a syntax error as a failure", () => {
      const { stdout } = run(guardScript({ unless: "fi", only_if: "true" }));
      expect(commandKind.read.followUp?.parse({ response: commandResponse(0, stdout), facts: {} })).toEqual({
        unless: 2,
        onlyIf: 0,
      });
    });

    test("throws if the shell is killed before the guards finish", () => {
      const { stdout } = run(guardScript({ unless: "true", only_if: "kill -9 $$" }));
      expect(() =>
        commandKind.read.followUp?.parse({ response: commandResponse(137, stdout), facts: {} }),
      ).toThrow(ResponseError);
    });
  });

  function guardScript(settings: PlainObject): string {
    const probe = commandKind.read.followUp?.buildProbe({
      ...toReadRequest(commandKind, commandObject(settings), {}),
      purpose: "refresh",
    });
    if (probe?.type !== "command") throw new Error("a command was expected");
    return probe.script;
  }

  test("does not run the guards if the path in creates exists, or during a plan check", () => {
    const object = commandObject({ unless: "true" });
    expect(
      commandKind.read.followUp?.buildProbe({
        ...toReadRequest(commandKind, object, { created: true }),
        purpose: "refresh",
      }),
    ).toBeUndefined();
    expect(
      commandKind.read.followUp?.buildProbe({
        ...toReadRequest(commandKind, object, {}),
        purpose: "plan_check",
      }),
    ).toBeUndefined();
  });
});

describe("check", () => {
  test.each<[string, PlainObject]>([
    ["Missing command", { run: null }],
    ["Interpreter requires a script", { interpreter: ["bash"] }],
    ["Standard input is already in use", { run: null, script: "x", interpreter: ["bash"], stdin: "in" }],
    ["Script has Windows line endings", { run: "a\r\nb" }],
  ])("%s", (summary, settings) => {
    expect(validateConfig(commandKind, commandObject(settings))).toMatchObject([{ summary }]);
  });
  test.each<[PlainObject, string]>([
    [{ run: "mkdir a\r\ncd a\r\n" }, "error"],
    [{ run: "printf 'a\r\n'" }, "warning"],
    [{ run: null, script: "print(1)\r\n", interpreter: ["python3"] }, "warning"],
  ])("reports the line endings of %j as a problem of severity %s", (settings, severity) => {
    expect(validateConfig(commandKind, commandObject(settings))).toMatchObject([{ severity }]);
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
  ])("rejects %s = %j", (name, value) => {
    expect(commandKind.schema.attributes[name]?.check?.(value as never, showValues)).toEqual(
      expect.any(String),
    );
  });
});
