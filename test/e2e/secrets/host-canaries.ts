/** @module Applies steps with a sensitive variable, and searches the host for its value as an unprivileged user. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect } from "vitest";
import type { TestHosts } from "../../support/lab/host.ts";
import { findLeaks } from "../../support/secret-traces.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";

/** The default value of `var.pw`. */
export const canary = "C4nary-of-the-host";

const variable = `variable "pw" {\nsensitive = true\ndefault = "${canary}"\n}`;

/** Installs strace on the first host. Call it inside `describeLab`. */
export function useHostCanaries(lab: TestHosts) {
  const must = (script: string) => lab.hosts[0]!.must(`set -e\n${script}`);
  beforeAll(async () => {
    await must("apt-get install -qy strace");
  }, 300_000);
  return {
    must,
    createProject(steps: string) {
      const project = createCircuitFixture(lab, steps, variable);
      const file = join(project.directory, "main.circuit.hcl");
      const edit = (from: string, to: string) =>
        writeFileSync(
          file,
          readFileSync(file, "utf8").replaceAll(from, () => to),
        );
      return { ...project, edit };
    },
    /** Runs `work`, and returns the places in which `nobody` could read the canary during or after it. */
    async findCanary(work: () => Promise<unknown>): Promise<readonly string[]> {
      await must(`pid=$(systemctl show -P MainPID ssh)
systemd-run -q --collect --unit=trace strace -f -qq -s 1000000 -e signal=none -e trace=execve,execveat -o /root/trace -p "$pid"
while grep -q '^TracerPid:.0$' /proc/$pid/status; do sleep 0.05; done`);
      await work().finally(() => must("systemctl stop trace"));
      const executions = (await must("cat /root/trace; rm /root/trace")).split("\n");
      expect(executions.length).toBeGreaterThan(5);
      const visible = await must(`cd /; runuser -u nobody -- sh <<'END'
grep -rIs '' /etc/cron.d /etc/systemd/system /etc/containers /run/systemd/generator /home /srv /tmp
systemctl show '*' 2>&1
cat /proc/[0-9]*/cmdline 2>/dev/null
true
END`);
      expect(visible).toContain("sshd");
      const evidence = new Map<string, string>(executions.map((line, i) => [`execution ${i}`, line]));
      return findLeaks(evidence.set("the view of nobody", visible), { canary });
    },
  };
}
