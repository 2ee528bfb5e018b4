/** Changes and revokes the login of a host. The expected results are read from the hosts. */
import { copyFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import {
  configured,
  createProject,
  inspect,
  labHostsPerTest,
  listRunners,
  machineResource,
  type Project,
  renderHost,
  renderLogin,
  replaceDuringApply,
  standardSteps,
  stepsWithoutAccount,
} from "./changing-hosts.ts";

describeLab("a changed login", () => {
  const lab = labHostsPerTest(1);

  const copyKey = ({ directory }: Project, name: string): string => {
    copyFileSync(lab.lab.keyFile, join(directory, name));
    return join(directory, name);
  };

  test.each(listRunners("embedded", "module"))(
    "uses a new key path for the refresh and for removals, without an update ($title)",
    { timeout: 300_000 },
    async (runner) => {
      const [host] = lab.hosts;
      const project = createProject(runner);
      const job = async (name: string, steps = standardSteps) => {
        rmSync(join(project.directory, `${Number(name) - 1}`), { force: true });
        await project.configure(renderHost(host) + renderLogin(lab.lab, { key: copyKey(project, name) }), {
          steps,
        });
      };
      await job("1");
      await project.converge();
      await job("2");
      expect(await project.plan({ CONN3X_STRICT_REFRESH: "1" })).toMatchObject({ status: 0 });
      await host.must("echo edited >/srv/app/config");
      await job("3", stepsWithoutAccount);
      await project.converge();
      expect(await inspect(host)).toBe("workers = 4\nmigrated\nreloaded\nreloaded\n");
    },
  );

  test.each(listRunners("embedded", "plain"))(
    "corrects drift in the apply that switches to another user ($title)",
    async (runner) => {
      const [host] = lab.hosts;
      const project = createProject(runner);
      await project.configure(renderHost(host) + renderLogin(lab.lab, { user: "root" }));
      await project.converge();
      await host.must("rm /root/.ssh/authorized_keys; userdel app; echo edited >/srv/app/config");
      await project.configure(renderHost(host) + renderLogin(lab.lab));
      await project.converge();
      expect(await inspect(host)).toBe(`${configured}reloaded\n`);
    },
  );

  test.each(listRunners("embedded", "plain"))(
    "fails the plan for a revoked key only with strict refresh ($title)",
    async (runner) => {
      const [host] = lab.hosts;
      const project = createProject(runner);
      await project.configure(renderHost(host) + renderLogin(lab.lab));
      await project.converge();
      await host.must("rm /home/deploy/.ssh/authorized_keys");
      expect((await project.plan()).output).toContain("Warning: Host refused the login");
      const failure = { status: 1, output: expect.stringContaining("Error: Host refused the login") };
      expect(await project.plan({ CONN3X_STRICT_REFRESH: "true" })).toEqual(failure);
      await project.configure(renderHost(host) + renderLogin(lab.lab), {
        resources: 'provider "conn3x" {\nstrict_refresh = true\n}\n',
      });
      expect(await project.plan()).toEqual(failure);
    },
  );

  test.each(listRunners("embedded", "plain"))(
    "does not fall back to the stored known hosts file ($title)",
    async (runner) => {
      const [host] = lab.hosts;
      const project = createProject(runner);
      await project.configure(renderHost(host) + renderLogin(lab.lab));
      await project.converge();
      const revoked = join(project.directory, "revoked");
      writeFileSync(revoked, `@revoked * ${host.hostKey}\n`);
      await project.configure(
        renderHost(host) + renderLogin(lab.lab).replace(lab.lab.knownHostsFile, revoked),
      );
      const { status, output } = await project.run(["destroy", "-auto-approve"]);
      expect(status, output).toBe(1);
      expect(output.replace(/[\s│]+/g, " ")).toContain(`which is revoked in ${revoked} line 1`);
      expect(await inspect(host)).toBe(configured);
    },
  );

  test.each(listRunners("plain"))(
    "accepts a new key path while the address is unknown ($title)",
    async (runner) => {
      const [host] = lab.hosts;
      const project = createProject(runner);
      for (const image of [1, 2]) {
        const login = renderLogin(lab.lab, { key: copyKey(project, `key${image}`) });
        await project.configure(`hosts = { web = terraform_data.machine.output }${login}`, {
          resources: machineResource(image, host.address),
        });
        await replaceDuringApply(project, project.converge(), async () => undefined);
      }
      expect(await host.must("grep -c migrated /srv/log")).toBe("1\n");
    },
  );
});
