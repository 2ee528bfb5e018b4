import { readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { systemErrorSentence, systemErrorText } from "./system-error.ts";

test("describes a system error without repeating the path", () => {
  try {
    readFileSync("/nowhere/at/all");
    expect.unreachable();
  } catch (error) {
    expect(systemErrorText(error)).toBe("no such file or directory");
  }
});

test.runIf(process.platform === "linux").each([
  ["/dev/full", "no space left on device. Free some disk space and try again."],
  ["/proc/version", /(permission denied|operation not permitted|input\/output error)\. /],
])("appends advice to the error from writing to %s", (path, text) => {
  try {
    writeFileSync(path, "x");
    expect.unreachable();
  } catch (error) {
    expect(systemErrorSentence(error)).toMatch(text);
  }
});

test("falls back to the system's description for file errors and to the message for network errors", () => {
  const error = (more: object): Error => Object.assign(new Error("a message"), more);
  expect(systemErrorText(error({ code: "ESTALE", errno: -18, syscall: "open", path: "/x" }))).toBe(
    "cross-device link not permitted",
  );
  expect(systemErrorText(error({ code: "ECONNREFUSED", errno: -111, syscall: "connect" }))).toBe("a message");
});

test("does not quote the message of an error that is not a system error", () => {
  expect(systemErrorText(new Error("odd"))).toMatch(/^Error at .*system-error\.test\.ts/);
  expect(systemErrorText("plain")).toBe("string");
});
