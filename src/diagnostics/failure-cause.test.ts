import { expect, test } from "vitest";
import { extractFailureCause } from "./failure-cause.ts";

const causeLine = "\x1ecause=search-denied\n";

const output = (status: number, stdout: string, stderr: string) => ({
  status,
  stdout: Buffer.from(stdout, "latin1"),
  stderr: Buffer.from(stderr, "latin1"),
});

test("removes the cause line from standard error and keeps all other bytes", () => {
  expect(extractFailureCause(output(1, "", `a\xff\n${causeLine}b\n`))).toEqual({
    ...output(1, "", "a\xff\nb\n"),
    cause: "search-denied",
  });
});

test("finds the cause in the merged output of a failed script on a terminal", () => {
  expect(extractFailureCause(output(1, "a\r\n\x1ecause=unsafe-path\r\n", ""))).toEqual({
    ...output(1, "a\r\n", ""),
    cause: "unsafe-path",
  });
});

test.each([
  ["the standard output of a successful script", output(0, causeLine, "")],
  ["a line with an unknown cause", output(1, "", "\x1ecause=other\n")],
  ["a message that only mentions a cause", output(1, "", "cause=search-denied\n")],
])("does not change %s", (_, original) => {
  expect(extractFailureCause(original)).toEqual(original);
});
