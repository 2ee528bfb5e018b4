/** Tests `-adopt` on lab hosts. The oracle is the log that the service `lab-web` writes when it starts or stops. */
import { describe, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import {
  createTwins,
  hasPostgres,
  renderCircuit,
  renderStep,
  useTwinServers,
} from "../fleet/twin-fixture.ts";

const longTest = { timeout: 600_000 };

const notify = "notify = [handler.restart]";
const steps =
  renderStep("config", "file", 'path = "/etc/lab-web/config" ; content = "one\\n"', notify) +
  renderStep("init", "command", 'run = "echo init >>/run/lab-web/log"') +
  renderStep("service", "service", 'name = "lab-web" ; running = true') +
  renderStep("restart", "service", 'name = "lab-web" ; action = "restart"', "", "handler");

const start = (content: string): string =>
  `systemctl stop lab-web; rm -f /run/lab-web/log; echo ${content} >/etc/lab-web/config; systemctl start lab-web`;
const readLog = "xargs </run/lab-web/log";

describeLab("-adopt", () => {
  const lab = labHosts(2);

  test("restarts the service only on the host whose configuration differs", async () => {
    const [configured, outdated] = lab.hosts;
    await Promise.all([configured.must(start("one")), outdated.must(start("zero"))]);
    const reboot = renderStep("boot", "reboot", "", `when = host.name == "${configured.name}"`);
    const absent = renderStep("old", "absent", 'path = "/etc/lab-web/old"', notify);
    const fixture = createCircuitFixture(lab, steps + absent + reboot);
    const readLogs = () => Promise.all(lab.hosts.map(async (host) => (await host.must(readLog)).trim()));
    expect(await fixture.run("apply -auto-approve -adopt")).toContain(
      "Apply complete! 1 of 2 hosts changed.",
    );
    expect(await readLogs()).toEqual(["started", "started init stopped started"]);
    await fixture.run("plan -detailed-exitcode");
    await configured.must("echo two >/etc/lab-web/config");
    await fixture.run("apply -auto-approve");
    expect(await readLogs()).toEqual(["started stopped started", "started init stopped started"]);
  });

  test("runs a command after a stock file, and refuses to repeat it without the state", async () => {
    const content = JSON.stringify(await lab.hosts[0].must("cat /etc/issue.net"));
    const stock = renderStep("issue", "file", `path = "/etc/issue.net" ; content = ${content}`);
    const seed = renderStep("seed", "command", 'run = "echo seed >>/srv/seeds"');
    const own = renderStep("own", "file", 'path = "/srv/own" ; content = "one"');
    await createCircuitFixture(lab, stock + own + seed).run("apply -auto-approve");
    const checkout = createCircuitFixture(lab, stock + own + seed);
    expect(await checkout.run("apply -auto-approve", 1)).toContain("(already in place: own)");
    await Promise.all(lab.hosts.map((host) => host.must("echo edited >/etc/issue.net")));
    await checkout.run("apply -auto-approve -adopt");
    for (const host of lab.hosts) expect(await host.must("cat /srv/seeds")).toBe("seed\n");
  });
});

describeLab("-adopt in a sharded run", longTest, () => {
  describe.skipIf(!hasPostgres)("has the results of a single process", () => {
    const servers = useTwinServers();
    const shared =
      renderStep("migrate", "command", 'run = "echo migrate >>/run/lab-web/log"', "run_once = true") +
      renderStep(
        "member",
        "file",
        'path = "/etc/lab-web/config" ; content = "one\\n"',
        "notify = [handler.pool]",
      ) +
      renderStep(
        "pool",
        "service",
        'name = "lab-web" ; action = "reload"',
        "run_on = local.hosts.lb",
        "handler",
      );

    test("when the host of the run_once step differs", async () => {
      const { write, apply, run, inspect, forBoth } = await createTwins(servers);
      await forBoth(({ hosts: { web1, web2, lb } }) =>
        Promise.all([web1.must(start("zero")), web2.must(start("one")), lb.must(start("one"))]),
      );
      write(renderCircuit("web", steps + shared));
      await apply("-adopt");
      expect(await inspect(readLog)).toEqual([
        "started init migrate stopped started",
        "started",
        "started reloaded",
      ]);
      await run("plan -detailed-exitcode");
    });
  });
});
