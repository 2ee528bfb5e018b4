/** Tests `on_host_gone` and `CONN3X_FORGET_HOSTS`. The expected results are read from the hosts. */
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import {
  configured,
  createProject,
  inspect,
  listRunners,
  renderHost,
  renderLogin,
  stepsWithoutAccount,
} from "./changing-hosts.ts";

describeLab("a host that is gone", () => {
  const lab = labHosts(2);
  beforeEach(() => Promise.all(lab.hosts.map((host) => host.reset())).then(() => undefined));

  for (const [moment, runners] of [
    ["before", listRunners("embedded", "plain")],
    ["when", listRunners("embedded", "plain", "module", "cli")],
  ] as const)
    test.each(runners)(
      `forgets a dead host if on_host_gone is set ${moment} the host is removed ($title)`,
      async (runner) => {
        const [kept, dead] = lab.hosts;
        const project = createProject(runner);
        const forget = '\non_host_gone = "forget"';
        const both = `hosts = { web = "${kept.address}", dead = "${dead.address}" }${renderLogin(lab.lab)}`;
        await project.configure(both + (moment === "before" ? forget : ""));
        await project.converge();
        await dead.must("systemctl stop ssh");
        // A host that is still listed is only down, so its objects must not be forgotten.
        await project.configure(both + forget, {
          steps: stepsWithoutAccount,
        });
        await project.run(["apply", "-auto-approve"]);
        expect((await project.run(["state", "list"])).output).toContain('web__account["dead"]');
        await project.configure(renderHost(kept) + renderLogin(lab.lab) + forget);
        expect((await project.converge()).output).toContain(
          "Unreachable host will be removed from the state",
        );
        expect((await project.run(["state", "list"])).output).not.toContain("dead");
        expect([await inspect(kept), await inspect(dead)]).toEqual([configured, configured]);
      },
    );

  test.each(listRunners("embedded", "plain"))(
    "destroys the objects of a removed host that is reachable, despite on_host_gone ($title)",
    async (runner) => {
      const [host] = lab.hosts;
      const project = createProject(runner);
      await project.configure(`${renderHost(host)}${renderLogin(lab.lab)}\non_host_gone = "forget"`);
      await project.converge();
      await project.configure(`hosts = {}${renderLogin(lab.lab)}\non_host_gone = "forget"`);
      await project.converge();
      expect(await inspect(host)).toBe("migrated\nreloaded\n");
    },
  );

  test.each(listRunners("embedded", "plain"))(
    "destroys the instances of a dead host only if CONN3X_FORGET_HOSTS names it ($title)",
    async (runner) => {
      const [host] = lab.hosts;
      const project = createProject(runner);
      await project.configure(renderHost(host) + renderLogin(lab.lab));
      await project.converge();
      await host.must("systemctl stop ssh");
      onTestFinished(() => host.must("systemctl start ssh").then(() => undefined));
      const destroy = (names: string) =>
        project.run(["destroy", "-auto-approve"], { CONN3X_FORGET_HOSTS: names });
      expect(await destroy("192.0.2.1")).toMatchObject({ status: 1 });
      expect(await destroy(`192.0.2.1,${host.address}`)).toMatchObject({ status: 0 });
      expect((await project.run(["state", "list"])).output).not.toContain("web__");
    },
  );
});
