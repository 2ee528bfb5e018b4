/** Rebuilds the machine of a host at the same address. The expected results are read from the hosts. */
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import {
  configured,
  createProject,
  inspect,
  labHostsPerTest,
  listRunners,
  machineResource,
  reinstall,
  renderHost,
  renderLogin,
  replaceDuringApply,
} from "./changing-hosts.ts";

describeLab("a rebuilt machine", () => {
  const lab = labHostsPerTest(2);

  const rotateHostKey = (host: LabHost) =>
    host.must(
      "cd /etc/ssh; yes | ssh-keygen -q -t ed25519 -N '' -C '' -f ssh_host_ed25519_key >/dev/null; systemctl restart ssh; cat ssh_host_ed25519_key.pub",
    );

  for (const [identity, runners] of [
    ["", listRunners("plain")],
    [", host_id = terraform_data.machine.id", listRunners("module")],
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
});
