/** Tests the life cycle of the ready-made circuit `fail2ban` with real failed logins. */
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { run } from "../../support/lab/run.ts";
import { createServerProject } from "./server-project.ts";

const call = (settings = "") => `module "fail2ban" {
  source    = "conn3x//fail2ban"
  max_retry = 3
  ${settings}
}`;

describeLab("the fail2ban circuit", { timeout: 600_000 }, () => {
  const lab = labHosts(2);

  test("bans another host, but not the controller", async () => {
    const [server, attacker] = lab.hosts;
    const project = await createServerProject(lab.lab, [server]);
    const controller = server.address.replace(/\d+$/, "1");
    const options = "-F none -o BatchMode=yes -o ConnectTimeout=5 -o PubkeyAuthentication=no";
    // A ban in the middle of a login leaves ssh waiting until TCP gives up.
    const login = `timeout 10 ssh ${options} -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null intruder@${server.address} true`;
    const failLogins = `for i in 1 2 3 4; do ${login}; done`;
    const expectAttacker = (error: RegExp) =>
      expect.poll(async () => (await attacker.exec(login)).stderr, { timeout: 60_000 }).toMatch(error);

    // fail2ban also counts the failures from before its installation.
    await run(["sh", "-c", failLogins]);
    project.configure(call());
    await project.follow("circuits/fail2ban", (text) => text.replace("198.51.100.7", controller));
    await run(["sh", "-c", failLogins]);
    await attacker.exec(failLogins);
    await expectAttacker(/Connection refused/);
    const log = await server.must("cat /var/log/fail2ban.log");
    expect(log).toContain(`Ignore ${controller} by ip`);
    expect(new Set(log.match(/(?<= Ban )\S+/g))).toEqual(new Set([attacker.address]));
    await project.expectSettled();

    // The file now looks as if another controller had applied it.
    await server.must(
      "sed -i 's/^controllers = .*/controllers = 192.0.2.7/' /etc/fail2ban/jail.d/conn3x.local",
    );
    project.configure(call("jails = { recidive = {} }"));
    await project.apply();
    const ignored = await server.must("fail2ban-client get recidive ignoreip");
    expect(ignored.match(/\S+$/gm)).toEqual(expect.arrayContaining(["192.0.2.7", controller]));

    project.configure(call("jails = { misspelt = {} }"));
    expect(await project.run(1, "apply", "-auto-approve")).toContain("filter.d/misspelt");
    await server.must("fail2ban-client --test && fail2ban-client status recidive");
    await expectAttacker(/Connection refused/);

    project.configure("");
    await project.apply();
    await expectAttacker(/Permission denied/);
  });
});
