import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { createPendingLogLines } from "./system-log.ts";

const shells = [["dash"], ["bash", "--posix"], ["busybox", "sh"]].filter(
  ([program, ...args]) => spawnSync(program!, [...args, "-c", ":"]).status === 0,
);

test.each(shells)(
  "%s passes each line to logger literally, and tolerates a missing logger",
  (program, ...args) => {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-logger-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const literal = ['step=a["it\'s $(exit 1) `x` \\"]', "END", "-f /etc/passwd é"];
    const run = (setup: string) => {
      const pending = createPendingLogLines();
      for (const line of [...literal, "a\nE\tND\nb"]) pending.add(line);
      const script = `set -eu; ${setup}; ${pending.takeCommand()}wait; echo next`;
      expect(pending.takeCommand()).toBe("");
      return spawnSync(program, [...args, "-c", script], { cwd: directory, encoding: "utf8" });
    };
    const undisturbed = { status: 0, stdout: "next\n", stderr: "" };
    expect(run('logger() { echo "$*" >log; cat >>log; echo noise; }')).toMatchObject(undisturbed);
    expect(readFileSync(join(directory, "log"), "utf8").split("\n")).toEqual([
      "-t conn3x",
      ...literal,
      "a?E?ND?b",
      "",
    ]);
    expect(run("PATH=/nonexistent")).toMatchObject(undisturbed);
  },
);
