import { expect, test } from "vitest";
import { formatUnexpectedError } from "./unexpected-error.ts";

function catchError(act: () => unknown): unknown {
  try {
    return act();
  } catch (error) {
    return error;
  }
}

const formatBothWays = (error: unknown) =>
  [false, true].map((isTraced) => formatUnexpectedError(error, isTraced));

test("reports the error type and location, and explains how to enable the stack trace", () => {
  const [line, trace] = formatBothWays(catchError(() => (undefined as unknown as string[]).length));
  expect(line).toMatch(
    /^\nError: Internal error in Conn3x: TypeError at .*unexpected-error\.test\.ts:\d+:\d+\)?\nThis is a bug in Conn3x\. Run the command again with CONN3X_TRACE=1 /,
  );
  expect(trace!.match(/^ +at /gm)!.length).toBeGreaterThan(1);
});

test.each([
  ["invalid JSON", () => JSON.parse("hunter2-word")],
  ["a URL that Node.js rejects", () => new URL("http://hunter2:word@host:port")],
  [
    "a message that resembles a stack trace",
    () => {
      throw new Error("first\n    at hunter2 (word:1:1)");
    },
  ],
  ["a value that is not an Error", () => "hunter2"],
])("does not leak the content of %s", (_, act) => {
  for (const text of formatBothWays(catchError(act))) {
    expect(text).toContain("Internal error in Conn3x");
    expect(text).not.toContain("hunter2");
  }
});
