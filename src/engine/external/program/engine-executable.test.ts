/** Tests engine detection with shell scripts that imitate supported, outdated and unrelated programs. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { findProgram } from "./engine-executable.ts";

const directory = mkdtempSync(join(tmpdir(), "conn3x-program-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

function writeFakeProgram(name: string, script: string): string {
  const path = join(directory, name);
  writeFileSync(path, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return path;
}

const findProblem = async (engine: string) => {
  const found = await findProgram(engine);
  return "problem" in found ? found.problem : undefined;
};

describe("findProgram", () => {
  test("checks the version without the user's TF_CLI_ARGS and TF_REATTACH_PROVIDERS", async () => {
    vi.stubEnv("TF_CLI_ARGS", "-input=false");
    vi.stubEnv("TF_REATTACH_PROVIDERS", "{");
    onTestFinished(() => void vi.unstubAllEnvs());
    const script = '[ -z "${TF_CLI_ARGS+x}${TF_REATTACH_PROVIDERS+x}" ] && echo "OpenTofu v1.12.6"';
    expect(await findProblem(writeFakeProgram("bare", script))).toBeUndefined();
  });

  test("retries the version check if Ctrl-C interrupts it", async () => {
    const script = '[ -e "$0.asked" ] || { touch "$0.asked"; kill -INT $$; }\necho "OpenTofu v1.12.6"';
    expect(await findProblem(writeFakeProgram("interrupted", script))).toBeUndefined();
  });

  test("identifies OpenTofu and Terraform by their version output, regardless of the file name", async () => {
    const tofu = writeFakeProgram(
      "a",
      'test "$1" = version && echo "OpenTofu v1.12.6" && echo "on linux_amd64"',
    );
    expect(await findProgram(tofu)).toEqual({
      program: { path: tofu, product: "OpenTofu", version: "1.12.6" },
    });
    const terraform = writeFakeProgram("b", 'echo "Terraform v2.0.0-beta1"');
    expect(await findProgram(terraform)).toEqual({
      program: { path: terraform, product: "Terraform", version: "2.0.0-beta1" },
    });
  });

  test("disables Terraform's online update check", async () => {
    const path = writeFakeProgram("c", 'test "$CHECKPOINT_DISABLE" = 1 && echo "Terraform v1.11.4"');
    expect(await findProblem(path)).toBeUndefined();
  });

  test("finds the version when warnings precede it", async () => {
    expect(
      await findProblem(
        writeFakeProgram("d", 'echo; echo "Warning: something"; echo; echo "OpenTofu v1.13.0"'),
      ),
    ).toBeUndefined();
  });

  test("rejects an outdated version and reports the minimum version", async () => {
    const old = await findProblem(writeFakeProgram("e", 'echo "OpenTofu v1.10.9"'));
    expect(old?.summary).toBe("OpenTofu is too old");
    expect(old?.detail).toContain("1.10.9");
    expect(old?.detail).toContain("OpenTofu 1.11 or later");
    expect((await findProblem(writeFakeProgram("f", 'echo "Terraform v0.15.5"')))?.summary).toBe(
      "Terraform is too old",
    );
  });

  test("reports a program that is missing, unrecognised or not executable", async () => {
    expect((await findProblem("conn3x-no-such-engine"))?.detail).toContain(
      "program conn3x-no-such-engine was not found on the PATH",
    );
    expect((await findProblem(join(directory, "none")))?.detail).toContain(
      `program ${directory}/none was not found.`,
    );
    expect((await findProblem(writeFakeProgram("g", "echo hello; exit 3")))?.detail).toContain(
      'exited with status 3. Its version output was "hello"',
    );
    writeFileSync(join(directory, "h"), "", { mode: 0o644 });
    expect((await findProblem(join(directory, "h")))?.summary).toBe("Failed to start engine");
  });

  test("rejects a program that prints without end", async () => {
    expect((await findProblem("yes"))?.code).toBe("unknown-engine");
  });

  test("reports a path that leads through a file", async () => {
    expect((await findProblem(`${writeFakeProgram("i", "")}/tofu`))?.code).toBe("engine-start-failed");
  });

  test("stops waiting after 30 seconds, which do not include the caller's own work", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    const fast = findProblem(writeFakeProgram("j", 'echo "OpenTofu v1.12.6"'));
    vi.advanceTimersByTime(60_000);
    expect(await fast).toBeUndefined();
    const hanging = findProblem(writeFakeProgram("k", "exec sleep 600"));
    await vi.advanceTimersByTimeAsync(30_000);
    expect((await hanging)?.detail).toContain('version" did not finish within 30 seconds.');
  });
});
