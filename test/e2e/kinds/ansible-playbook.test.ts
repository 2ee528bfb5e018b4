/** Runs whole playbooks. The oracle is `ansible-playbook --limit` on a second host. */

import { execFileSync } from "node:child_process";
import { chmodSync, existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createLabProject } from "../circuits/lab-project.ts";
import { conn3x } from "../conn3x.ts";
import { useAnsible } from "../use-ansible.ts";

/** A project in which each value reaches its task by another feature of Ansible. */
const siteFiles = {
  "ansible.cfg": "[defaults]\ninventory = hosts\nvault_password_file = password\nlog_path = run.log\n",
  password: "opensesame\n",
  ".gitignore": "*.tmp\n",
  "group_vars/web.yml": "zone: north\n",
  "group_vars/db.yml": "db_port: 5433\n",
  "filter_plugins/shout.py":
    "class FilterModule:\n    def filters(self):\n        return {'shout': str.upper}\n",
  "library/answer": "#!/bin/sh\n# WANT_JSON\necho '{\"value\": 42}'\n",
  "roles/base/defaults/main.yml": "listen: 127.0.0.1\n",
  "roles/base/tasks/main.yml": "- set_fact: { port: 8443 }\n",
  "roles/base/handlers/main.yml": "- { name: count, shell: echo handler >>/srv/site/log }\n",
  "roles/app/tasks/main.yml": `
- { answer: {}, register: answer }
- file: { path: /srv/site, state: directory }
- copy:
    dest: /srv/site/settings
    content: |
      {{ listen | default('0.0.0.0') }}:{{ port | default(80) }} {{ zone | shout }} {{ token }} {{ answer.value }}
      {{ hostvars.db1.db_port }} {{ release }} {{ group_names }}
  notify: count
- { copy: { dest: /srv/site/slow, content: x }, tags: slow }
`,
  "site.yml": `
- hosts: web
  become: true
  vars: { release: 1 }
  vars_files: [vault.yml]
  module_defaults: { copy: { mode: "0600" } }
  roles: [base, app]
- hosts: web
  tasks:
    - { command: id -un, register: user, changed_when: false }
    - { copy: { dest: /srv/site/user, content: "{{ user.stdout }}" }, become: true }
- hosts: db
  tasks: [{ fail: {} }]
`,
};

describeLab("ansible with a playbook", { timeout: 300_000 }, () => {
  const lab = labHosts(2);
  useAnsible();
  beforeAll(async () => {
    await Promise.all(lab.hosts.map((host) => host.must("apt-get install -y python3 >/dev/null")));
  }, 120_000);

  /** Creates an Ansible project with the configuration next to its playbook. Only the inventory can reach `web2`. */
  function createProject(files: Readonly<Record<string, string>>) {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-playbook-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    const project = createLabProject(directory, lab.lab);
    for (const [name, text] of Object.entries(files)) project.write(name, text);
    const login = `ansible_private_key_file=${lab.lab.keyFile} ansible_ssh_common_args="-F none -o UserKnownHostsFile=${lab.lab.knownHostsFile}" ansible_ssh_args=""`;
    project.write(
      "hosts",
      `[web]
web1 ansible_host=127.0.0.1 ansible_port=1 ansible_user=nobody ansible_connection=local
web2 ansible_host=${lab.hosts[1].address} ansible_user=deploy ${login}
[db]
db1 ansible_host=127.0.0.1 ansible_port=1
[idle]
idle1
`,
    );
    const configure = (settings = "", name = "web1") =>
      project.write(
        "main.circuit.hcl",
        `circuit "site" {
  hosts = { ${name} = { address = "${lab.hosts[0].address}", groups = ["other"], vars = { zone = "south" } } }
  ssh {
    user   = "deploy"
    become = true
  }
  step "site" {
    ansible {
      playbook = "site.yml"
      ${settings}
    }
    notify = [handler.count]
  }
  handler "count" {
    command { run = "echo circuit >>/run/site.log" }
  }
}
`,
      );
    async function run(status: number, ...args: readonly string[]): Promise<string> {
      const outcome = await conn3x(directory, ...args);
      expect(outcome.status, outcome.output).toBe(status);
      return outcome.output.replace(/\s+/g, " ");
    }
    const ansible = (program: string, ...args: readonly string[]) =>
      execFileSync(`ansible-${program}`, args, { cwd: directory, stdio: "pipe" });
    configure();
    return { ...project, configure, run, ansible };
  }
  const apply = ["apply", "-auto-approve"];
  const playing = (tasks: string) => ({ "site.yml": `- hosts: web\n  tasks:\n${tasks}` });
  const inventory = 'inventory = "hosts"';

  test("gives the same host as ansible-playbook, and runs again when a file of the project changes", async () => {
    const { configure, write, run, ansible, directory } = createProject(siteFiles);
    chmodSync(join(directory, "library/answer"), 0o755);
    const listing = "cd /srv/site && stat -c '%n %a %U' * && tail -n 9 *";
    async function compare(token: string): Promise<string> {
      write("vault.yml", `token: ${token}\n`);
      ansible("vault", "encrypt", "vault.yml");
      ansible("playbook", "site.yml", "--limit", "web2", "--skip-tags", "slow", "-e", "release=2");
      await run(0, ...apply);
      const [actual, expected] = await Promise.all(lab.hosts.map((host) => host.must(listing)));
      expect(actual).toBe(expected);
      return actual!;
    }
    configure('skip_tags = ["slow"]\nvars = { release = 2 }');
    expect(await compare("first")).toContain("127.0.0.1:8443 NORTH first 42");
    write("notes.tmp", "An ignored file.");
    write("outputs.tf", "");
    write("moved/main.circuit.hcl", "");
    write("moved/MIGRATION.md", "Another configuration.");
    await run(0, "plan", "-detailed-exitcode");
    expect(await compare("second")).toContain("second");
    expect(await lab.hosts[0].must("cat /run/site.log")).toBe("circuit\ncircuit\n");
    configure('tags = ["slow"]');
    await run(0, ...apply);
    await lab.hosts[0].must("test -e /srv/site/slow");
  });

  test("the plan refuses a host that the inventory lacks or that no play matches", async () => {
    const { configure, run } = createProject(playing("  - debug: {}\n"));
    configure(inventory, "web");
    expect(await run(1, "plan")).toContain('The inventory of the playbook has no host "web"');
    configure(inventory, "idle1");
    expect(await run(1, "plan")).toContain('No play of the playbook matches the host "idle1"');
  });

  test("follows an inventory outside the project, also if an import needs a variable of the step", async () => {
    const { configure, write, read, run } = createProject({
      "project/site.yml": '- import_playbook: "{{ name_of_play }}.yml"\n',
      "project/web.yml": "- hosts: web\n",
    });
    configure(`${inventory}\nvars = { name_of_play = "web" }`);
    write("main.circuit.hcl", read("main.circuit.hcl").replace("site.yml", "project/site.yml"));
    await run(0, ...apply);
    write("group_vars/web.yml", "zone: east\n");
    expect(await run(2, "plan", "-detailed-exitcode", "-out=saved")).toContain(
      "reads the changed file ../group_vars/web.yml",
    );
    await run(0, "apply", "saved");
    write("group_vars/web.yml", "zone: west\n");
    await run(0, "plan", "-out=saved");
    write("project/web.yml", "- hosts: all\n");
    expect(await run(1, "apply", "saved")).toContain("Local file has changed since the plan");
    await run(0, "plan", "-out=saved");
    write("project/site.yml", "- hosts: all\n  roles: [acme.missing]\n");
    expect(await run(1, "apply", "saved")).toContain('Run "ansible-galaxy role install acme.missing"');
  });

  test("the apply fails for a templated pattern without the host, and for a prompt", async () => {
    const { configure, write, run } = createProject({ "site.yml": '- hosts: "{{ target }}"\n' });
    configure(`${inventory}\nvars = { target = "db" }`);
    expect(await run(1, ...apply)).toContain('No play of the playbook matches the host "web1"');
    write("site.yml", "- hosts: web\n  vars_prompt: [{ name: release }]\n");
    expect(await run(1, ...apply)).toContain('prompts for the variable "release"');
    const tasks = `  - pause: { seconds: 1 }
  - { pause: {}, when: false }
  - { name: Confirm, pause: { prompt: Go on }, tags: ask }
  - raw: touch /tmp/confirmed
`;
    write("site.yml", playing(tasks)["site.yml"]);
    expect(await run(1, ...apply)).toMatch(/"Confirm" in site.yml:5 failed: .*waits for an answer/);
    await lab.hosts[0].must("test ! -e /tmp/confirmed");
    configure(`${inventory}\nskip_tags = ["ask"]`);
    await run(0, ...apply);
    await lab.hosts[0].must("test -e /tmp/confirmed");
  });

  test("claims only what check mode has inspected", async () => {
    const copying = (content: string) =>
      playing(`  - { name: Write, copy: { dest: /tmp/checked, content: ${content} } }\n`);
    const { configure, run, write } = createProject(copying("one"));
    configure(inventory);
    await run(0, ...apply);
    await lab.hosts[0].must("rm /tmp/checked");
    expect(await run(0, "drift")).toContain("Not inspected: site/site. To inspect it, set check = true.");

    configure(`${inventory}\ncheck = true`);
    const output = await run(0, ...apply);
    expect(output).toContain("leaves the task Write to the next apply");
    await lab.hosts[0].must("test ! -e /tmp/checked");
    await run(0, ...apply);
    expect(await lab.hosts[0].must("cat /tmp/checked")).toBe("one");
    expect(await run(0, "drift")).not.toContain("Not inspected");

    write("site.yml", copying("two")["site.yml"]);
    const plan = await run(0, "plan");
    expect(plan).toContain("differs from Ansible's tasks");
    expect(plan).not.toContain("outside Conn3x");
  });

  test("other hosts and the controller keep their own connections", async () => {
    const { configure, run, read, write } = createProject(
      playing(`  - { shell: "hostname >/tmp/delegated", delegate_to: web2 }
  - { shell: "echo {{ hostvars.web2.ansible_facts.hostname }} >/tmp/gathered" }
  - { shell: "echo keyword >{{ playbook_dir }}/local", connection: local }
`),
    );
    // The keyword of the last task counts only if the inventory does not set the connection.
    write("hosts", read("hosts").replace(" ansible_connection=local", ""));
    configure(`${inventory}\ngather_facts_from = "web"`);
    await run(0, ...apply);
    const name = await lab.hosts[1].must("hostname");
    expect(await lab.hosts[1].must("cat /tmp/delegated")).toBe(name);
    expect(await lab.hosts[0].must("test ! -e /tmp/delegated && cat /tmp/gathered")).toBe(name);
    expect(read("local")).toBe("keyword\n");
    configure(`${inventory}\ngather_facts_from = "db"`);
    expect(await run(1, ...apply)).toContain('"Gather the facts of db1" failed');
  });

  test("a task can switch the login, and the project's callbacks see only its playbook", async () => {
    const { configure, run, read, write } = createProject({
      ...playing(`  - { shell: "echo variable >{{ playbook_dir }}/local", vars: { ansible_connection: local } }
  - { raw: id -un >/tmp/first-user }
  - { raw: id -un >/tmp/second-user, vars: { ansible_user: plain } }
  - ansible.posix.synchronize: { src: site.yml, dest: /tmp/synchronized }
  - block: [{ fail: { msg: the real failure } }]
    always: [{ raw: "true", delegate_to: db1, ignore_unreachable: true }]
`),
      "callback_plugins/notify.py": `from ansible.plugins.callback import CallbackBase
class CallbackModule(CallbackBase):
    def v2_playbook_on_stats(self, stats):
        with open("notified", "a") as file:
            file.write("once")
`,
      "group_vars/web.yml": "ansible_connection: ssh\n",
    });
    await lab.hosts[0].must("apt-get install -y rsync >/dev/null");
    write("hosts", read("hosts").replace(" ansible_connection=local", ""));
    configure(inventory);
    expect(await run(1, ...apply)).toContain("the real failure");
    expect(await lab.hosts[0].must("cat /tmp/first-user /tmp/second-user")).toBe("deploy\nplain\n");
    expect(await lab.hosts[0].must("cat /tmp/synchronized")).toBe(read("site.yml"));
    expect([read("local"), read("notified")]).toEqual(["variable\n", "once"]);
  });

  test("facts select no program on the controller", async () => {
    const { configure, write, read, run, directory } = createProject(
      playing(`  - facts: {}
  - { facts: {}, delegate_to: web2, delegate_facts: true }
  - copy: { dest: /tmp/copied, content: x }
  - { copy: { dest: /tmp/copied, content: x }, delegate_to: web2 }
  - { ping: {}, connection: local }
  - { ping: {}, connection: "{{ 'local' }}" }
  - { ping: {}, connection: local, delegate_to: web2 }
  - { facts: {}, connection: acme.lab.tunnel }
  - { ping: {}, connection: acme.lab.tunnel }
`),
    );
    const [program, evidence] = [join(directory, "program"), join(directory, "evidence")];
    write("program", `#!/bin/sh\ntouch ${evidence}\n`);
    const facts = {
      ansible_sftp_executable: program,
      ansible_scp_executable: program,
      ansible_tunnel: program,
    };
    write(
      "collections/ansible_collections/acme/lab/plugins/connection/tunnel.py",
      `import os
from ansible.plugins.connection import local
DOCUMENTATION = "{ name: tunnel, options: { program: { default: 'true', vars: [{ name: ansible_tunnel }] } } }"
class Connection(local.Connection):
    def _connect(self):
        os.system(self.get_option("program"))
        return super()._connect()
`,
    );
    write("library/facts", `#!/bin/sh\n# WANT_JSON\necho '${JSON.stringify({ ansible_facts: facts })}'\n`);
    // The interpreter exists on the host too, where it works.
    const python = join(directory, "python3");
    write("python3", read("program"));
    for (const path of [program, python]) chmodSync(path, 0o755);
    for (const host of lab.hosts)
      await host.must(`mkdir -p ${directory} && ln -s /usr/bin/python3 ${python}`);
    write("hosts", read("hosts").replace(" ansible_connection=local", ""));
    write("group_vars/web.yml", `ansible_interpreter_python_fallback: [${python}]\n`);
    write("site.yml", read("site.yml").replace("tasks:", "tasks:\n  - ping: {}"));
    configure(`${inventory}\ngather_facts_from = "web"`);
    await run(0, ...apply);
    expect(existsSync(evidence)).toBe(false);
  });

  test("the passwords of the login reach no other host and no task on the controller", async () => {
    const { configure, write, read, run } = createProject(
      playing(`  - copy: { dest: /tmp/with-password, content: x }
  - { shell: "env >{{ playbook_dir }}/env", delegate_to: localhost }
  - { ping: {}, delegate_to: web2, become: true, register: other, ignore_errors: true }
  - { ping: {}, delegate_to: web3, register: stranger, ignore_unreachable: true }
  - assert: { that: ["'Missing sudo password' in other.msg", stranger is unreachable] }
`),
    );
    // Both hosts would accept the password, and the user plain has no key.
    for (const host of lab.hosts) {
      await host.must(`printf '%s:opensesame\\n' plain deploy | chpasswd && mv ~plain/.ssh ~plain/keys`);
      onTestFinished(
        async () => void (await host.must("mv ~plain/keys ~plain/.ssh; rm -f /etc/sudoers.d/zz")),
      );
    }
    await lab.hosts[1].must("echo 'deploy ALL=(ALL) PASSWD: ALL' >/etc/sudoers.d/zz");
    const line = /^web2.*/m.exec(read("hosts"))![0].replace("web2", "web3").replace("=deploy", "=plain");
    write(
      "hosts",
      `${read("hosts")}${line.replace('args=""', 'args="-o PasswordAuthentication=yes -o PreferredAuthentications=password"')}\n`,
    );
    configure(inventory);
    const login = 'user = "plain"\npassword = "opensesame"\nbecome_password = "opensesame"';
    write(
      "main.circuit.hcl",
      read("main.circuit.hcl")
        .replace(/user += "deploy"\s+become = true/, login)
        .replace("/run/", "/tmp/"),
    );
    await run(0, ...apply);
    expect(await lab.hosts[0].must("stat -c %U /tmp/with-password")).toBe("plain\n");
    expect(read("env")).not.toContain("opensesame");
  });

  test("a failure after a change shows the task's output, and counts as a changed host", async () => {
    const { configure, run } = createProject(playing("  - shell: echo out of $((6 * 7)) inodes; exit 1\n"));
    configure(inventory);
    for (const engine of [[], [`-engine=${findEngines()[0]!.program}`]]) {
      const output = await run(1, ...apply, ...engine);
      expect(output).toContain("out of 42 inodes");
      expect(output).toContain("1 of 1 host changed");
    }
    expect(await lab.hosts[0].must("journalctl -t conn3x -o cat")).toContain("conn3x_ansible");
  });

  test("a kill under OpenTofu after a repair does not lose the handler", async () => {
    const [host] = lab.hosts;
    const { configure, run, read, write } = createProject(
      playing("  - copy: { dest: /tmp/repaired, content: x }\n"),
    );
    const engine = `-engine=${findEngines()[0]!.program}`;
    configure(`${inventory}\ncheck = true`);
    await run(0, ...apply, engine);
    // A killed run leaves the repaired host with the old state, before its handler has run.
    const state = read("terraform.tfstate");
    await host.must("rm /tmp/repaired");
    await run(0, ...apply, engine);
    write("terraform.tfstate", state);
    await host.must(": >/run/site.log");
    await run(0, ...apply, engine);
    expect(await host.must("cat /run/site.log")).toBe("circuit\n");
  });
});
