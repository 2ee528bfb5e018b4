/**
 * Replaces machines, changes logins and removes hosts under every engine. All engines have the same expected results,
 * which are read from the hosts.
 */
import { copyFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import {
  createProject,
  listRunners,
  machineResource,
  type Project,
  reinstall,
  replaceDuringApply,
  standardSteps,
  stepsWithoutAccount,
} from "./changing-hosts.ts";

describeLab("hosts that change", () => {
  const lab = labHosts(2);
  beforeEach(() => Promise.all(lab.hosts.map((host) => host.reset())).then(() => undefined));

  const ssh = ({ user = "deploy", key = lab.lab.keyFile } = {}) => `
  ssh {
    user             = "${user}"
    private_key_file = "${key}"
    known_hosts_file = "${lab.lab.knownHostsFile}"
    agent            = false
    become           = true
    connect_timeout  = 5
  }`;
  const at = ({ address }: LabHost, more = "") => `hosts = { web = { address = "${address}"${more} } }`;
  /** Reads the configuration file, the account and the recorded runs of the command and the handler. */
  const inspect = async (host: LabHost) =>
    (await host.exec("cat /srv/app/config; id -un app; cat /srv/log")).stdout;
  const configured = "workers = 4\napp\nmigrated\nreloaded\n";
  const copyKey = ({ directory }: Project, name: string): string => {
    copyFileSync(lab.lab.keyFile, join(directory, name));
    return join(directory, name);
  };
  const rotateHostKey = (host: LabHost) =>
    host.must(
      "cd /etc/ssh; yes | ssh-keygen -q -t ed25519 -N '' -C '' -f ssh_host_ed25519_key >/dev/null; systemctl restart ssh; cat ssh_host_ed25519_key.pub",
    );
  const makeClone = async (original: LabHost, clone: LabHost) =>
    clone.must("rm /etc/machine-id && cat >/etc/machine-id", await original.must("cat /etc/machine-id"));

  for (const runner of listRunners()) {
    describe(runner.title, () => {
      for (const identity of runner.engine ? ["", ", host_id = terraform_data.machine.id"] : []) {
        const title = `configures a machine that the apply rebuilds at the same address, ${identity ? "with" : "without"} host_id`;
        test(title, async () => {
          const [host] = lab.hosts;
          const project = createProject(runner);
          const circuit = `hosts = { web = { address = terraform_data.machine.output${identity} } }${ssh()}`;
          await project.configure(circuit, { resources: machineResource(1, host.address) });
          await project.converge();
          await project.configure(circuit, { resources: machineResource(2, host.address) });
          const { output } = await replaceDuringApply(project, project.converge(), () => reinstall(host));
          expect(await inspect(host)).toBe(configured);
          if (identity) expect(output).toMatch(/web__config\S+ must be replaced|± config/);
        });
      }

      if (runner.engine && !runner.isPlain)
        test("configures a machine that a batch of a rollout rebuilds", async () => {
          const [rebuilt, drifted] = lab.hosts;
          const project = createProject(runner);
          const hosts = `hosts = { a = terraform_data.machine.output, b = "${drifted.address}" }`;
          const circuit = `${hosts}${ssh()}\nrollout { batch = 1 }`;
          await project.configure(circuit, { resources: machineResource(1, rebuilt.address) });
          await project.converge();
          await drifted.must("echo edited >/srv/app/config");
          await project.configure(circuit, { resources: machineResource(2, rebuilt.address) });
          await replaceDuringApply(project, project.converge(), () => reinstall(rebuilt));
          expect([await inspect(rebuilt), await inspect(drifted)]).toEqual([
            configured,
            `${configured}reloaded\n`,
          ]);
        });

      if (runner.engine)
        test("fails if the apply rebuilds a machine with an unknown host key", async () => {
          const [host] = lab.hosts;
          const project = createProject(runner);
          const circuit = `hosts = { web = { address = terraform_data.machine.output } }${ssh()}`;
          const steps = 'step "directory" {\ndirectory { path = "/srv/app" }\n}\n';
          await project.configure(circuit, { steps, resources: machineResource(1, host.address) });
          await project.converge();
          await project.configure(circuit, { steps, resources: machineResource(2, host.address) });
          const applied = await replaceDuringApply(
            project,
            project.run(["apply", "-auto-approve"]),
            async () => {
              await reinstall(host);
              await rotateHostKey(host);
            },
          );
          expect(applied).toEqual({
            status: 1,
            output: expect.stringContaining("Error: Host key has changed"),
          });
        });

      test("configures a machine that was rebuilt with a host key from the configuration", async () => {
        const [host] = lab.hosts;
        const project = createProject(runner);
        await project.configure(at(host, `, host_key = "${host.hostKey}"`) + ssh());
        await project.converge();
        await reinstall(host);
        const key = await rotateHostKey(host);
        expect((await project.run(["apply", "-auto-approve"])).output).toContain("Host key has changed");
        expect(await inspect(host)).toBe("");
        await project.configure(at(host, `, host_key = "${key.trim()}"`) + ssh());
        await project.converge();
        expect(await inspect(host)).toBe(configured);
      });

      test("configures a clone of the image at a new address", async () => {
        const [old, clone] = lab.hosts;
        const project = createProject(runner);
        await makeClone(old, clone);
        await project.configure(at(old) + ssh());
        await project.converge();
        await project.configure(at(clone) + ssh());
        await project.converge();
        expect([await inspect(old), await inspect(clone)]).toEqual([configured, configured]);
      });

      test("does not repeat a command when a machine only changes its address", async () => {
        const [host] = lab.hosts;
        const project = createProject(runner);
        const second = host.address.replace(/\d+$/, "251");
        await host.must(`ip address add ${second}/24 dev host0`);
        const key = `, host_key = "${host.hostKey}"`;
        await project.configure(at(host, key) + ssh());
        await project.converge();
        await host.must("echo edited >/srv/app/config");
        await project.configure(at({ ...host, address: second }, key) + ssh());
        await project.converge();
        expect(await inspect(host)).toBe(`${configured}reloaded\n`);
      });

      test("starts again only if host_id changes, and leaves the old machine alone", async () => {
        const [old, next] = lab.hosts;
        const project = createProject(runner);
        for (const id of ["", ', host_id = "i-1"']) {
          await project.configure(at(old, id) + ssh());
          await project.converge();
        }
        await project.configure(at(next, ', host_id = "i-2"') + ssh());
        await project.converge();
        expect([await inspect(old), await inspect(next)]).toEqual([configured, configured]);
      });

      test("uses a new key path for the refresh and for removals, without an update", async () => {
        const [host] = lab.hosts;
        const project = createProject(runner);
        const job = async (name: string, steps = standardSteps) => {
          rmSync(join(project.directory, `${Number(name) - 1}`), { force: true });
          await project.configure(at(host) + ssh({ key: copyKey(project, name) }), { steps });
        };
        await job("1");
        await project.converge();
        await job("2");
        expect(await project.plan({ CONN3X_STRICT_REFRESH: "1" })).toMatchObject({ status: 0 });
        await host.must("echo edited >/srv/app/config");
        await job("3", stepsWithoutAccount);
        await project.converge();
        expect(await inspect(host)).toBe("workers = 4\nmigrated\nreloaded\nreloaded\n");
      });

      test("corrects drift in the apply that switches to another user", async () => {
        const [host] = lab.hosts;
        const project = createProject(runner);
        await project.configure(at(host) + ssh({ user: "root" }));
        await project.converge();
        await host.must("rm /root/.ssh/authorized_keys; userdel app; echo edited >/srv/app/config");
        await project.configure(at(host) + ssh());
        await project.converge();
        expect(await inspect(host)).toBe(`${configured}reloaded\n`);
      });

      test("fails the plan for a revoked key only with strict refresh", async () => {
        const [host] = lab.hosts;
        const project = createProject(runner);
        await project.configure(at(host) + ssh());
        await project.converge();
        await host.must("rm /home/deploy/.ssh/authorized_keys");
        expect((await project.plan()).output).toContain("Warning: Host refused the login");
        const failure = { status: 1, output: expect.stringContaining("Error: Host refused the login") };
        expect(await project.plan({ CONN3X_STRICT_REFRESH: "true" })).toEqual(failure);
        await project.configure(at(host) + ssh(), {
          resources: 'provider "conn3x" {\nstrict_refresh = true\n}\n',
        });
        expect(await project.plan()).toEqual(failure);
      });

      test("leaves the old machine alone with create_before_destroy", async () => {
        const [old, next] = lab.hosts;
        const project = createProject(runner);
        const steps = standardSteps.replace(
          "notify =",
          "lifecycle { create_before_destroy = true }\nnotify =",
        );
        for (const [host, id] of [
          [old, "i-1"],
          [next, "i-2"],
        ] as const) {
          await project.configure(at(host, `, host_id = "${id}"`) + ssh(), { steps });
          await project.converge();
        }
        expect([await inspect(old), await inspect(next)]).toEqual([configured, configured]);
      });

      test("does not fall back to the stored known hosts file", async () => {
        const [host] = lab.hosts;
        const project = createProject(runner);
        await project.configure(at(host) + ssh());
        await project.converge();
        const revoked = join(project.directory, "revoked");
        writeFileSync(revoked, `@revoked * ${host.hostKey}\n`);
        await project.configure(at(host) + ssh().replace(lab.lab.knownHostsFile, revoked));
        expect(await project.run(["destroy", "-auto-approve"])).toMatchObject({ status: 1 });
        expect(await inspect(host)).toBe(configured);
      });

      test("does not treat a host that refuses the login as gone", async () => {
        const [host] = lab.hosts;
        const project = createProject(runner);
        const forget = `${ssh()}\non_host_gone = "forget"`;
        const [hosts, resources] = runner.engine
          ? ["hosts = { web = terraform_data.machine.output }", machineResource(1, host.address)]
          : [at(host), ""];
        await project.configure(hosts + forget, { resources });
        await project.converge();
        await host.must("rm /home/deploy/.ssh/authorized_keys");
        expect(await project.plan({ CONN3X_STRICT_REFRESH: "true" })).toMatchObject({ status: 1 });
        await project.configure(`hosts = {}${forget}`, { resources });
        expect(await project.run(["apply", "-auto-approve"])).toMatchObject({ status: 1 });
        expect((await project.run(["state", "list"])).output).toContain("web__config");
      });

      if (runner.engine)
        test("accepts a new key path while the address is unknown", async () => {
          const [host] = lab.hosts;
          const project = createProject(runner);
          for (const image of [1, 2]) {
            const login = ssh({ key: copyKey(project, `key${image}`) });
            await project.configure(`hosts = { web = terraform_data.machine.output }${login}`, {
              resources: machineResource(image, host.address),
            });
            await replaceDuringApply(project, project.converge(), async () => undefined);
          }
          expect(await host.must("grep -c migrated /srv/log")).toBe("1\n");
        });

      for (const moment of ["before", "when"]) {
        test(`forgets a dead host if on_host_gone is set ${moment} the host is removed`, async () => {
          const [kept, dead] = lab.hosts;
          const project = createProject(runner);
          const forget = '\non_host_gone = "forget"';
          const both = `hosts = { web = "${kept.address}", dead = "${dead.address}" }${ssh()}`;
          await project.configure(both + (moment === "before" ? forget : ""));
          await project.converge();
          await dead.must("systemctl stop ssh");
          // A host that is still listed is only down, so its objects must not be forgotten.
          await project.configure(both + forget, {
            steps: stepsWithoutAccount,
          });
          await project.run(["apply", "-auto-approve"]);
          expect((await project.run(["state", "list"])).output).toContain('web__account["dead"]');
          await project.configure(at(kept) + ssh() + forget);
          expect((await project.converge()).output).toContain(
            "Unreachable host will be removed from the state",
          );
          expect((await project.run(["state", "list"])).output).not.toContain("dead");
          expect([await inspect(kept), await inspect(dead)]).toEqual([configured, configured]);
        });
      }

      test("destroys the objects of a removed host that is reachable, despite on_host_gone", async () => {
        const [host] = lab.hosts;
        const project = createProject(runner);
        await project.configure(`${at(host)}${ssh()}\non_host_gone = "forget"`);
        await project.converge();
        await project.configure(`hosts = {}${ssh()}\non_host_gone = "forget"`);
        await project.converge();
        expect(await inspect(host)).toBe("migrated\nreloaded\n");
      });

      test("destroys the instances of a dead host only if CONN3X_FORGET_HOSTS names it", async () => {
        const [host] = lab.hosts;
        const project = createProject(runner);
        await project.configure(at(host) + ssh());
        await project.converge();
        await host.must("systemctl stop ssh");
        onTestFinished(() => host.must("systemctl start ssh").then(() => undefined));
        const destroy = (names: string) =>
          project.run(["destroy", "-auto-approve"], { CONN3X_FORGET_HOSTS: names });
        expect(await destroy("192.0.2.1")).toMatchObject({ status: 1 });
        expect(await destroy(`192.0.2.1,${host.address}`)).toMatchObject({ status: 0 });
        expect((await project.run(["state", "list"])).output).not.toContain("web__");
      });
    });
  }
});
