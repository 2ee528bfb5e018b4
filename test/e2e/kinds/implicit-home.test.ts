/** Tests who owns a home directory that exists before its account does. */
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createProject, labHostsPerTest, listRunners, renderCircuit } from "../engines/changing-hosts.ts";

const step = (name: string, kind: string, settings: string) =>
  `step "${name}" {\n${kind} {\n${settings.replaceAll("; ", "\n")}\n}\n}\n`;

describeLab("a home that an earlier step creates", { timeout: 600_000 }, () => {
  const lab = labHostsPerTest(1);

  test.each(listRunners("embedded", "plain"))(
    "belongs to the user unless a step declares it ($title)",
    async (runner) => {
      const sh = (script: string) => lab.hosts[0].must(script);
      await sh("useradd -M old");
      const project = createProject(runner);
      const steps = [
        step("ann_data", "directory", 'path = "/home/ann/data"'),
        step("app_data", "directory", 'path = "/srv/app/data"'),
        step("old_data", "directory", 'path = "/home/old/data"'),
        step("daemon_data", "directory", 'path = "/srv/daemon/data"'),
        step("jail", "directory", 'path = "/srv/jail"'),
        step("ann", "user", 'name = "ann"'),
        step("app", "user", 'name = "app"; system = true; home = "/srv/app"; create_home = true'),
        step("old", "user", 'name = "old"; create_home = true'),
        step("homeless", "user", 'name = "homeless"; system = true; home = "/srv/daemon"'),
        step("guest", "user", 'name = "guest"; home = "/srv/jail"'),
      ];
      await project.configure(renderCircuit(lab.lab, { web: lab.hosts[0] }), { steps: steps.join("") });
      await project.converge();
      const owners = await sh("stat -c %U ~ann ~ann/.profile ~ann/data ~app ~old ~homeless ~guest");
      expect(owners.trim().split("\n")).toEqual(["ann", "ann", "root", "app", "old", "root", "root"]);
      expect((await project.plan()).status).toBe(0);
    },
  );
});
