/** A first apply that is killed in each of its steps: the next one goes on, and knows what the killed one had made. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { bundledProgram } from "../bundled.ts";
import { commonKinds, stepsOf } from "../common-kinds.ts";
import { fleetBlocks } from "./interrupted-circuit.ts";

const program = bundledProgram();

/**
 * Kills an apply when the host has answered a request that is no read: it is done there, and not recorded here.
 *
 * @param tried the purposes of the requests that an apply was killed after; gets the new one
 * @returns false when the apply came to its end
 */
async function killAfterWrite(cwd: string, tried: Set<string>): Promise<boolean> {
  const child = spawn(process.execPath, [program.file, "apply", "-auto-approve", "-v"], {
    cwd,
    stdio: ["ignore", "ignore", "pipe"],
  });
  let log = "";
  child.stderr.on("data", (chunk) => {
    log += chunk;
    for (const [, request, purpose = ""] of log.matchAll(
      /(#\d+ \w+)(?::|(?= to )) (?!to (?:look|see|tell))(.*)\n/g,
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

describeLab("kills", () => {
  const lab = labHosts(1);

  test("of a first apply of 20 kinds lose nothing", { timeout: 600_000 }, async () => {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-killed-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const steps = stepsOf(commonKinds, [2]).join("");
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      // Without series, in which one kill would pass over several steps.
      `circuit "c" {\non_failure = "stop"\n${fleetBlocks(lab.lab, lab.hosts)}${steps}}\n`,
    );
    const tried = new Set<string>();
    while (await killAfterWrite(directory, tried)) expect(tried.size).toBeLessThan(60);
    expect(tried.size).toBeGreaterThan(10);
    for (const command of ["plan -detailed-exitcode", "destroy -auto-approve"]) {
      const { status, output } = await program.run(directory, command.split(" "));
      expect(status, output).toBe(0);
    }
    const left =
      await lab.hosts[0]!.must(`find /etc /srv /tmp -xdev '(' -name '*app2*' -o -name file2 -o -name link2 -o -name '.conn3x*' ')'
find /etc/app -type f
grep -sE 'app2|db2|keepalive' /proc/mounts /etc/hosts /etc/fstab /etc/sysctl.d/* /var/spool/cron/crontabs/* || true`);
    expect(left).toBe("");
  });
});
