/**
 * Kills a first apply in each of its steps. The next apply must resume and record the objects that the killed run
 * created.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { commonKinds, renderSteps } from "../common-kinds.ts";
import { cliFile, conn3x } from "../conn3x.ts";
import { renderHostBlocks } from "./interrupted-circuit.ts";

/**
 * Kills an apply after the host has completed a write request, before the result is recorded.
 *
 * @param tried the purposes of the requests that have already triggered a kill; the new one is added
 * @returns false if the apply ran to completion
 */
async function killAfterWrite(cwd: string, tried: Set<string>): Promise<boolean> {
  const child = spawn(process.execPath, [cliFile, "apply", "-auto-approve", "-v"], {
    cwd,
    stdio: ["ignore", "ignore", "pipe"],
  });
  let log = "";
  child.stderr.on("data", (chunk) => {
    log += chunk;
    for (const [, request, purpose = ""] of log.matchAll(
      /(#\d+ \w+)(?::|(?= to )) (?!to (?:read|check (?:whether|privilege)|identify) )(.*)\n/g,
    )) {
      if (child.killed || tried.has(purpose) || !log.includes(`${request} finished`)) continue;
      tried.add(purpose);
      child.kill("SIGKILL");
    }
  });
  const [status] = await once(child, "close");
  expect(status ?? 0, log).toBe(0);
  return status === null;
}

describeLab("repeated kills", () => {
  const lab = labHosts(1);

  test("lose no objects during a first apply of 20 kinds", { timeout: 600_000 }, async () => {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-killed-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const steps = renderSteps(commonKinds, [2]).join("");
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      // on_failure = "stop" disables step batches, in which one kill would cover several steps.
      `circuit "c" {\non_failure = "stop"\n${renderHostBlocks(lab.lab, lab.hosts)}${steps}}\n`,
    );
    const tried = new Set<string>();
    while (await killAfterWrite(directory, tried)) expect(tried.size).toBeLessThan(60);
    expect(tried.size).toBeGreaterThan(10);
    for (const command of ["plan -detailed-exitcode", "destroy -auto-approve"]) {
      const { status, output } = await conn3x(directory, ...command.split(" "));
      expect(status, output).toBe(0);
    }
    const left =
      await lab.hosts[0]!.must(`find /etc /srv /tmp -xdev '(' -name '*app2*' -o -name file2 -o -name link2 -o -name '.conn3x*' ')'
find /etc/app -type f
grep -sE 'app2|db2|keepalive' /proc/mounts /etc/hosts /etc/fstab /etc/sysctl.d/* /var/spool/cron/crontabs/* || true`);
    expect(left).toBe("");
  });
});

describeLab("a killed update", {}, () => {
  const lab = labHosts(1);

  test("loses the group that it added if the configuration is reverted", async () => {
    const host = lab.hosts[0]!;
    const cwd = mkdtempSync(join(tmpdir(), "conn3x-killed-"));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    const configure = (groups: readonly string[]) =>
      writeFileSync(
        join(cwd, "main.circuit.hcl"),
        `circuit "c" {\n${renderHostBlocks(lab.lab, lab.hosts)}step "kim" {\nuser {\nname = "kim"\nappend = true\ngroups = ${JSON.stringify(groups)}\n}\n}\n}\n`,
      );
    const applyOriginal = async () => {
      configure(["adm"]);
      const { status, output } = await conn3x(cwd, "apply", "-auto-approve");
      expect(status, output).toBe(0);
    };
    await applyOriginal();
    // The wrapper holds back the response until the run has been killed.
    await host.must(`gpasswd -a kim mail && mv /usr/bin/gpasswd /usr/bin/gpasswd.real
printf '#!/bin/sh\\ngpasswd.real "$@"\\nwhile [ -e /usr/bin/gpasswd.real ]; do sleep 0.1; done\\n' >/usr/bin/gpasswd
chmod +x /usr/bin/gpasswd`);
    configure(["adm", "mail", "staff"]);
    const child = spawn(process.execPath, [cliFile, "apply", "-auto-approve"], { cwd, stdio: "ignore" });
    await expect.poll(() => host.must("id -nG kim"), { timeout: 30_000, interval: 200 }).toContain("staff");
    child.kill("SIGKILL");
    await once(child, "close");
    await host.must("mv /usr/bin/gpasswd.real /usr/bin/gpasswd");
    await applyOriginal();
    expect(await host.must("id -nG kim")).toBe("kim adm mail\n");
  });
});
