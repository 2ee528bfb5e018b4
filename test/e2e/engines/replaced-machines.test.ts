/** Gives a host another address or another machine. The expected results are read from the hosts. */
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import {
  configured,
  createProject,
  inspect,
  labHostsPerTest,
  listRunners,
  type Project,
  type Runner,
  renderHost,
  renderLogin,
  standardSteps,
} from "./changing-hosts.ts";

describeLab("a replaced machine", () => {
  const lab = labHostsPerTest(2);

  const makeClone = async (original: LabHost, clone: LabHost) =>
    clone.must("rm /etc/machine-id && cat >/etc/machine-id", await original.must("cat /etc/machine-id"));

  test.each(listRunners("embedded"))(
    "configures a clone of the image at a new address ($title)",
    async (runner) => {
      const [old, clone] = lab.hosts;
      const project = createProject(runner);
      await makeClone(old, clone);
      await project.configure(renderHost(old) + renderLogin(lab.lab));
      await project.converge();
      await project.configure(renderHost(clone) + renderLogin(lab.lab));
      expect((await project.plan()).output).toContain("Warning: Host address changed");
      await project.converge();
      expect([await inspect(old), await inspect(clone)]).toEqual([configured, configured]);
    },
  );

  test.each(listRunners("embedded"))(
    "does not repeat a command when a machine only changes its address ($title)",
    async (runner) => {
      const [host] = lab.hosts;
      const project = createProject(runner);
      const second = host.address.replace(/\d+$/, "251");
      await host.must(`ip address add ${second}/24 dev host0`);
      const key = `, host_key = "${host.hostKey}"`;
      await project.configure(renderHost(host, key) + renderLogin(lab.lab));
      await project.converge();
      await host.must("echo edited >/srv/app/config");
      await project.configure(renderHost({ ...host, address: second }, key) + renderLogin(lab.lab));
      await project.converge();
      expect(await inspect(host)).toBe(`${configured}reloaded\n`);
    },
  );

  /** Configures a host with a constant `host_id`. Under an external engine, each new size makes its address unknown. */
  const resize = (project: Project, { engine }: Runner, size: number, address: string, key: string) =>
    project.configure(
      `hosts = { web = { address = ${engine ? "terraform_data.machine.output.address" : `"${address}"`}, host_id = "i-1", host_key = "${key}" } }${renderLogin(lab.lab)}`,
      {
        resources: engine
          ? `resource "terraform_data" "machine" {\ninput = { size = ${size}, address = "${address}" }\n}\n`
          : "",
      },
    );

  test.each(listRunners("embedded", "cli"))(
    "runs no handler for an unknown or new address with the same host_id ($title)",
    async (runner) => {
      const [host] = lab.hosts;
      const project = createProject(runner);
      const second = host.address.replace(/\d+$/, "251");
      await host.must(`ip address add ${second}/24 dev host0`);
      for (const [size, address] of [host.address, host.address, second].entries()) {
        await resize(project, runner, size, address, host.hostKey);
        expect((await project.plan()).output).not.toContain("Host address changed");
        await project.converge();
        expect(await inspect(host)).toBe(configured);
      }
    },
  );

  test.each(listRunners("plain"))(
    "loses no handler if another machine has the same host_id ($title)",
    async (runner) => {
      const [old, next] = lab.hosts;
      const project = createProject(runner);
      await resize(project, runner, 1, old.address, old.hostKey);
      await project.converge();
      await resize(project, runner, 2, next.address, next.hostKey);
      expect(await project.run(["apply", "-auto-approve"])).toEqual({
        status: 1,
        output: expect.stringContaining("Host has been replaced or reinstalled"),
      });
      expect(await inspect(next)).toBe("");
      await project.converge();
      expect([await inspect(old), await inspect(next)]).toEqual([configured, configured]);
    },
  );

  test.each(listRunners("embedded"))(
    "starts again only if host_id changes, and leaves the old machine alone ($title)",
    async (runner) => {
      const [old, next] = lab.hosts;
      const project = createProject(runner);
      for (const id of ["", ', host_id = "i-1"']) {
        await project.configure(renderHost(old, id) + renderLogin(lab.lab));
        await project.converge();
      }
      await project.configure(renderHost(next, ', host_id = "i-2"') + renderLogin(lab.lab));
      await project.converge();
      expect([await inspect(old), await inspect(next)]).toEqual([configured, configured]);
    },
  );

  test.each(listRunners("embedded", "plain"))(
    "leaves the old machine alone with create_before_destroy ($title)",
    async (runner) => {
      const [old, next] = lab.hosts;
      const project = createProject(runner);
      const steps = standardSteps.replace("notify =", "lifecycle { create_before_destroy = true }\nnotify =");
      for (const [host, id] of [
        [old, "i-1"],
        [next, "i-2"],
      ] as const) {
        await project.configure(renderHost(host, `, host_id = "${id}"`) + renderLogin(lab.lab), { steps });
        await project.converge();
      }
      expect([await inspect(old), await inspect(next)]).toEqual([configured, configured]);
    },
  );
});
