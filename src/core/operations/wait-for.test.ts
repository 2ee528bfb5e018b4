import { afterEach, describe, expect, test, vi } from "vitest";
import { script } from "../../host/shell/script.ts";
import { HostError } from "../../host/ssh/host-error.ts";
import type { WaitOperation } from "../../resources/framework/operation.ts";
import { InstanceFailure } from "../provider-context.ts";
import { scriptedSession } from "../testing/session.ts";
import { waitFor, waitForAll } from "./wait-for.ts";

const operation = (more: Partial<WaitOperation> = {}): WaitOperation => ({
  do: "wait",
  probe: { type: "script", script: script`test -e /srv/ready` },
  interval: 0.01,
  timeout: 5,
  purpose: "/srv/ready to exist",
  ...more,
});
const failing = { status: 1, stderr: "not yet" };
const errorWithCode = (code: ConstructorParameters<typeof HostError>[0]) =>
  new HostError(code, "web1", `it is ${code}`);

function fakeWaitOptions(stopAfter = Number.POSITIVE_INFINITY) {
  const slept: number[] = [];
  const stop = new AbortController();
  return {
    slept,
    stopping: stop.signal,
    pause: async (milliseconds: number) => {
      if (slept.push(milliseconds) >= stopAfter) stop.abort();
    },
  };
}

describe("waitFor", () => {
  afterEach(() => {
    vi.restoreAllMocks();
  });

  test("polls until the query succeeds, and returns its response", async () => {
    const time = fakeWaitOptions();
    const session = scriptedSession([failing, failing, { stdout: "here" }]);
    const response = await waitFor(session, operation(), time);
    expect(response.stdout.toString()).toBe("here");
    expect(time.slept).toEqual([10, 10]);
    expect(session.log).toHaveLength(3);
  });

  test("reports the last result after a timeout", async () => {
    const work = waitFor(
      scriptedSession([failing]),
      operation({ timeout: 0, advice: "Look there." }),
      fakeWaitOptions(),
    );
    const failure = await work.catch((error: unknown) => error);
    expect((failure as InstanceFailure).diagnostic.detail).toBe(
      "192.0.2.1: timed out after 0 s waiting for /srv/ready to exist.\nLast result: not yet\nLook there.",
    );
  });

  test.each([
    [60, 60, 2],
    [600, 60, 2],
    [0.02, 0.05, 4],
  ])("polls one last time at the deadline: interval %s, timeout %s", async (interval, timeout, polls) => {
    const session = scriptedSession(Array(polls).fill(failing));
    let now = 0;
    vi.spyOn(performance, "now").mockImplementation(() => now);
    const pause = async (milliseconds: number) => {
      now += milliseconds;
    };
    await expect(waitFor(session, operation({ interval, timeout }), { pause })).rejects.toBeInstanceOf(
      InstanceFailure,
    );
    expect([now, session.log.length]).toEqual([timeout * 1000, polls]);
    now = 0;
    const late = scriptedSession([failing, { stdout: "here" }]);
    expect((await waitFor(late, operation({ interval: 60, timeout: 60 }), { pause })).status).toBe(0);
  });

  test("reports the exit status and both output streams of a user's command", async () => {
    const probe = { type: "command", script: "x" } as const;
    const timeoutDetail = async (response: { status: number; stdout?: string; stderr?: string }) => {
      const work = waitFor(scriptedSession([response]), operation({ probe, timeout: 0 }), fakeWaitOptions());
      return ((await work.catch((error: unknown) => error)) as InstanceFailure).diagnostic.detail;
    };
    expect(await timeoutDetail({ status: 3, stdout: "a\nb\n", stderr: "c\n" })).toBe(
      "192.0.2.1: timed out after 0 s waiting for /srv/ready to exist.\nLast result: exit status 3\nStandard output:\n  a\n  b\nStandard error:\n  c",
    );
    expect(await timeoutDetail({ status: 1 })).toContain("Last result: exit status 1, no output");
  });

  test("stops waiting when the run is interrupted", async () => {
    const session = scriptedSession([failing, failing, failing]);
    const failure = await waitFor(session, operation(), fakeWaitOptions(2)).catch((error: unknown) => error);
    expect((failure as InstanceFailure).diagnostic.summary).toBe("Run interrupted");
    expect(session.log).toHaveLength(2);
  });

  test("cuts a long interval or a hanging query short when the run is interrupted", async () => {
    const hanging = { ...scriptedSession(), query: () => new Promise<never>(() => undefined) };
    for (const session of [scriptedSession([failing]), hanging]) {
      const stop = new AbortController();
      const work = waitFor(session, operation({ interval: 600, timeout: 1200 }), { stopping: stop.signal });
      setTimeout(() => stop.abort(), 50);
      const failure = await work.catch((error: unknown) => error);
      expect((failure as InstanceFailure).diagnostic.summary).toBe("Run interrupted");
    }
  });

  test("keeps waiting for a rebooting host after an interrupt", async () => {
    const session = scriptedSession([errorWithCode("lost"), failing, {}]);
    const stopping = AbortSignal.abort();
    expect((await waitFor(session, operation({ reconnect: true }), { stopping })).status).toBe(0);
  });

  test("accepts a successful response that coincides with an interrupt", async () => {
    const response = await waitFor(scriptedSession(), operation(), { stopping: AbortSignal.abort() });
    expect(response.status).toBe(0);
  });

  test.each([true, false])("abandons a hanging query at the deadline (reconnect: %s)", async (reconnect) => {
    const session = { ...scriptedSession(), query: () => new Promise<never>(() => undefined) };
    const work = waitFor(session, operation({ timeout: 1, reconnect }), fakeWaitOptions());
    const failure = await work.catch((error: unknown) => error);
    expect((failure as InstanceFailure).diagnostic.detail).toContain("no response within 1 s");
  });

  test("limits a user's command to the remaining time, and retries it after a timeout", async () => {
    const timeouts: (number | undefined)[] = [];
    const session = scriptedSession([errorWithCode("timeout"), {}]);
    const run: typeof session.run = (request) => {
      timeouts.push(request.timeout);
      return session.run(request);
    };
    const probe = { type: "command", script: "app ready" } as const;
    await waitFor({ ...session, run }, operation({ probe, timeout: 7 }), fakeWaitOptions());
    await waitFor({ ...session, run }, operation({ probe: { ...probe, timeout: 2 } }), fakeWaitOptions());
    expect(timeouts).toEqual([7, 7, 2]);
  });

  test("fails on a lost connection unless reconnect is set", async () => {
    await expect(
      waitFor(scriptedSession([errorWithCode("lost")]), operation(), fakeWaitOptions()),
    ).rejects.toMatchObject({
      code: "lost",
    });
  });

  test("opens a new connection for each poll if reconnect is set", async () => {
    const replies = [
      errorWithCode("lost"),
      errorWithCode("unreachable"),
      errorWithCode("login_refused"),
      errorWithCode("no_shell"),
      failing,
      {},
    ];
    const session = scriptedSession(replies);
    await waitFor(session, operation({ reconnect: true }), fakeWaitOptions());
    expect(session.log.filter((entry) => entry === "reset")).toHaveLength(replies.length);
  });

  test.each(["host_key_changed", "login_settings"] as const)(
    "does not retry after the permanent error %s",
    async (code) => {
      const work = waitFor(
        scriptedSession([errorWithCode(code)]),
        operation({ reconnect: true }),
        fakeWaitOptions(),
      );
      await expect(work).rejects.toMatchObject({ code });
    },
  );

  test("runs a user's command on a separate channel", async () => {
    const session = scriptedSession();
    await waitFor(session, operation({ probe: { type: "command", script: "app ready" } }), fakeWaitOptions());
    expect(session.log).toEqual(["run app ready"]);
  });

  test("throws a Failure if the host is still unreachable at the deadline", async () => {
    const work = waitFor(
      scriptedSession([errorWithCode("unreachable")]),
      operation({ reconnect: true, timeout: 0 }),
      fakeWaitOptions(),
    );
    await expect(work).rejects.toBeInstanceOf(InstanceFailure);
  });
});

describe("waitForAll", () => {
  const waits = ["a", "b"].map((name) => operation({ probe: { type: "script", script: script`${name}` } }));

  test("sends all first polls before a response arrives", async () => {
    const session = scriptedSession();
    const waiting = waitForAll(session, waits, fakeWaitOptions());
    expect(session.log).toEqual(["ask a", "ask b"]);
    await waiting;
    expect(session.log).toHaveLength(2);
  });

  test("repeats a poll that has succeeded before an earlier condition was met", async () => {
    const session = scriptedSession([failing, { stdout: "early" }, {}, { stdout: "in turn" }]);
    const [, last] = await waitForAll(session, waits, fakeWaitOptions());
    expect(session.log).toEqual(["ask a", "ask b", "ask a", "ask b"]);
    expect(last!.stdout.toString()).toBe("in turn");
  });
});
