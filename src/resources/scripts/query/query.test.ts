import { expect, test } from "vitest";
import { readLocally } from "../../framework/testing/read-locally.ts";
import { queryKind } from "./query.ts";

const run = "echo out; echo error >&2; exit 3";

test("fails unless the exit status is accepted", () => {
  expect(readLocally(queryKind, { run }).why).toContain("exit status 3. The output was:\n  error\n");
  for (const accepted of [{ success_codes: [3] }, { any_exit_code: true }])
    expect(readLocally(queryKind, { run, ...accepted })).toMatchObject({
      stdout: "out\n",
      stderr: "error",
      exit_code: 3,
    });
});

test("fails if the command cannot start, even with any_exit_code", () => {
  expect(readLocally(queryKind, { run, cwd: "/no/such/directory", any_exit_code: true }).why).toContain(
    "could not be started",
  );
});

test("keeps secrets out of the results", () => {
  const secret = { run: "printenv TOKEN", secret_environment: { TOKEN: "hunter2-hunter2" } };
  expect(readLocally(queryKind, secret).stdout).toBe("(secret)\n");
  expect(readLocally(queryKind, { ...secret, sensitive: true }).sensitive_stdout).toBe("hunter2-hunter2\n");
  const short = { run: "echo token", sensitive: true, secret_environment: { PIN: "123" } };
  expect(readLocally(queryKind, short).sensitive_stdout).toBe("token\n");
});
