/** Removes running hosts. The expected results are read from the hosts. */
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import {
  createProject,
  labHostsPerTest,
  listRunners,
  renderCircuit,
  standardSteps,
} from "./changing-hosts.ts";

const forget = 'on_host_removed = "forget"';

describeLab("removing a host that keeps running", { timeout: 600_000 }, () => {
  const lab = labHostsPerTest(2);

  const countLogins = (host: LabHost) =>
    host.must("journalctl --sync; journalctl -u ssh -o cat | grep -c 'for deploy'");

  test.each(listRunners("embedded", "cli"))(
    "drains a forgotten host without connecting to it ($title)",
    async (runner) => {
      const [kept, removed] = lab.hosts;
      const project = createProject(runner);
      const steps = `${standardSteps}
              step "member" {
                run_on = { address = "${kept.address}" }
                file {
                  path    = "/srv/member-\${host.name}"
                  content = "up"
                }
              }
            `;
      const maintenance = `
              maintenance "pool" {
                before "drain" {
                  run_on = { address = "${kept.address}" }
                  command { run = "echo \${host.name} >>/srv/drained" }
                }
                before "stop" {
                  command { run = "rm /srv/app/config" }
                }
                after "ready" {
                  command { run = "true" }
                }
              }`;
      await project.configure(renderCircuit(lab.lab, { kept, removed }, maintenance), { steps });
      await project.converge();
      const logins = await countLogins(removed);
      await project.configure(renderCircuit(lab.lab, { kept }, forget + maintenance), { steps });
      expect((await project.converge()).output).toContain("will be forgotten");
      expect(await countLogins(removed)).toBe(logins);
      expect(await removed.must("cat /srv/app/config; id -un app")).toBe("workers = 4\napp\n");
      expect(await kept.must("ls /srv/member-*; cat /srv/drained")).toBe("/srv/member-kept\nremoved\n");
      expect((await project.run(["state", "list"])).output).not.toContain("removed");
    },
  );

  test.each(listRunners("embedded", "plain"))(
    "adopts a forgotten host again, and destroys only the listed hosts ($title)",
    async (runner) => {
      const [kept, removed] = lab.hosts;
      const project = createProject(runner);
      for (const hosts of [{ kept, removed }, { kept }]) {
        await project.configure(renderCircuit(lab.lab, hosts, forget));
        await project.converge();
      }
      await project.configure(renderCircuit(lab.lab, { kept, removed }, forget));
      if (runner.engine === undefined) {
        expect((await project.run(["apply", "-auto-approve"])).output).toContain(
          "Command may already have run",
        );
        expect(await project.run(["apply", "-auto-approve", "-adopt"])).toMatchObject({ status: 0 });
        expect(await removed.must("grep -c migrated /srv/log")).toBe("1\n");
      }
      await project.converge();
      const logins = await countLogins(removed);
      await project.configure(renderCircuit(lab.lab, { kept }, forget));
      expect(await project.run(["destroy", "-auto-approve"])).toMatchObject({ status: 0 });
      expect(await countLogins(removed)).toBe(logins);
      await removed.must("id app");
      await kept.must("! id app");
    },
  );
});
