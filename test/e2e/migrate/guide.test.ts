/**
 * Follows the guide for Ansible users with the real Ansible. The snapshots of the story harness check that adopting a host
 * leaves it unchanged, and that the translation configures a bare host as the playbook does.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findTestProgram } from "../../engines/programs.ts";
import { followPage } from "../../integration/cli/follow-page.ts";
import { startInspector } from "../../stories/oracle/inspector.ts";
import { type Snapshot, takeSnapshot } from "../../stories/oracle/snapshot.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import { run } from "../../support/lab/run.ts";
import { conn3xWithEnvironment } from "../conn3x.ts";

const ansiblePlaybook = findTestProgram("ansible-playbook");

const installPython = "apt-get install -qq -y --no-install-recommends python3-apt";

const listServices = `systemctl list-units --type=service --state=running --plain --no-legend |
  awk '$1 !~ /^(user|systemd-)/ { print $1 }'`;

/** Prints values that change when a service is restarted or reloaded, or when the guide's command runs. */
const printHistory = `cat /var/log/shop-installed &&
  systemctl show -p Id,MainPID,ExecMainStartTimestampMonotonic,ExecReload $(${listServices})`;

/** Returns the running services and the files that differ from the base image, without Ansible's temporary directories. */
async function snapshotHost(host: LabHost): Promise<Snapshot> {
  const inspector = startInspector(host);
  const snapshot = await takeSnapshot(host, inspector, listServices).finally(() => inspector.close());
  return Object.fromEntries(
    Object.entries(snapshot).filter(([path]) => !/^(\/root|\/home\/deploy)\/\.ansible(\/|$)/.test(path)),
  );
}

describeLab("the guide for Ansible users", { timeout: 600_000 }, () => {
  const lab = labHosts(1);

  test.skipIf(ansiblePlaybook === undefined)(
    "adopts a host without changing it, and configures a bare host as Ansible does",
    async () => {
      const [host] = lab.hosts;
      const home = mkdtempSync(join(tmpdir(), "conn3x-migrate-"));
      onTestFinished(() => rmSync(home, { recursive: true, force: true }));
      const directory = join(home, "project");
      mkdirSync(directory);
      const { keyFile, knownHostsFile } = lab.lab;
      const ssh = `private_key_file = "${keyFile}"\nknown_hosts_file = "${knownHostsFile}"`;

      async function runAnsible(args: readonly string[]): Promise<string> {
        const { status, stdout, stderr } = await run([
          "env",
          `--chdir=${directory}`,
          `HOME=${home}`,
          "LC_ALL=C.UTF-8",
          "ANSIBLE_PIPELINING=1",
          "ANSIBLE_PYTHON_INTERPRETER=/usr/bin/python3",
          `ANSIBLE_SSH_ARGS=-F /dev/null -i ${keyFile} -o UserKnownHostsFile=${knownHostsFile} -o ControlMaster=auto -o ControlPersist=5s`,
          ansiblePlaybook!,
          ...args,
        ]);
        expect(status, stdout + stderr).toBe(0);
        return stdout;
      }
      async function runConn3x(args: readonly string[]): Promise<string> {
        const Path = [dirname(ansiblePlaybook!), process.env.PATH].join(delimiter);
        const environment = { PATH: Path, ANSIBLE_HOME: join(home, ".ansible"), ANSIBLE_PIPELINING: "1" };
        const { status, output } = await conn3xWithEnvironment(directory, args, environment);
        expect(status, output).toBe(0);
        // These are the settings that a user has in ~/.ssh.
        if (args[0] === "migrate")
          writeFileSync(
            join(directory, args.at(-1)!, "login.tf"),
            `provider "conn3x" {\nssh {\n${ssh}\n}\n}\n`,
          );
        // The kept playbook runs its command again, as any run of Ansible does.
        if (args.join(" ") === "-chdir=kept apply -auto-approve") {
          const { snapshot, history } = await inspectHost();
          const log = "/var/log/shop-installed";
          expect({ ...snapshot, [log]: 0 }).toEqual({ ...afterAnsible!.snapshot, [log]: 0 });
          expect(history).toContain(afterAnsible!.history.replace(/.*\n/, ""));
          await host.must(`sed -i 1!d ${log}`);
        }
        return output;
      }
      const inspectHost = async () => ({
        snapshot: await snapshotHost(host),
        history: await host.must(printHistory),
      });

      await host.must(installPython);
      let afterAnsible: Awaited<ReturnType<typeof inspectHost>> | undefined;
      await followPage("guides/migrate-from-ansible.md", {
        directory,
        ours: (text) => text.replaceAll("192.0.2.5", host.address),
        run: runConn3x,
        programs: {
          async "ansible-playbook"(args) {
            const output = await runAnsible(args);
            afterAnsible = await inspectHost();
            return output;
          },
        },
      });
      const inOutput = "-chdir=conn3x";
      await runConn3x([inOutput, "plan", "-detailed-exitcode"]);
      expect(await inspectHost()).toEqual(afterAnsible);

      await host.reset();
      await host.must(installPython);
      await runConn3x(["-chdir=kept", "apply", "-auto-approve", "-state=bare.tfstate"]);
      await runConn3x([inOutput, "apply", "-auto-approve", "-state=bare.tfstate"]);
      // The report names this difference as no-password.
      await host.must("sed -Ei 's/^(alice|bob):\\*:/\\1:!:/' /etc/shadow");
      expect(await snapshotHost(host)).toEqual(afterAnsible?.snapshot);
      await runConn3x([inOutput, "plan", "-detailed-exitcode", "-state=bare.tfstate"]);
    },
  );
});
