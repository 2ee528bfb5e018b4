/**
 * Checks that an apply waits for processes that an interrupted run left on the host, so that a step never runs twice
 * concurrently.
 */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { cliFile, conn3x } from "../conn3x.ts";
import { renderHostBlocks } from "./interrupted-circuit.ts";

describeLab("processes left by an interrupted run", () => {
  const lab = labHosts(1);
  let directory: string;
  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-left-"));
    await lab.hosts[0].must("rm -f /root/log /root/made; true");
  });
  afterEach(async () => {
    await lab.hosts[0].mend();
    rmSync(directory, { recursive: true, force: true });
  });

  /**
   * Returns a command that logs its start and end. Overlapping runs would log "begin" twice in a row. It is slow only
   * until one run has ended.
   */
  const slow = (seconds: number) =>
    `echo begin >>/root/log; grep -q end /root/log || sleep ${seconds}; echo end >>/root/log`;
  const write = (step: string) => {
    const blocks = renderHostBlocks(lab.lab, lab.hosts).replace(
      "become ",
      "keepalive = 1\n    connect_timeout = 3\n    become ",
    );
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      `circuit "left" {\n${blocks}  step "slow" {\n    ${step}\n  }\n}\n`,
    );
  };
  const apply = () => conn3x(directory, "apply", "-auto-approve");
  const log = async () => (await lab.hosts[0].must("cat /root/log 2>/dev/null; true")).trim().split("\n");
  const begun = () => expect.poll(log, { timeout: 10_000, interval: 50 }).toEqual(["begin"]);

  /** Starts an apply and kills it once the command has started on the host. */
  async function killedApply(): Promise<void> {
    const child = spawn(process.execPath, [cliFile, "apply", "-auto-approve"], {
      cwd: directory,
      stdio: "ignore",
    });
    const ended = new Promise<void>((resolve) => child.on("close", () => resolve()));
    await begun();
    child.kill("SIGKILL");
    await ended;
  }

  const waited = /Waited for an interrupted run[\s\S]*was still running/;

  test("waits for a command that lost its connection, and then runs it again", async () => {
    write(`command {\n      run = ${JSON.stringify(slow(8))}\n    }`);
    const cut = apply();
    await begun();
    await lab.hosts[0].cut();
    const { status, output } = await cut;
    expect(status).toBe(1);
    expect(output).toContain("The next apply waits for it");
    await lab.hosts[0].mend();
    const again = await apply();
    expect(again.status, again.output).toBe(0);
    expect(again.output).toMatch(waited);
    expect(await log()).toEqual(["begin", "end", "begin", "end"]);
  }, 60_000);

  test("a retry within the same run also waits for the command", async () => {
    write(`command {
      run = ${JSON.stringify(slow(10))}
    }
    retries {
      attempts = 6
      interval = "2s"
    }`);
    const run = apply();
    await begun();
    await lab.hosts[0].cut();
    // Wait until the connection times out and one attempt fails.
    await new Promise((later) => setTimeout(later, 5000));
    await lab.hosts[0].mend();
    const { status, output } = await run;
    expect(status, output).toBe(0);
    expect(output).toMatch(waited);
    expect(await log()).toEqual(["begin", "end", "begin", "end"]);
  }, 90_000);

  test("waits for the old command even if the step has been edited", async () => {
    write(`command {\n      run = ${JSON.stringify(slow(5))}\n    }`);
    await killedApply();
    write('command {\n      run = "echo edited >>/root/log"\n    }');
    const again = await apply();
    expect(again.status, again.output).toBe(0);
    expect(again.output).toMatch(waited);
    expect(await log()).toEqual(["begin", "end", "edited"]);
  }, 60_000);

  test("does not rerun a command that satisfied creates in the meantime", async () => {
    write(
      `command {\n      run     = ${JSON.stringify(`${slow(5)}; touch /root/made`)}\n      creates = "/root/made"\n    }`,
    );
    await killedApply();
    write(
      `command {\n      run     = "echo edited >>/root/log; touch /root/made"\n      creates = "/root/made"\n    }`,
    );
    const again = await apply();
    expect(again.status, again.output).toBe(0);
    expect(again.output).toMatch(waited);
    expect(await log()).toEqual(["begin", "end"]);
  }, 60_000);

  test("detects a command that uses exec, with or without a timeout", async () => {
    for (const limit of ["", "\n      timeout = 30"]) {
      await lab.hosts[0].must("rm -f /root/log");
      const text = `exec /bin/sh -c ${JSON.stringify(slow(6))}`;
      write(`command {\n      run = ${JSON.stringify(text)}${limit}\n    }`);
      await killedApply();
      const again = await apply();
      expect(again.output).toMatch(waited);
      expect(await log()).toEqual(["begin", "end", "begin", "end"]);
      await conn3x(directory, "destroy", "-auto-approve");
    }
  }, 60_000);

  test("does not wait for a daemon that a command started", async () => {
    write(
      `command {\n      run = "echo begin >>/root/log; setsid sleep 300 </dev/null >/dev/null 2>&1 & sleep 2"\n    }`,
    );
    await killedApply();
    await expect.poll(() => lab.hosts[0].must("pgrep -fc 'sleep 2$'; true"), { timeout: 5000 }).toBe("0\n");
    const again = await apply();
    expect(again.status, again.output).toBe(0);
    expect(again.output).not.toMatch(waited);
    await lab.hosts[0].must("pkill -x sleep; true");
  }, 60_000);

  test("does not wait for a step with the same name in another project", async () => {
    write(`command {\n      run = ${JSON.stringify(slow(6))}\n    }`);
    const ours = directory;
    const theirs = apply();
    await begun();
    directory = mkdtempSync(join(tmpdir(), "conn3x-left-other-"));
    write('command {\n      run = "echo other >>/root/log"\n    }');
    const other = await apply();
    rmSync(directory, { recursive: true, force: true });
    directory = ours;
    expect(other.status, other.output).toBe(0);
    expect(other.output).not.toMatch(/Waited|interrupted/);
    expect((await theirs).status).toBe(0);
    expect(await log()).toEqual(["begin", "other", "end"]);
  }, 60_000);

  test("waits for the package installation of a killed run", async () => {
    const hook =
      'DPkg::Pre-Invoke { "echo begin >>/root/log; sleep 4"; }; DPkg::Post-Invoke { "echo end >>/root/log"; };';
    await lab.hosts[0].must(`printf '%s\\n' '${hook}' >/etc/apt/apt.conf.d/99slow`);
    write('package {\n      name = "conn3x-demo"\n    }');
    await killedApply();
    const again = await apply();
    expect(again.status, again.output).toBe(0);
    expect(again.output).toMatch(waited);
    expect(await lab.hosts[0].must("dpkg --audit; dpkg-query -W -f '${db:Status-Status}' conn3x-demo")).toBe(
      "installed",
    );
    // Each dpkg call by apt logs one begin/end pair. Concurrent calls would interleave the pairs.
    const lines = await log();
    expect(lines.length % 2).toBe(0);
    expect(lines).toEqual(lines.map((_, i) => (i % 2 === 0 ? "begin" : "end")));
  }, 120_000);
});
