/**
 * Operates `examples/cluster` on real hosts. HAProxy's statistics and the responses of the web servers decide whether a
 * host is in service on a release.
 */
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { followPage } from "../../integration/cli/follow-page.ts";
import { startKillable } from "../../support/killable-run.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import { builtProgram } from "../../support/program.ts";
import { createLabProject, type LabProject, repositoryRoot } from "../circuits/lab-project.ts";

const engines = [
  { title: "the embedded engine", options: [] },
  ...findEngines().map(({ program }) => ({ title: `-engine=${program}`, options: [`-engine=${program}`] })),
];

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

async function fetchPage(url: string): Promise<string> {
  const response = await fetch(url, {
    headers: { connection: "close" },
    signal: AbortSignal.timeout(30_000),
  });
  return response.ok ? (await response.text()).trim() : `status ${response.status}`;
}

/** Sends requests without a break until the returned function is called, which returns all distinct results. */
function browse(url: string): () => Promise<readonly string[]> {
  const results = new Set<string>();
  let isRunning = true;
  const done = (async () => {
    for (; isRunning; await setTimeout(25)) results.add(await fetchPage(url).catch(String));
  })();
  const stop = async () => {
    isRunning = false;
    await done;
    return [...results];
  };
  onTestFinished(async () => void (await stop()));
  return stop;
}

describeLab("a cluster behind HAProxy", { timeout: 3_000_000 }, () => {
  const lab = labHosts(4);
  beforeEach(() => Promise.all(lab.hosts.map((host) => host.reset())).then(() => undefined));
  const balancer = (): LabHost => lab.hosts[3]!;
  const web = (number: number): LabHost => lab.hosts[number - 1]!;

  function createProject(example?: string): LabProject {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-cluster-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    if (example !== undefined)
      cpSync(join(repositoryRoot, "examples", example), directory, { recursive: true });
    return createLabProject(directory, lab.lab);
  }

  function configure(project: LabProject, release: number, numbers = [1, 2], timeout = 60): void {
    const hosts = Object.fromEntries(numbers.map((number) => [`web${number}`, web(number).address]));
    const variables = { hosts, balancer: balancer().address, release, drain_timeout: timeout };
    project.write("terraform.tfvars.json", JSON.stringify(variables));
  }

  /** Returns the status of each server, from the statistics on HAProxy's own socket. */
  async function readServers(): Promise<Record<string, string>> {
    const lines = (await balancer().must("haproxy-server status")).trim().split("\n");
    return Object.fromEntries(lines.map((line) => line.split(" ")).map(([name, , status]) => [name, status]));
  }

  async function expectInService(release: number, numbers = [1, 2]): Promise<void> {
    const up = Object.fromEntries(numbers.map((number) => [`shop/web${number}`, "UP"]));
    // After a reload, the old process may still answer for a moment.
    await expect.poll(readServers, { timeout: 10_000 }).toEqual(up);
    for (const number of numbers)
      expect(await fetchPage(`http://${web(number).address}:8080/`)).toBe(`shop ${release} on web${number}`);
  }

  describe.each(engines)("with $title", ({ options }) => {
    test("serves every request while it is deployed, repaired, patched and resized", async () => {
      const project = createProject("cluster");
      const apply = (status = 0) => project.run(status, "apply", "-auto-approve", ...options);
      configure(project, 1, [1, 2], 2);
      await apply();
      const stopBrowsing = browse(`http://${balancer().address}/`);

      configure(project, 2, [1, 2], 2);
      await apply();
      await expectInService(2);

      // An unfinished request keeps a connection to each server open, so the drain of release 3 times out.
      const connections = Array.from({ length: 16 }, () =>
        connect(80, balancer().address).on("error", () => undefined),
      );
      await Promise.all([web(1), web(2)].map((host) => host.must("mkfifo /srv/shop/2/slow")));
      for (const connection of connections) connection.write("GET /slow HTTP/1.0\r\n\r\n");
      configure(project, 3, [1, 2], 2);
      expect(await apply(1)).toContain("shop/web1 still has connections");
      expect(await readServers()).toMatchObject({ "shop/web1": "DRAIN" });
      for (const connection of connections) connection.resetAndDestroy();
      await Promise.all(
        [web(1), web(2)].map((host) => host.must("exec 3<>/srv/shop/2/slow; sleep 0.2; rm /srv/shop/2/slow")),
      );
      configure(project, 2);
      await project.run(2, "drift", ...options);
      await apply();
      await expectInService(2);

      await web(2).must("echo '# edited' >>/etc/systemd/system/shop.service");
      await apply();
      expect(await web(2).must("cat /etc/systemd/system/shop.service")).not.toContain("edited");
      await expectInService(2);

      const readBootIds = () =>
        Promise.all([web(1), web(2)].map((host) => host.must("cat /proc/sys/kernel/random/boot_id")));
      for (const host of [web(1), web(2)])
        await host.must("apt-get -qq install conn3x-lib=1.0 >/dev/null && touch /run/reboot-required");
      const bootIds = await readBootIds();
      await project.run(0, "procedure", "patch", "-auto-approve");
      expect((await readBootIds()).filter((id) => bootIds.includes(id))).toEqual([]);
      for (const host of [web(1), web(2)])
        expect(await host.must("dpkg-query -W conn3x-lib")).toBe("conn3x-lib\t2.0\n");
      await expectInService(2);

      configure(project, 2, [1, 2, 3]);
      await apply();
      await expectInService(2, [1, 2, 3]);
      configure(project, 2, [2, 3]);
      await apply();
      await expectInService(2, [2, 3]);
      expect((await web(1).exec("systemctl is-active shop")).stdout).toBe("inactive\n");

      const responses = await stopBrowsing();
      expect(responses.filter((response) => !/^shop [12] on web[123]$/.test(response))).toEqual([]);
      expect(responses).toEqual(expect.arrayContaining(["shop 2 on web1", "shop 2 on web2"]));
      await project.run(0, "destroy", "-auto-approve", ...options);
    });

    test.each(["fails", "is killed"])(
      "returns every host to service after a run %s at each action",
      async (fault) => {
        const project = createProject("cluster");
        for (const host of lab.hosts)
          await host.must("cat >/usr/local/bin/hook; chmod 755 /usr/local/bin/hook", hook);
        await web(2).must(
          "cat >/usr/local/bin/systemctl; chmod 755 /usr/local/bin/systemctl",
          hookedSystemctl,
        );
        project.write(
          "main.circuit.hcl",
          project
            .read("main.circuit.hcl")
            .replace(/run = "(haproxy-server (\w+) .*)"/g, 'run = "$1 && hook $2"')
            .replace('on ${host.name}\\n"', '$&\nvalidate = "hook release %s"')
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
        await project.apply(...options);
        // The faults on web2 also leave web1 on the new release, so that a rollback has two hosts to change.
        const faults = {
          drain: balancer(),
          release: web(2),
          unit: web(2),
          restart: web(2),
          healthy: web(2),
          ready: balancer(),
        };
        for (const [action, host] of Object.entries(faults)) {
          for (const rollsBack of [true, false]) {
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
            if (!rollsBack) release = attempt;
            configure(project, release);
            await project.apply(...options);
            await expectInService(release);
          }
        }
        await project.expectSettled(...options);
      },
    );
  });

  test("guides/deploy.md", async () => {
    const project = createProject();
    const statuses = [0, 0, 1, 2, 0];
    const addresses: Record<string, LabHost> = { 2: balancer(), 5: web(1), 6: web(2) };
    await followPage("guides/deploy.md", {
      directory: project.directory,
      ours: (text) => text.replace(/10\.0\.1\.(\d)/g, (_, last) => addresses[last]!.address),
      run: (args) => project.run(statuses.shift()!, ...args),
    });
    expect(statuses).toEqual([]);
    expect(await readServers()).toEqual({ "shop/web1": "UP", "shop/web2": "UP" });
  });
});
