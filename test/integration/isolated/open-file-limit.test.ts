/** Uses up the file descriptors of the test's process, which therefore cannot be shared with other tests. */
import { execFileSync } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { expect, test } from "vitest";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import { createOpensshTransport } from "../../../src/host/ssh/transport/openssh-transport.ts";

/** Runs `action` with enough descriptors to read a file, but not for the pipes of a process. */
async function withFewDescriptors<T>(action: () => Promise<T>): Promise<T> {
  execFileSync("prlimit", [`--pid=${process.pid}`, "--nofile=256:"]);
  const held: number[] = [];
  expect(() => {
    for (;;) held.push(openSync("/dev/null", "r"));
  }).toThrow("EMFILE");
  for (const descriptor of held.splice(-3)) closeSync(descriptor);
  return action().finally(() => {
    for (const descriptor of held) closeSync(descriptor);
  });
}

test.runIf(process.platform === "linux").each([
  ["ssh", {}],
  ["ssh-agent", { privateKey: "never read" }],
])("reports the open file limit if %s cannot be started", async (program, settings) => {
  const login = resolveLogin({
    address: "127.0.0.1",
    transport: "openssh",
    sshConfigFile: "none",
    ...settings,
  });
  const connect = () => createOpensshTransport().connect(login, new AbortController().signal);
  await expect(withFewDescriptors(connect)).rejects.toMatchObject({
    message: expect.stringMatching(`${program}[ ,].*: too many open files`),
    advice: "Raise the limit on open files (ulimit -n).",
    // The connection limiter retries a login that has failed with this cause.
    cause: { code: "EMFILE" },
  });
});
