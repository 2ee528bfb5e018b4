/** Runs playbooks that coordinate hosts. The oracle is plain `ansible-playbook`, which writes to another directory of the same hosts. */

import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createLabProject } from "../circuits/lab-project.ts";
import { conn3x } from "../conn3x.ts";
import { useAnsible } from "../use-ansible.ts";

const coordinated = `
- hosts: localhost
  tasks: [{ set_fact: { build: seven } }]
- hosts: web
  tasks:
    - { raw: "sleep 1; echo migrated >{{ out }}/first", when: "inventory_hostname == groups.web[0]" }
    - { raw: "cat {{ out }}/first", delegate_to: web1, register: first }
    - { raw: "n=$(cat {{ out }}/count); sleep 1; echo x$n >{{ out }}/count", delegate_to: web1, throttle: 1 }
    - { raw: "echo {{ inventory_hostname }} >>{{ out }}/once", run_once: true }
    - group_by: { key: peers }
    - raw: echo {{ first.stdout | trim }} {{ groups.peers | sort | join(',') }} {{ hostvars.localhost.build }} >{{ out }}/seen
    - { meta: end_play, when: "inventory_hostname == 'web1'" }
    - raw: touch {{ out }}/after-the-end
`;

/** Writes the hosts of the play to each of them, and changes nothing in a second run. */
const peers = `
- hosts: web
  tasks:
    - name: List the peers
      copy: { dest: "{{ out }}/peers", content: "{{ ansible_play_hosts | join(',') }}" }
`;

describeLab("ansible with several hosts", { timeout: 300_000 }, () => {
  const lab = labHosts(2);
  useAnsible();
  beforeAll(async () => {
    await Promise.all(lab.hosts.map((host) => host.must("apt-get install -y python3 >/dev/null")));
  }, 120_000);

  const apply = ["apply", "-auto-approve"];
  const onHosts = (command: string) => Promise.all(lab.hosts.map((host) => host.must(command)));
  const list = (name: string) => onHosts(`cd /tmp/${name} && grep -r '' . | sort; ls`);
  const readPeers = () => onHosts("cat /tmp/actual/peers");
  const readRestarts = () => onHosts("touch /tmp/restarts; wc -l </tmp/restarts; rm /tmp/restarts");

  async function createProject(playbook: string) {
    await onHosts("cd /tmp; rm -rf actual expected restarts; mkdir -m 777 actual expected");
    const directory = mkdtempSync(join(tmpdir(), "conn3x-playbook-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    const project = createLabProject(directory, lab.lab);
    const login = `ansible_user=root ansible_private_key_file=${lab.lab.keyFile} ansible_ssh_args="-F none -o UserKnownHostsFile=${lab.lab.knownHostsFile}"`;
    const lines = lab.hosts.map(({ address }, i) => `web${i + 1} ansible_host=${address} ${login}\n`);
    project.write("hosts", `[web]\n${lines.join("")}`);
    project.write("site.yml", playbook);
    const configure = ({ settings = "", circuit = "", vars = "" } = {}) =>
      project.write(
        "main.circuit.hcl",
        `circuit "site" {
  hosts = { web1 = "${lab.hosts[0].address}", web2 = "${lab.hosts[1].address}" }
  ${circuit}
  ssh { user = "root" }
  step "site" {
    ansible {
      playbook  = "site.yml"
      inventory = "hosts"
      vars      = { out = "/tmp/actual", ${vars} }
      ${settings}
    }
    notify = [handler.count]
  }
  handler "count" {
    command { run = "echo >>/tmp/restarts" }
  }
}
`,
      );
    async function run(status: number, ...args: readonly string[]): Promise<string> {
      const outcome = await conn3x(directory, ...args);
      expect(outcome.status, outcome.output).toBe(status);
      return outcome.output.replace(/\s+/g, " ");
    }
    const runOracle = () =>
      spawnSync("ansible-playbook", ["-i", "hosts", "-e", "out=/tmp/expected", "site.yml"], {
        cwd: directory,
      });
    configure();
    return { ...project, configure, run, runOracle };
  }

  test.each(["", 'order = "host"'])("gives the same hosts as ansible-playbook %s", async (circuit) => {
    const { configure, run, runOracle } = await createProject(coordinated);
    configure({ circuit });
    expect(runOracle().status).toBe(0);
    await run(0, ...apply, "-parallelism=1");
    const actual = await list("actual");
    expect(actual).toEqual(await list("expected"));
    expect(actual[1]).toContain("migrated web1,web2 seven");
  });

  test("a host that needs the playbook brings the others into the run, without notifying their handlers", async () => {
    const { configure, run } = await createProject(peers);
    await run(0, ...apply, "-limit=web1");
    expect(await readRestarts()).toEqual(["1\n", "0\n"]);
    expect(await run(0, "plan", "-out=saved.plan")).toContain("another host needs the playbook");
    await run(0, "apply", "saved.plan");
    expect(await readPeers()).toEqual(["web1,web2", "web1,web2"]);
    expect(await readRestarts()).toEqual(["1\n", "1\n"]);
    await run(0, "plan", "-detailed-exitcode");

    // Check mode with one host would report the list as drift.
    configure({ settings: "check = true" });
    await run(0, ...apply);
    await run(0, "drift");
    await lab.hosts[1].must("rm /tmp/actual/peers");
    const output = await run(0, ...apply);
    expect(output).toMatch(/web1\b[^:]*: Finished without changes/);
    expect(output).toContain("1 of 2 hosts changed");
    expect(await readPeers()).toEqual(["web1,web2", "web1,web2"]);
    expect(await readRestarts()).toEqual(["0\n", "1\n"]);
  });

  test("each host keeps its own variables, and a run omits frozen hosts and other batches", async () => {
    const { configure, run } = await createProject(
      `- { hosts: localhost, tasks: [set_fact: { build: "" }] }${peers.replace('}}" }', '}} {{ own }}{{ hostvars.localhost.build }}" }')}`,
    );
    configure({ vars: "own = upper(host.name)" });
    await run(0, ...apply);
    expect(await readPeers()).toEqual(["web1,web2 WEB1", "web1,web2 WEB2"]);
    configure({ vars: "own = 1", circuit: "rollout { batch = 1 }" });
    await run(0, ...apply);
    expect(await readPeers()).toEqual(["web1 1", "web2 1"]);
    onTestFinished(async () => void (await run(0, "unfreeze", "-limit=web1")));
    await run(0, "freeze", "-limit=web1", "-reason=debugging");
    configure({ vars: "own = 2" });
    await run(4, ...apply);
    expect(await readPeers()).toEqual(["web1 1", "web2 2"]);
  });

  test.each([
    ["", true],
    ["serial: 1", false],
    ["any_errors_fatal: true", false],
    ["max_fail_percentage: 10", false],
  ])("a failure of one host in a play with '%s'", async (keyword, isOtherDone) => {
    const { run, runOracle } = await createProject(`
- hosts: web
  ${keyword}
  tasks:
    - { name: Break, fail: { msg: broken }, when: "inventory_hostname == 'web1'" }
    - raw: touch {{ out }}/done
`);
    expect(runOracle().status).toBe(2);
    const output = await run(1, ...apply);
    expect(await list("actual")).toEqual(await list("expected"));
    expect(output).toMatch(/"Break" in site.yml:\d+ failed: broken/);
    expect(output.includes("did not finish this host, because web1 failed")).toBe(!isOtherDone);
    expect(await readRestarts()).toEqual(["0\n", isOtherDone ? "1\n" : "0\n"]);
  });

  test("reports the changes of a failed attempt, whose handlers Ansible has lost", async () => {
    const { run, read, write } = await createProject(`${peers}
    - { raw: "test -e {{ out }}/tried || ! touch {{ out }}/tried", changed_when: false }
`);
    const retries = 'retries { interval = "1s" }\nnotify =';
    write("main.circuit.hcl", read("main.circuit.hcl").replace("notify =", retries));
    const output = await run(0, ...apply);
    expect(output).toMatch(/changed: List the peers attempt 1 failed .* force_handlers/);
    expect(output).toContain("2 of 2 hosts changed");
  });

  test("an external engine refuses a playbook on several hosts, unless they are independent", async () => {
    const { configure, run } = await createProject(peers);
    const engine = `-engine=${findEngines()[0]!.program}`;
    expect(await run(1, "plan", engine)).toContain("set independent_hosts = true");
    configure({ settings: "independent_hosts = true" });
    expect(await run(0, ...apply, engine)).toContain("changed: List the peers");
    expect(await readPeers()).toEqual(["web1", "web2"]);
    configure();
    await run(0, ...apply, engine);
    expect(await readRestarts()).toEqual(["1\n", "1\n"]);
  });

  test("reports the tasks and the changed files, and records no output", async () => {
    const { configure, run, write } = await createProject(`${peers}
    - { name: Greet, debug: { msg: "hello {{ token }}" } }
    - { name: Hide, debug: { msg: invisible }, no_log: true }
    - { name: Try, fail: { msg: it broke }, ignore_errors: true }
    - { name: Caution, careful: {} }
`);
    write("library/careful", `#!/bin/sh\n# WANT_JSON\necho '{"warnings": ["low disk"]}'\n`);
    configure({ settings: 'secret_vars = { token = "correct horse" }' });
    const output = await run(0, ...apply);
    const titles = ["changed: List the peers", "debug: Greet", "ignored failure: Try", "warning: Caution"];
    for (const text of [...titles, "hello (sensitive value)", "it broke", "low disk"])
      expect(output).toContain(text);
    expect(output).not.toMatch(/correct horse|invisible|interpreter/);
    const history = await run(0, "history", "show", /\b[\da-f]{12}\b/.exec(await run(0, "history"))![0]);
    for (const title of titles) expect(history).toContain(title);
    expect(history).not.toContain("hello");

    await run(0, "drift");
    expect(await run(0, "status")).toContain("2 hosts: 2 not inspected.");

    write("group_vars/web.yml", "zone: north\n");
    const plan = await run(0, "plan");
    expect(plan).toContain("reads the changed file group_vars/web.yml");
    expect(plan).not.toContain("file site.yml");
    expect(await run(0, ...apply)).toContain("0 of 2 hosts changed");
  });

  test("runs again for a new value of an environment variable, or of a used file that Git ignores", async () => {
    const { run, write, directory } = await createProject(`
- hosts: web
  tasks:
    - copy: { src: "keys/{{ inventory_hostname }}.key", dest: "{{ out }}/key" }
    - copy: { content: "{{ lookup('env', 'RELEASE') }} {{ password }}", dest: "{{ out }}/release" }
    - copy: { content: "{{ lookup('password', 'keys/generated') }}", dest: "{{ out }}/generated" }
`);
    execFileSync("git", ["init", "-q"], { cwd: directory });
    write(".gitignore", "keys/\nsecrets.yml\n");
    for (const name of ["web1", "web2", "unused"]) write(`keys/${name}.key`, "old");
    write("group_vars/web/secrets.yml", "password: one\n");
    onTestFinished(() => void vi.stubEnv("RELEASE", undefined));
    vi.stubEnv("RELEASE", "1");
    await run(0, ...apply);
    write("keys/unused.key", "new");
    await run(0, "plan", "-detailed-exitcode");
    write("keys/web2.key", "new");
    expect(await run(0, ...apply)).toContain("keys/web2.key");
    expect(await onHosts("cat /tmp/actual/key")).toEqual(["old", "new"]);
    vi.stubEnv("RELEASE", "2");
    await run(0, ...apply);
    expect(await onHosts("cat /tmp/actual/release")).toEqual(["2 one", "2 one"]);
    write("group_vars/web/secrets.yml", "password: two\n");
    await run(0, ...apply);
    expect(await onHosts("cat /tmp/actual/release")).toEqual(["2 two", "2 two"]);
    await run(0, "plan", "-detailed-exitcode");
    write("keys/generated", "rotated\n");
    expect(await run(2, "plan", "-detailed-exitcode")).toContain("keys/generated");
    // A new clone has none of the files.
    for (const name of ["keys", "group_vars"]) rmSync(join(directory, name), { recursive: true });
    await run(0, "plan", "-detailed-exitcode");
  });
});
