/** Fails and kills deployments of the circuits in `cluster`. `test/engines/maintenance` does so without real services. */
import { expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { startKillable } from "../../support/killable-run.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { builtProgram } from "../../support/program.ts";
import { createClusterFixture, fetchPage } from "./cluster-fixture.ts";

/** Fails, or pauses so that the test can kill the run, if the test has created a file for the named action. */
const hook = `#!/bin/sh
if [ -e /run/hang-$1 ]; then rm /run/hang-$1; sleep 3; fi
! [ -e /run/fail-$1 ]
`;

/** Calls the hook after the unit file has been written, and before systemd has loaded it. */
const hookedSystemctl = `#!/bin/sh
case "$*" in *daemon-reload*) hook unit || exit ;; esac
exec /bin/systemctl "$@"
`;

type Round = readonly [
  action: "drain" | "unit" | "restart" | "healthy",
  fault: "fails" | "is killed",
  recovery: "roll back" | "resume",
  ...options: string[],
];

const rounds: readonly Round[] = [
  ["drain", "is killed", "roll back"],
  ["unit", "fails", "resume"],
  ["unit", "is killed", "roll back"],
  ["healthy", "fails", "roll back"],
  ...findEngines().map(({ program }): Round => ["restart", "is killed", "resume", `-engine=${program}`]),
];

describeLab("a cluster behind HAProxy", { timeout: 3_000_000 }, () => {
  const lab = labHosts(3);
  const { balancer, web, createProject, configure, readServers, expectInService } = createClusterFixture(lab);

  test("returns every host to service after failed and killed runs", async () => {
    const project = createProject("cluster");
    for (const host of lab.hosts)
      await host.must("cat >/usr/local/bin/hook; chmod 755 /usr/local/bin/hook", hook);
    await web(2).must("cat >/usr/local/bin/systemctl; chmod 755 /usr/local/bin/systemctl", hookedSystemctl);
    project.write(
      "main.circuit.hcl",
      project
        .read("main.circuit.hcl")
        .replace(/run = "(haproxy-server (\w+) .*)"/g, 'run = "$1 && hook $2"')
        .replace("User=www-data", "$&\nExecStartPre=+/usr/local/bin/hook restart")
        .replace(
          /http +=.*timeout += 30/s,
          'command = "hook healthy && busybox wget -qO- localhost:8080"\ntimeout = 10',
        ),
    );
    let release = 1;
    // The files of a release are kept, so each attempt needs a new release for every action to run.
    let attempt = 1;
    configure(project, release);
    await project.apply();
    // The faults on web2 also leave web1 on the new release, so that a rollback has two hosts to change.
    for (const [action, fault, recovery, ...options] of rounds) {
      const host = action === "drain" ? balancer() : web(2);
      configure(project, ++attempt);
      if (fault === "fails") {
        await host.must(`touch /run/fail-${action}`);
        await project.run(1, "apply", "-auto-approve", ...options);
        await host.must(`rm /run/fail-${action}`);
      } else {
        await host.must(`touch /run/hang-${action}`);
        const run = startKillable(builtProgram.file, ["apply", "-auto-approve", ...options], {
          cwd: project.directory,
          env: process.env,
        });
        await host.must(`timeout 300 sh -c 'while [ -e /run/hang-${action} ]; do sleep 0.05; done'`);
        await run.kill(true);
      }
      if (recovery === "resume") release = attempt;
      configure(project, release);
      await project.apply(...options);
      await expectInService(release);
    }
    await project.expectSettled();
  });

  test("ships a change while a host is dead, as the refused drain advises", async () => {
    const project = createProject("cluster");
    configure(project, 1, [1, 2], 3);
    await project.apply();
    await web(2).stop();
    await expect.poll(readServers, { timeout: 30_000 }).toMatchObject({ "shop/web2": "DOWN" });
    configure(project, 2, [1, 2], 3);
    const refusal = await project.run(1, "apply", "-auto-approve", "-limit=web1");
    expect(refusal).toMatch(/-limit=web1\s+-exclude=shop\/balancer/);
    expect(refusal).not.toContain("out of service");
    await project.apply("-limit=web1", "-exclude=shop/balancer");
    expect(await fetchPage(`http://${balancer().address}/`)).toBe("shop 2 on web1");
    await project.apply("-limit=web1");
    await web(2).start();
    await project.apply("-limit=web2");
    await project.apply();
    await expectInService(2);
    await project.expectSettled();
  });

  test("protects the last server, starts with a stopped one, and finishes a rollout after the last one fails", async () => {
    const project = createProject("cluster");
    project.write("main.circuit.hcl", project.read("main.circuit.hcl").replace("500ms", "2s"));
    configure(project, 1);
    await project.apply();
    const expectSecondDown = () =>
      expect.poll(readServers, { timeout: 30_000, interval: 500 }).toMatchObject({ "shop/web2": "DOWN" });
    await web(2).must("systemctl stop shop");
    await expectSecondDown();
    configure(project, 2, [1, 2], 2);
    const refusal = await project.run(1, "apply", "-auto-approve", "-limit=web1");
    expect(refusal).toContain("shop/web1 is the last server that is up.");
    expect(await readServers()).toMatchObject({ "shop/web1": "UP" });
    configure(project, 2);
    expect(await project.apply()).not.toContain("More hosts than one batch");
    await expectInService(2);

    // A new database password has this effect: HAProxy notices the failure of one server before that of the other.
    const breakServer = "chmod 0 /srv/shop/2";
    await web(2).must(breakServer);
    await expectSecondDown();
    project.write(
      "main.circuit.hcl",
      `${project.read("main.circuit.hcl").replace("[circuit.balancer]", "[circuit.balancer, circuit.database]")}
circuit "database" {
  hosts = { db1 = var.hosts.web1 }
  ssh = { user = var.user, become = true }
  step "password" {\ncommand { run = "${breakServer}" }\n}
}`,
    );
    configure(project, 3);
    await project.apply();
    await expectInService(3);
  });
});
