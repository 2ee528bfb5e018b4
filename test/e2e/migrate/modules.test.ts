/** Configures one host with Ansible and another with the translation of the same playbook, and compares them. */
import { execFile } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { findTestProgram } from "../../engines/programs.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x as runCli } from "../conn3x.ts";

const fixture = join(import.meta.dirname, "modules");
const ansible = findTestProgram("ansible-playbook");
const lab = labHosts(2);

/** Returns a copy of the fixture with an inventory of the lab. */
function createProject(): string {
  const home = mkdtempSync(join(tmpdir(), "conn3x-modules-"));
  onTestFinished(() => rmSync(home, { recursive: true, force: true }));
  cpSync(fixture, home, { recursive: true });
  const login = `ansible_user=deploy ansible_ssh_private_key_file=${lab.lab.keyFile} ansible_python_interpreter=/usr/bin/python3`;
  const names = ["configured", "bare"];
  writeFileSync(
    join(home, "hosts"),
    lab.hosts.map(({ address }, at) => `${names[at]} ansible_host=${address} ${login}\n`).join(""),
  );
  // Git cannot store an empty directory.
  mkdirSync(join(home, "files/tree/empty/inner"), { recursive: true });
  return home;
}

async function runAnsible(home: string, playbook: string): Promise<void> {
  const sshArguments = `-F /dev/null -o UserKnownHostsFile=${lab.lab.knownHostsFile}`;
  await promisify(execFile)("sh", ["-c", '"$0" -i hosts -l configured "$1" </dev/null', ansible!, playbook], {
    cwd: home,
    env: {
      ...process.env,
      HOME: home,
      LC_ALL: "C.UTF-8",
      ANSIBLE_PIPELINING: "1",
      ANSIBLE_SSH_COMMON_ARGS: sshArguments,
    },
  });
}

describeLab("translated modules", { timeout: 900_000 }, () => {
  test.skipIf(ansible === undefined)(
    "adopt Ansible's host, and give a bare host the same state",
    async () => {
      const home = createProject();
      const runOnHosts = (script: string) =>
        Promise.all(lab.hosts.map((host) => host.must(readFileSync(join(fixture, script), "utf8"))));
      const conn3x = async (directory: string, line: string) => {
        const { status, output } = await runCli(join(home, directory), ...line.split(" "));
        expect(status, output).toBe(0);
        return output;
      };

      await runOnHosts("prepare.sh");
      await runAnsible(home, "site.yml");
      const expected = await lab.hosts[0]!.must(readFileSync(join(fixture, "describe.sh"), "utf8"));

      await conn3x(".", "migrate ansible site.yml -inventory hosts -out out");
      writeFileSync(
        join(home, "out/provider.tf"),
        `provider "conn3x" {\n  ssh {\n    known_hosts_file = "${lab.lab.knownHostsFile}"\n  }\n}\n`,
      );
      // Without -adopt, the plan does not evaluate the guards of new commands, so the steps after them are conditional.
      const cautious = await conn3x("out", "plan -limit configured");
      expect(cautious).not.toMatch(/^ +\+ .* will be \w+\b(?! if its "when"| only if an earlier step)/m);
      expect(cautious).toContain("No object is known to differ.");
      const adoption = await conn3x("out", "plan -adopt -limit configured");
      expect(adoption).toContain("Plan: 0 of 1 host will change.");
      await conn3x("out", "apply -adopt -auto-approve");
      expect(await runOnHosts("describe.sh")).toEqual([expected, expected]);
      await conn3x("out", "plan -detailed-exitcode");
    },
  );

  test.skipIf(ansible === undefined)("are manual if no step gives Ansible's result", async () => {
    const home = createProject();
    const host = lab.hosts[0]!;
    await host.must(`apt-get install -qq -y --no-install-recommends python3 >/dev/null
mkdir /tmp/manual; cd /tmp/manual; printf 'a=1\\na=2\\n' >lines; install -m 644 lines key; tar -cf one.tar key; rm key`);
    await runAnsible(home, "manual.yml");
    const result = await host.must("cd /tmp/manual; echo $(stat -c %a key) $(cat lines)");
    expect(result.trim()).toBe("600 a=9 a=2");
    await runCli(home, "migrate", "ansible", "manual.yml", "-inventory", "hosts", "-out", "out");
    const circuit = readFileSync(join(home, "out/main.circuit.hcl"), "utf8");
    expect(circuit).toContain("so it cannot apply mode");
    expect(circuit).toContain("With firstmatch, Ansible replaces the first matching line");
    expect(circuit).not.toMatch(/^ *(archive|line) \{/m);
  });
});
