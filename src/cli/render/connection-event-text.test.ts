import { describe, expect, test } from "vitest";
import type { HostLogEvent } from "../../host/ssh/trace/host-event.ts";
import { hostEventLine, hostEventText } from "./connection-event-text.ts";

const at = new Date("2026-01-02T03:04:05.678Z");
const host = "web1";
const requestEvent = { host, kind: "asked", id: 3, request: "facts", text: "\nstat /srv\nls\n" } as const;
const responseEvent = { host, kind: "answered", id: 3, request: "facts", milliseconds: 20.5 } as const;

const events: readonly [HostLogEvent, string, string][] = [
  [
    { host, kind: "connecting", address: "192.0.2.1", port: 22, user: "deploy" },
    "connecting to 192.0.2.1 port 22 as deploy",
    "connecting to 192.0.2.1 port 22 as deploy",
  ],
  [
    {
      host,
      kind: "connecting",
      address: "192.0.2.1",
      port: 22,
      user: "deploy",
      becomes: "root with sudo",
    },
    "connecting to 192.0.2.1 port 22 as deploy (become user: root with sudo)",
    "connecting to 192.0.2.1 port 22 as deploy (become user: root with sudo)",
  ],
  [{ host, kind: "connected", milliseconds: 1234.4 }, "logged in after 1.234 s", "logged in after 1.234 s"],
  [
    { host, kind: "not_connected", milliseconds: 10, error: "refused\nTry again." },
    "login failed after 0.010 s: refused\n    Try again.",
    "login failed after 0.010 s: refused␊Try again.",
  ],
  [{ host, kind: "disconnected" }, "disconnected", "disconnected"],
  [{ host, kind: "disconnected", error: "reset" }, "connection lost: reset", "connection lost: reset"],
  [{ host, kind: "login", text: "offers password" }, "offers password", "offers password"],
  [
    { host, kind: "channel", command: "exec /bin/sh", milliseconds: 5 },
    "channel opened after 0.005 s: exec /bin/sh",
    "channel opened after 0.005 s: exec /bin/sh",
  ],
  [
    { host, kind: "channel", command: "exec /bin/sh", milliseconds: 5, error: "no more" },
    "failed to open channel: no more",
    "failed to open channel: no more",
  ],
  [requestEvent, "#3 facts:\n    stat /srv\n    ls", "#3 facts: stat /srv␊ls"],
  [
    { ...requestEvent, purpose: "look at conn3x_file" },
    "#3 facts to look at conn3x_file:\n    stat /srv\n    ls",
    "#3 facts to look at conn3x_file",
  ],
  [
    { ...requestEvent, request: "command", purpose: "run the command", text: "id" },
    "#3 command to run the command:\n    id",
    "#3 command to run the command: id",
  ],
  [
    { ...responseEvent, status: 1, stdout: "out\n", stderr: "bad\n" },
    "#3 facts finished after 0.021 s, status 1\n  standard output:\n    out\n  standard error:\n    bad",
    "#3 facts finished after 0.021 s, status 1: bad",
  ],
  [
    { ...responseEvent, error: "it was lost" },
    "#3 facts failed after 0.021 s\n    it was lost",
    "#3 facts failed after 0.021 s: it was lost",
  ],
];

test.each(events)("formats the event %j", (event, full, short) => {
  expect(hostEventText(event, at)).toBe(`2026-01-02T03:04:05.678Z  ${full}\n`);
  expect(hostEventLine(event)).toBe(`web1: ${short}\n`);
});

describe("output from a host", () => {
  const maliciousEvent = { ...responseEvent, status: 0, stdout: `\u001b[2J\u202e${"x".repeat(500)}` };
  test("cannot inject terminal control sequences", () => {
    for (const text of [hostEventLine(maliciousEvent), hostEventText(maliciousEvent, at)])
      for (const controlCharacter of ["\u001b", "\u202e"]) expect(text).not.toContain(controlCharacter);
    expect(hostEventLine({ host: "a\u001b\nb", kind: "disconnected" })).toBe("a␛␊b: disconnected\n");
  });
  test("is truncated to one line for -v but kept in full for -log", () => {
    expect(hostEventLine(maliciousEvent)).toMatch(/^.{100,200}…\n$/);
    expect(hostEventText(maliciousEvent, at)).toContain("x".repeat(500));
  });
});
