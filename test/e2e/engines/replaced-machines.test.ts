/** Rebuilds, clones and replaces the machine of a host. The expected results are read from the hosts. */
import { beforeEach, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import {
  configured,
  createProject,
  inspect,
  listRunners,
  machineResource,
  type Project,
  type Runner,
  reinstall,
  renderHost,
  renderLogin,
  replaceDuringApply,
  standardSteps,
} from "./changing-hosts.ts";

describeLab("a replaced machine", () => {
  const lab = labHosts(2);
  beforeEach(() => Promise.all(lab.hosts.map((host) => host.reset())).then(() => undefined));

  const rotateHostKey = (host: LabHost) =>
    host.must(
      "cd /etc/ssh; yes | ssh-keygen -q -t ed25519 -N '' -C '' -f ssh_host_ed25519_key >/dev/null; systemctl restart ssh; cat ssh_host_ed25519_key.pub",
    );
  const makeClone = async (original: LabHost, clone: LabHost) =>
    clone.must("rm /etc/machine-id && cat >/etc/machine-id", await original.must("cat /etc/machine-id"));

  for (const [identity, runners] of [
    ["", listRunners("plain")],
    [", host_id = terraform_data.machine.id", listRunners("module", "cli")],
  ] as const)
    test.each(runners)(
      `configures a machine that the apply rebuilds at the same address, ${identity ? "with" : "without"} host_id ($title)`,
      async (runner) => {
        const [host] = lab.hosts;
        const project = createProject(runner);
        const circuit = `hosts = { web = { address = terraform_data.machine.output${identity} } }${renderLogin(lab.lab)}`;
        await project.configure(circuit, { resources: machineResource(1, host.address) });
        await project.converge();
        await project.configure(circuit, { resources: machineResource(2, host.address) });
        const { output } = await replaceDuringApply(project, project.converge(), () => reinstall(host));
        expect(await inspect(host)).toBe(configured);
        if (identity) expect(output).toMatch(/web__config\S+ must be replaced|± config/);
      },
    );

  test.each(listRunners("cli"))(
    "configures a machine that a batch of a rollout rebuilds ($title)",
    async (runner) => {
      const [rebuilt, drifted] = lab.hosts;
      const project = createProject(runner);
      const hosts = `hosts = { a = terraform_data.machine.output, b = "${drifted.address}" }`;
      const circuit = `${hosts}${renderLogin(lab.lab)}\nrollout { batch = 1 }`;
      await project.configure(circuit, { resources: machineResource(1, rebuilt.address) });
      await project.converge();
      await drifted.must("echo edited >/srv/app/config");
      await project.configure(circuit, { resources: machineResource(2, rebuilt.address) });
      await replaceDuringApply(project, project.converge(), () => reinstall(rebuilt));
      expect([await inspect(rebuilt), await inspect(drifted)]).toEqual([
        configured,
        `${configured}reloaded\n`,
      ]);
    },
  );

  test.each(listRunners("plain"))(
    "fails if the apply rebuilds a machine with an unknown host key ($title)",
    async (runner) => {
      const [host] = lab.hosts;
      const project = createProject(runner);
      const circuit = `hosts = { web = { address = terraform_data.machine.output } }${renderLogin(lab.lab)}`;
      const steps = 'step "directory" {\ndirectory { path = "/srv/app" }\n}\n';
      await project.configure(circuit, { steps, resources: machineResource(1, host.address) });
      await project.converge();
      await project.configure(circuit, { steps, resources: machineResource(2, host.address) });
      const applied = await replaceDuringApply(project, project.run(["apply", "-auto-approve"]), async () => {
        await reinstall(host);
        await rotateHostKey(host);
      });
      expect(applied).toEqual({
        status: 1,
        output: expect.stringContaining("Error: Host key has changed"),
      });
    },
  );

  test.each(listRunners("plain"))(
    "configures a machine that was rebuilt with a host key from the configuration ($title)",
    async (runner) => {
      const [host] = lab.hosts;
      const project = createProject(runner);
      await project.configure(renderHost(host, `, host_key = "${host.hostKey}"`) + renderLogin(lab.lab));
      await project.converge();
      await reinstall(host);
      const key = await rotateHostKey(host);
      expect((await project.run(["apply", "-auto-approve"])).output).toContain("Host key has changed");
      expect(await inspect(host)).toBe("");
      await project.configure(renderHost(host, `, host_key = "${key.trim()}"`) + renderLogin(lab.lab));
      await project.converge();
      expect(await inspect(host)).toBe(configured);
    },
  );

  test.each(listRunners("embedded", "plain"))(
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

  test.each(listRunners("embedded", "plain"))(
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

  test.each(listRunners("embedded", "plain", "module", "cli"))(
    "runs no handler for an unknown or new address with the same host_id ($title)",
    async (runner) => {
      const [host] = lab.hosts;
      const project = createProject(runner);
      const second = host.address.replace(/\d+$/, "251");
      await host.must(`ip address add ${second}/24 dev host0`);
      for (const [size, address] of [host.address, host.address, second].entries()) {
        await resize(project, runner, size, address, host.hostKey);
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

  test.each(listRunners("embedded", "plain"))(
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

  test.each(listRunners("embedded", "plain", "cli"))(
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
