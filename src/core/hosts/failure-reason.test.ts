import { expect, test } from "vitest";
import { failureReason, operationError } from "./failure-reason.ts";

const operationFailed = "Operation failed on the host";

test.each([
  [
    operationFailed,
    "10.0.0.1: could not restart the service web: status 1, and it said:\n  no",
    "Could not restart the service web: status 1",
  ],
  [
    operationFailed,
    "[::1]:2201: could not install it: status 1.\nLook there.",
    "Could not install it: status 1",
  ],
  [operationFailed, "something else\nweb1: could not be.", operationFailed],
  ["Host does not answer", "web1: no answer.", "Host does not answer"],
])("%s: %j", (summary, detail, reason) => {
  const code = summary === operationFailed ? "operation-failed" : "host-unreachable";
  expect(failureReason({ code, summary, detail })).toBe(reason);
});

test.each([{ output: [] }, { output: ["  no"] }])(
  "extracts the reason from an error with the output $output",
  ({ output }) => {
    const error = operationError({
      host: "web1",
      purpose: "install it",
      status: 2,
      output,
      advice: ["Retry."],
    });
    expect(failureReason(error)).toBe("Could not install it: status 2");
  },
);
