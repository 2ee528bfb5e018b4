/**
 * Checks that the next apply or destroy removes the temporary file of a killed write, even if it has nothing to write.
 */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { type Relay, stallingRelay } from "../../support/lab/relay.ts";
import { cliFile, conn3x } from "../conn3x.ts";
import { renderHostBlocks } from "./interrupted-circuit.ts";

describeLab("the temporary file of a killed write", () => {
  const lab = labHosts(1);
  let directory: string;
  let relay: Relay;
  beforeEach(async () => {
    await lab.hosts[0].must("rm -rf /srv/left");
    directory = mkdtempSync(join(tmpdir(), "conn3x-left-"));
    relay = await stallingRelay(lab.hosts[0], 1_000_000);
  });
  afterEach(async () => {
    await relay.close();
    rmSync(directory, { recursive: true, force: true });
  });

  const write = (source: string) =>
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      `circuit "left" {\n${renderHostBlocks(lab.lab, [{ ...lab.hosts[0], ...relay }])}  step "image" {\n    file {\n      path   = "/srv/left/image"\n      source = "${join(directory, source)}"\n    }\n  }\n}\n`,
    );
  const done = async (...args: string[]) => {
    const { status, output } = await conn3x(directory, ...args);
    expect(status, output).toBe(0);
  };
  const there = () => lab.hosts[0].must("ls -A /srv/left 2>/dev/null; true");

  /** Simulates a power failure during a write: no trap runs, and the controller receives no response. */
  async function interruptWriting(): Promise<void> {
    writeFileSync(join(directory, "large"), Buffer.alloc(4_000_000, 7));
    write("large");
    const child = spawn(process.execPath, [cliFile, "apply", "-auto-approve"], {
      cwd: directory,
      stdio: "ignore",
    });
    const ended = new Promise<void>((resolve) => child.on("close", () => resolve()));
    await expect.poll(there, { timeout: 60_000 }).toMatch(/conn3x-/);
    child.kill("SIGKILL");
    await ended;
    // Stop all processes first, because a shell removes the file if its child dies.
    const writers = "-u 0 -f '^(sudo .*|/bin/sh|cat)$'";
    await lab.hosts[0].must(`pkill -STOP ${writers} && pkill -KILL ${writers}`);
    expect(await there()).toMatch(/conn3x-/);
  }

  test("is removed by the next apply, even if the managed file is up to date", async () => {
    writeFileSync(join(directory, "small"), "small\n");
    write("small");
    await done("apply", "-auto-approve");
    await interruptWriting();
    write("small");
    await done("apply", "-auto-approve");
    expect(await there()).toBe("image\n");
  });

  test("is removed by destroy", async () => {
    writeFileSync(join(directory, "small"), "small\n");
    write("small");
    await done("apply", "-auto-approve");
    await interruptWriting();
    await done("destroy", "-auto-approve");
    expect(await there()).toBe("");
  });
});
