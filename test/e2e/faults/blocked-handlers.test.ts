/**
 * Tests the handlers that a failed step keeps from running (rules C24 and C25). The service `lab-web` serves its file, and
 * fails to start if that contains "broken".
 */
import { describe, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import { createProject, listRunners, renderCircuit } from "../engines/changing-hosts.ts";

const config = (content: string) =>
  `step "config" {\nfile {\npath = "/etc/lab-web/config"\ncontent = "${content}\\n"\n}\nnotify = [handler.restart]\n}\n`;
const service = 'step "service" {\nservice {\nname = "lab-web"\nrunning = true\n}\n}\n';
const handler = `handler "restart" {
service {\nname = "lab-web"\naction = "restart"\n}
check {\ncommand { run = "! grep broken /etc/lab-web/config" }\n}
}\n`;
/** It is no migration, and it fails on the host `second` while that has `/srv/invalid`. */
const gate = (version: string) =>
  `step "gate" {\nfile {\npath = "/srv/gate"\ncontent = "${version}"\nvalidate = "test ! -e /srv/invalid -a -e %s"\n}\n}\n`;

const readService = (host: LabHost) =>
  host.must("systemctl is-active lab-web; cat /run/lab-web/served /etc/lab-web/config");

describeLab("a step that fails before a handler", { timeout: 600_000 }, () => {
  const lab = labHosts(2);

  describe.each(listRunners("embedded", "cli", "plain"))("$title", (runner) => {
    async function start(hosts: Readonly<Record<string, LabHost>>, steps: string) {
      for (const host of Object.values(hosts))
        await host.must(`rm -rf /srv/* /var/lib/conn3x-restore; echo old >/etc/lab-web/config
systemctl reset-failed lab-web; systemctl restart lab-web`);
      const project = createProject(runner);
      const configure = (steps: string) => project.configure(renderCircuit(lab.lab, hosts), { steps });
      const apply = async (status: number, ...args: readonly string[]) => {
        const applied = await project.run([
          "apply",
          ...args,
          ...(args.includes("saved") ? [] : ["-auto-approve"]),
        ]);
        expect(applied.status, applied.output).toBe(status);
        return applied.output;
      };
      await configure(steps);
      await apply(0);
      return { project, configure, apply };
    }

    test("leaves no unchecked file on another host", async () => {
      const [first, second] = lab.hosts;
      const { project, configure, apply } = await start(
        { first, second },
        config("good") + gate("1") + handler,
      );
      await second.must("touch /srv/invalid");
      await configure(config("broken") + gate("2") + handler);
      expect(await project.run(["plan", "-out=saved"])).toMatchObject({ status: 0 });
      const output = await apply(1, "saved");
      for (const host of lab.hosts) expect(await readService(host)).toBe("active\ngood\ngood\n");
      if (runner.engine) expect(output).toContain(`Handlers are also pending on ${first.address}.`);

      await configure(config("better") + gate("2") + handler);
      await apply(1);
      const expected = runner.isPlain ? "good" : "better";
      expect(await readService(first)).toBe(`active\n${expected}\n${expected}\n`);

      await second.must("rm /srv/invalid");
      await project.converge();
      for (const host of lab.hosts) expect(await readService(host)).toBe("active\nbetter\nbetter\n");
    });

    test("repairs a broken service whose step precedes its file, also after a failed attempt", async () => {
      const [host] = lab.hosts;
      const steps = (content: string) => service + config(content) + handler;
      const { project, configure, apply } = await start({ host }, steps("good"));
      const breakService = () => host.must("echo broken >/etc/lab-web/config; systemctl stop lab-web");
      await breakService();
      expect(await apply(0)).toContain("Start of the service was deferred");
      expect(await readService(host)).toBe("active\ngood\ngood\n");

      await breakService();
      await configure(steps("broken too"));
      await apply(1);
      await host.must("systemctl reset-failed lab-web");
      await configure(steps("better"));
      await project.converge();
      expect(await readService(host)).toBe("active\nbetter\nbetter\n");
    });

    test("fails if no handler follows the step of a broken service", async () => {
      const [host] = lab.hosts;
      const { apply } = await start(
        { host },
        service + gate("1").replace("\n}\n}", "\n}\nnotify = [handler.restart]\n}") + handler,
      );
      await host.must("echo broken >/etc/lab-web/config; systemctl stop lab-web");
      expect(await apply(1)).not.toContain("deferred");
    });
  });
});
