import { hash } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { maskOutput } from "../../diagnostics/program-output.ts";
import { createRedactor } from "../../diagnostics/redactor.ts";
import { script } from "../../host/shell/script.ts";
import { HostError } from "../../host/ssh/host-error.ts";
import type { Session } from "../../host/ssh/index.ts";
import type { CommandOperation, Operation, ScriptOperation } from "../../resources/framework/operation.ts";
import { clearSecretRegistry } from "../../values/secrets/secret-registry.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";
import { hostError } from "../hosts/host-diagnostics.ts";
import { InstanceFailure } from "../provider-context.ts";
import { scriptedSession } from "../testing/session.ts";
import { type OperationRunState, performOperations } from "./perform-operations.ts";

const operation = (more: Partial<ScriptOperation> = {}): ScriptOperation => ({
  do: "script",
  script: script`mkdir /srv`,
  purpose: "make the directory /srv",
  dedicatedChannel: false,
  ...more,
});
const command = (more: Partial<CommandOperation> = {}): CommandOperation => ({
  do: "command",
  script: "app migrate",
  purpose: "run the command",
  subject: "the command",
  written: "app migrate",
  accept: [0],
  shown: (output) => output.replace("secret", "(secret)"),
  ...more,
});
const perform = (
  session: Session,
  operations: readonly Operation[],
  progress: OperationRunState,
  onQueued?: () => void,
) => performOperations(getHousekeepingWriter(session), operations, progress, onQueued);
const failureDetail = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => expect.fail("a failure was expected"),
    (error: unknown) =>
      error instanceof InstanceFailure
        ? maskOutput(error.diagnostic.detail, () => ({ texts: [], publicText: "" }), createRedactor())
        : String(error),
  );

describe("performOperations", () => {
  test("runs operations in order, with a separate channel for long scripts and user commands", async () => {
    const session = scriptedSession([{}, {}, { stdout: "done" }]);
    const progress = { done: 0 };
    const answers = await perform(
      session,
      [operation(), operation({ dedicatedChannel: true }), command()],
      progress,
    );
    expect(session.log).toEqual(["act mkdir /srv", "run mkdir /srv", "run app migrate"]);
    expect(progress.done).toBe(3);
    expect(answers.map(({ stdout }) => stdout.toString())).toEqual(["", "", "done"]);
  });

  test("calls onLastQueued only if the last operation is queued in the fact shell", async () => {
    const session = scriptedSession();
    const queued: string[][] = [];
    const note = () => queued.push([...session.log]);
    await perform(
      session,
      [operation({ dedicatedChannel: true }), operation(), operation()],
      { done: 0 },
      note,
    );
    expect(queued).toEqual([["run mkdir /srv", "act mkdir /srv", "act mkdir /srv"]]);
    await perform(session, [operation(), operation({ dedicatedChannel: true })], { done: 0 }, note);
    await perform(session, [operation(), command()], { done: 0 }, note);
    expect(queued).toHaveLength(1);
  });

  test("stops at the first failure and counts the completed operations", async () => {
    const session = scriptedSession([{}, { status: 1, stderr: "mkdir: no space\n" }]);
    const progress = { done: 0 };
    const work = perform(session, [operation(), operation({ advice: "Free some." }), operation()], progress);
    expect(await failureDetail(work)).toBe(
      "192.0.2.1: could not make the directory /srv (exit status 1). The output was:\n  mkdir: no space\nFree some.",
    );
    expect(progress.done).toBe(1);
    expect(session.log).toHaveLength(2);
  });

  test("runs no operations after a refusal", async () => {
    const session = scriptedSession();
    const refusal: Operation = { do: "refuse", code: "test-problem", summary: "No", detail: "It cannot be." };
    expect(await failureDetail(perform(session, [refusal, operation()], { done: 0 }))).toBe("It cannot be.");
    expect(session.log).toEqual([]);
  });

  test("shows command output through the kind's filter, and only the last lines of long output", async () => {
    const long = Array.from({ length: 30 }, (_, i) => `line ${i}`).join("\n");
    const session = scriptedSession([
      { status: 3, stdout: "the secret" },
      { status: 3, stderr: long },
    ]);
    expect(await failureDetail(perform(session, [command()], { done: 0 }))).toContain(
      "the (sensitive value)",
    );
    const detail = await failureDetail(perform(session, [command()], { done: 0 }));
    expect(detail).toMatch(/was:\n {2}… \(10 earlier lines omitted; use -v to show them\)\n {2}line 10\n/);
    expect(detail).toMatch(/line 29$/);
  });

  test("shows both output streams of a failed command", async () => {
    const session = scriptedSession([
      { status: 3, stdout: "2 tests failed\n", stderr: "the secret is old\n" },
    ]);
    expect(await failureDetail(perform(session, [command()], { done: 0 }))).toContain(
      "status 3.\nStandard output:\n  2 tests failed\nStandard error:\n  the (sensitive value) is old",
    );
  });

  test("marks the output of every type of operation, so that the provider can mask it", async () => {
    const failingReply = { status: 3, stderr: "s3cr3t" };
    const wait: Operation = {
      do: "wait",
      probe: { type: "command", script: "app ready" },
      interval: 1,
      timeout: 0,
      purpose: "the command to succeed",
    };
    for (const [one, reply] of [
      [operation(), failingReply],
      [command(), failingReply],
      [wait, failingReply],
    ] as const) {
      clearSecretRegistry();
      const work = () => perform(scriptedSession([reply]), [one], { done: 0, hidesOutput: true });
      const failure = await work().catch((error: unknown) => error);
      const detail =
        failure instanceof InstanceFailure
          ? failure.diagnostic.detail
          : hostError(failure as HostError).detail;
      expect(detail).toMatch(/192\.0\.2\.1|web1/);
      const masked = maskOutput(detail, () => ({ texts: ["pw = s3cr3t"], publicText: "" }), createRedactor());
      expect(masked).toContain("(sensitive value)");
      expect(masked).not.toContain("s3cr3t");
    }
  });

  test.each([
    [{ status: 1 }, "the command failed with exit status 1."],
    [
      { status: 126 },
      "the command failed with exit status 126.\nExit status 126 usually means that a program is not executable.",
    ],
    [{ status: 126, cause: "not-started" }, "the command could not be started."],
  ] as const)("distinguishes a failed command from one that never started: %j", async (reply, detail) => {
    for (const hidesOutput of [false, true]) {
      const work = perform(scriptedSession([reply]), [command()], { done: 0, hidesOutput });
      expect(await failureDetail(work)).toBe(`192.0.2.1: ${detail}`);
    }
  });

  test("accepts a non-zero exit status that the operation allows", async () => {
    const session = scriptedSession([{ status: 2 }]);
    const [answer] = await perform(session, [command({ accept: [0, 2] })], { done: 0 });
    expect(answer?.status).toBe(2);
  });

  test.each([
    ["lost", true, "fine"],
    ["timeout", true, "fine"],
    ["lost", false, "a failure"],
    ["unreachable", false, "a failure"],
  ] as const)(
    "treats the error %s (started: %s) as %s for an operation that ends the connection",
    async (code, begun, verdict) => {
      const error = new HostError(code, "web1", "gone", "", begun);
      const work = perform(
        scriptedSession([error]),
        [operation({ dedicatedChannel: true, endsConnection: true })],
        {
          done: 0,
        },
      );
      if (verdict === "fine") await expect(work).resolves.toMatchObject([{ status: 0 }]);
      else await expect(work).rejects.toBe(error);
    },
  );
});

describe("put", () => {
  let directory: string;
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-perform-"));
    writeFileSync(join(directory, "file"), "bytes");
  });
  afterAll(() => rmSync(directory, { recursive: true, force: true }));
  const put = (localPath: string, content: string): Operation => ({
    do: "put",
    path: "/srv/file",
    content: { localPath, sha256: hash("sha256", content) },
    follow: true,
  });

  test("uploads a local file that has not changed since the plan", async () => {
    const session = scriptedSession();
    await perform(session, [put(join(directory, "file"), "bytes")], { done: 0 });
    expect(session.log).toEqual(["put /srv/file bytes"]);
  });
  test("streams a large local file", async () => {
    const content = "x".repeat(1_000_000);
    writeFileSync(join(directory, "large"), content);
    const session = scriptedSession();
    await perform(session, [put(join(directory, "large"), content)], { done: 0 });
    expect(session.log).toEqual(["put /srv/file 1000000 bytes"]);
  });
  test("refuses a local file that has changed or been deleted since the plan", async () => {
    const session = scriptedSession();
    const work = perform(session, [put(join(directory, "file"), "planned")], { done: 0 });
    expect(await failureDetail(work)).toContain("Create a new plan");
    expect(await failureDetail(perform(session, [put(join(directory, "gone"), "")], { done: 0 }))).toContain(
      "no such file",
    );
    expect(session.log).toEqual([]);
  });
});
