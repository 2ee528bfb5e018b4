import { describe, expect, test } from "vitest";
import { createRedactor } from "../../../diagnostics/redactor.ts";
import { raw } from "../../shell/script.ts";
import { HostError } from "../host-error.ts";
import type { HostSession } from "../host-session.ts";
import { resolveLogin } from "../login/login-defaults.ts";
import type { CommandResult } from "../session.ts";
import { createSessionPool } from "../session-pool.ts";
import { noAccess } from "../testing/no-access.ts";
import type { Transport } from "../transport/transport.ts";
import type { HostLogEvent } from "./host-event.ts";
import { hiddenFromLog, tracedSession } from "./traced-session.ts";

const login = resolveLogin({ address: "192.0.2.1", host: "web1" });
const commandResult = (stdout: string | Buffer, stderr = ""): CommandResult => ({
  status: 0,
  stdout: Buffer.from(stdout as string),
  stderr: Buffer.from(stderr),
});

function createTracedSession(
  reply: CommandResult | Error,
  { hides = false, conceal = (text: string, _isCut?: boolean) => text } = {},
) {
  const events: HostLogEvent[] = [];
  const work = async (): Promise<never> => {
    if (reply instanceof Error) throw reply;
    return reply as never;
  };
  const session: HostSession = {
    login,
    counters: { flushes: 0, requests: 0, channels: 0 },
    query: work,
    mutate: work,
    run: work,
    put: work,
    putNew: work,
    access: noAccess,
    findOrphanedCommand: work,
    closeIfIdle: () => undefined,
    reset: async () => undefined,
    close: async () => undefined,
  };
  const tracing = {
    report: (event: HostLogEvent) => events.push(event),
    conceal,
    hidesCommands: () => hides,
  };
  return { session: tracedSession(session, tracing), events };
}

describe("a traced request", () => {
  test("emits one event when it is sent and one when it completes", async () => {
    const { session, events } = createTracedSession(commandResult("out", "err"));
    expect(await session.query(raw("stat /srv"), { purpose: "look" })).toEqual(commandResult("out", "err"));
    await session.run({ script: "id", isBuiltIn: true });
    await session.mutate(raw("mkdir /srv"), { purpose: "make" });
    expect(events).toMatchObject([
      { host: "web1", kind: "asked", id: 1, request: "facts", purpose: "look", text: "stat /srv" },
      { host: "web1", kind: "answered", id: 1, request: "facts", status: 0, stdout: "out", stderr: "err" },
      { kind: "asked", id: 2, request: "script", text: "id" },
      { kind: "answered", id: 2, milliseconds: expect.any(Number) },
      { kind: "asked", id: 3, request: "facts", purpose: "make", text: "mkdir /srv" },
      { kind: "answered", id: 3, status: 0 },
    ]);
  });

  test("includes the error message when it fails", async () => {
    const { session, events } = createTracedSession(
      new HostError("lost", "web1", "it was lost", "Try again."),
    );
    await expect(session.run({ script: "id" })).rejects.toThrow("it was lost");
    expect(events[1]).toMatchObject({ kind: "answered", id: 1, error: "it was lost\nTry again." });
    expect(events[1]).not.toHaveProperty("status");
  });

  test("never includes standard input or file content", async () => {
    const { session, events } = createTracedSession(commandResult(""));
    await session.run({ script: "cat", stdin: Buffer.from("planted"), timeout: 5 });
    await session.put({ path: "/srv/a", content: Buffer.from("planted"), mode: 0o600, follow: true });
    expect(JSON.stringify(events)).not.toContain("planted");
    expect(events[0]).toMatchObject({ text: "# with 7 bytes on standard input\n# timeout: 5 s\ncat" });
    expect(events[2]).toMatchObject({ request: "file", text: "write /srv/a: 7 bytes, mode 0600" });
  });

  test("applies its log options to the script and the output", async () => {
    const { session, events } = createTracedSession(commandResult("planted and more"));
    await session.run({
      script: "echo planted",
      written: { text: "echo (secret)", output: (text) => text.replace("planted", "(secret)") },
    });
    await session.query(raw("cat /srv/planted"), hiddenFromLog);
    expect(JSON.stringify(events)).not.toContain("planted");
    expect(events[1]).toMatchObject({ stdout: "(secret) and more" });
  });

  test("omits user-supplied commands when hidesCommands is set", async () => {
    const { session, events } = createTracedSession(commandResult("planted"), { hides: true });
    await session.run({ script: "echo planted", written: { purpose: "run the command" } });
    await session.put({ path: "/a", content: Buffer.from(""), follow: true, validate: "grep planted %s" });
    expect(JSON.stringify(events)).not.toContain("planted");
    expect(events[0]).toMatchObject({ purpose: "run the command", text: hiddenFromLog.text });
    await session.run({ script: "ours", isBuiltIn: true });
    expect(events[4]).toMatchObject({ text: "ours" });
  });

  test("omits the validation output for secret content", async () => {
    const failure = new HostError("invalid", "web1", "did not pass grep planted", "It said:\nplanted");
    const put = { path: "/a", content: Buffer.from(""), follow: true, validate: "grep planted %s" };
    const quiet = createTracedSession(failure);
    await expect(quiet.session.put({ ...put, written: hiddenFromLog })).rejects.toThrow();
    expect(JSON.stringify(quiet.events)).not.toContain("planted");
    const open = createTracedSession(failure);
    await expect(open.session.put(put)).rejects.toThrow();
    expect(open.events[1]).toMatchObject({ error: "did not pass grep planted\nIt said:\nplanted" });
  });

  test("truncates long output without revealing part of a secret", async () => {
    const conceal = (text: string): string => text.replaceAll("planted", "(secret)");
    for (const before of [16 * 1024 - 3, 64 * 1024 - 3]) {
      const { session, events } = createTracedSession(
        commandResult(`${"x".repeat(before)}planted${"y".repeat(100_000)}`),
        {
          conceal,
        },
      );
      await session.query(raw("cat"));
      const { stdout = "" } = events[1] as { stdout?: string };
      expect(stdout.length).toBeLessThan(17_000);
      expect(stdout).not.toContain("pla");
      expect(stdout).toMatch(new RegExp(`… \\(${before + 7 + 100_000} bytes in total\\)$`));
    }
  });
});

test.each([70_000, 40_000])("masks a secret of %i characters in truncated output", async (size) => {
  const secret = Array.from({ length: size / 10 }, (_, i) => `${i}`.padStart(10, "s")).join("");
  const { add, conceal } = createRedactor();
  add(secret);
  const { session, events } = createTracedSession(
    commandResult(`before 🔑${secret} after ${"y".repeat(100_000)}`),
    { conceal },
  );
  await session.query(raw("cat"));
  const { stdout = "" } = events.find(({ kind }) => kind === "answered") as { stdout?: string };
  expect(stdout).toMatch(/^before 🔑\(secret\)/);
  expect(stdout).not.toMatch(/s\d/);
});

test("masks credentials that the run does not know", async () => {
  const output = "closing pg://shop:former@db/shop PGPASSWORD=former-one SSL_KEY=/etc/ssl/shop.key";
  const { session, events } = createTracedSession(commandResult(output));
  await session.query(raw("journalctl"));
  expect(events.at(-1)).toMatchObject({
    stdout: "closing pg://shop:(secret)@db/shop PGPASSWORD=(secret) SSL_KEY=/etc/ssl/shop.key",
  });
});

describe("a session pool", () => {
  const refusing: Transport = {
    connect: async ({ password, host }) => {
      throw new HostError("login_refused", host, `no login with ${password}`);
    },
  };
  const secret = resolveLogin({ address: "192.0.2.1", host: "web1", password: "planted-password" });

  test("collects no secrets when tracing is disabled", () => {
    expect(createSessionPool({ transport: refusing }).conceal).toBeUndefined();
  });

  test("masks credentials, registered secrets and hashes in all events", async () => {
    const events: HostLogEvent[] = [];
    const tracing = { report: (event: HostLogEvent) => events.push(event), nameOf: () => "first" };
    const pool = createSessionPool({ transport: refusing, tracing });
    pool.conceal?.("planted-value");
    const session = pool.session(secret);
    await expect(session.query(raw(`: planted-value ${"0a".repeat(32)}`))).rejects.toThrow(
      "planted-password",
    );
    await pool.close();
    expect(new Set(events.map(({ host }) => host))).toEqual(new Set(["first"]));
    expect(events).toMatchObject([
      { kind: "asked", text: ": (secret) (hash)" },
      { kind: "connecting", address: "192.0.2.1", port: 22 },
      { kind: "not_connected", error: "no login with (secret)" },
      { kind: "answered", error: "no login with (secret)" },
    ]);
  });

  test("omits commands if a secret is too short to be masked", async () => {
    const events: HostLogEvent[] = [];
    const pool = createSessionPool({
      transport: refusing,
      tracing: { report: (event) => events.push(event) },
    });
    pool.conceal?.("abc");
    await expect(pool.session(secret).run({ script: "echo abc" })).rejects.toThrow();
    expect(JSON.stringify(events)).not.toContain("abc");
  });
});
