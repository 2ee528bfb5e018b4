import { expect, test } from "vitest";
import { invalidStatus } from "../../shell/put-file-script.ts";
import { putError } from "./put-file.ts";

type Arguments = Parameters<typeof putError>;

test.each([
  [invalidStatus, "(exit status 1)\n", '"false %s" (exit status 1), so', /^Correct the content/],
  [invalidStatus, "bad(exit status 2)\n", "(exit status 2)", /^Validation output:\nbad\nCorrect the content/],
  [1, "chown: invalid user: 'x'\n", "Failed to write /a", /earlier user or group step/],
  [1, "chown: unknown user/group x:y\n", "Failed to write /a", /earlier user or group step/],
])("explains a write that ended with status %d and the output %j", (status, stderr, message, advice) => {
  const error = putError(
    { host: "web1" } as Arguments[0],
    { path: "/a", validate: "false %s" } as Arguments[1],
    { status, stdout: Buffer.alloc(0), stderr: Buffer.from(stderr) } as Arguments[2],
  );
  expect(error.message).toContain(message);
  expect(error.advice).toMatch(advice);
});
