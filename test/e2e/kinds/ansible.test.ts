/** Runs roles with the real `ansible-playbook`. The hosts and Ansible's own results are the oracle. */

import { chmodSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { findTestProgram } from "../../engines/programs.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createLabProject } from "../circuits/lab-project.ts";
import { conn3xWithEnvironment } from "../conn3x.ts";
import { labContractSuite } from "../lab-contract.ts";
import { useAnsible } from "../use-ansible.ts";

const ansible = findTestProgram("ansible-playbook");

const tasks = `
- name: Write the settings
  copy:
    dest: /etc/demo.json
    content: "{{ {'port': port, 'text': text, 'name': inventory_hostname, 'tier': tier, 'zone': zone, 'db': 'db' in groups, 'web': 'web' in group_names} | to_json }}"
  notify: count
- name: Write the secret
  copy: { dest: /etc/demo.secret, content: "{{ token | default('') }}", mode: "0600" }
- name: Fail on request
  command: "sh -c '! test -e /etc/demo.fail || { echo refused {{ token | default('') }} >&2; exit 1; }'"
  changed_when: false
`;

describeLab("ansible", { timeout: 300_000 }, () => {
  const lab = labHosts(2);
  useAnsible();
  labContractSuite(lab, import.meta.filename);

  describe("roles", () => {
    beforeAll(() => lab.hosts[0].must("apt-get install -y python3 >/dev/null"), 120_000);

    function createProject(login = "") {
      const directory = mkdtempSync(join(tmpdir(), "conn3x-ansible-"));
      onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
      const project = createLabProject(directory, lab.lab);
      const environment = {
        PATH: [join(directory, "bin"), process.env.PATH].join(delimiter),
        ANSIBLE_GATHERING: "implicit",
      };
      project.write("roles/demo/tasks/main.yml", tasks);
      project.write("roles/demo/vars/main.yml", "port: 1\n");
      project.write("roles/demo/defaults/main.yml", "text: default\ntier: none\nzone: none\n");
      project.write("roles/demo/handlers/main.yml", "- name: count\n  shell: echo role >>/etc/demo.log\n");
      const write = (settings: string) =>
        project.write(
          "main.circuit.hcl",
          `circuit "web" {
  hosts = { web1 = { address = "${lab.hosts[0].address}", groups = ["web"], vars = { tier = "{{ 1 + 1 }}" } } }
  ssh {
    user   = "deploy"
    become = true
    ${login}
  }
  step "demo" {
    ansible {
      ${settings}
    }
    notify = [handler.count]
  }
  handler "count" {
    command { run = "echo circuit >>/etc/demo.log" }
  }
}
`,
        );
      async function run(status: number, ...args: readonly string[]): Promise<string> {
        const outcome = await conn3xWithEnvironment(directory, args, environment);
        expect(outcome.status, outcome.output).toBe(status);
        return outcome.output.replace(/\s+/g, " ");
      }
      return { ...project, configure: write, run };
    }
    const apply = ["apply", "-auto-approve"];
    const readLog = async () =>
      (await lab.hosts[0].must("cat /etc/demo.log; : >/etc/demo.log")).split("\n").join(" ");

    test("runs when its inputs change, and notifies only if the role reports a change", async () => {
      const [host] = lab.hosts;
      const { configure, write, run, read, directory } = createProject();
      // The wrapper records what another user of the controller could see.
      write(
        "bin/ansible-playbook",
        `#!/bin/sh\nfor last; do :; done\n{ echo "$*"; env; grep -r "" "\${last%/*}"; } >>seen\nexec ${ansible} "$@"\n`,
      );
      chmodSync(join(directory, "bin/ansible-playbook"), 0o755);
      write("group_vars/all.yml", "zone: north\n");
      write("inventory/hosts.ini", "web1 ansible_host=192.0.2.1 ansible_user=nobody\n[db]\ndb1\n");
      write("host_vars/web1.yml", "ansible_port: 1\nansible_become_user: nobody\ntier: inventory\n");
      const settings = (port: number) => `role = "./roles/demo"
        inventory   = "inventory/hosts.ini"
        vars        = { port = ${port}, text = "{{ lookup('pipe', 'touch evaluated') }}" }
        secret_vars = { token = "correct horse" }`;
      configure(settings(80));
      await run(0, ...apply);
      expect(JSON.parse(await host.must("cat /etc/demo.json"))).toEqual({
        ...{ port: 80, text: "{{ lookup('pipe', 'touch evaluated') }}" },
        ...{ name: "web1", tier: "{{ 1 + 1 }}", zone: "north", db: true, web: true },
      });
      expect(await host.must("cat /etc/demo.secret")).toBe("correct horse");
      expect(readdirSync(directory)).not.toContain("evaluated");
      expect(await readLog()).toBe("role circuit ");
      await run(0, "plan", "-detailed-exitcode");

      write("roles/demo/README", "An edit that changes nothing on the host.");
      expect(await run(2, "plan", "-detailed-exitcode")).toContain(
        "will run again because its files or inputs changed also reads the changed file roles/demo/README",
      );
      await run(4, ...apply, "-drift-only");
      await run(0, ...apply);
      expect(await readLog()).toBe("");

      await host.must("touch /etc/demo.fail");
      configure(settings(81));
      const failure = await run(1, ...apply);
      expect(failure).toMatch(
        /"demo : Fail on request" in roles\/demo\/tasks\/main.yml:\d+ failed:.* refused \(sensitive/,
      );
      expect(failure).toContain("own handlers may not have run");
      await host.must("rm /etc/demo.fail");
      await run(0, ...apply);
      expect(await readLog()).toBe("circuit ");
      for (const text of [failure, read("seen"), read("terraform.tfstate")])
        expect(text).not.toContain("correct horse");
    });

    test("check reports the pending tasks as drift, also under an external engine", async () => {
      const [host, bastion] = lab.hosts;
      await host.must(`echo deploy:opensesame | chpasswd && rm -f /etc/demo.*
        echo 'deploy ALL=(ALL) PASSWD: ALL' >/etc/sudoers.d/zz-password`);
      onTestFinished(async () => void (await host.must("rm /etc/sudoers.d/zz-password")));
      const { configure, run } = createProject(`become_password = "opensesame"
        bastion { address = "${bastion.address}" }`);
      const engine = `-engine=${findEngines()[0]!.program}`;
      configure('role = "demo"\ncheck = true');
      expect(await run(0, ...apply, engine)).toContain("runs the task demo : Write the settings");
      expect(await readLog()).toBe("role circuit ");
      await run(0, "plan", "-detailed-exitcode");

      await host.must("echo >/etc/demo.json");
      expect(await run(2, "drift")).toContain("The task demo : Write the settings would change the host.");
      await run(4, ...apply, "-drift-only");
      expect(await host.must("cat /etc/demo.json")).toBe("\n");
      await run(0, ...apply, engine);
      expect(JSON.parse(await host.must("cat /etc/demo.json"))).toMatchObject({ port: 1 });
      expect(await readLog()).toBe("role circuit ");
    });

    test("a hold keeps the pending tasks until a secret changes", async () => {
      const [host] = lab.hosts;
      const { configure, run } = createProject();
      // The drift block belongs to the step, so the settings close the block of the kind first.
      const hold = (token: string) =>
        configure(
          `role = "demo"\ncheck = true\nsecret_vars = { token = "${token}" }\n}\ndrift {\nmode = "warn"`,
        );
      hold("first token");
      await run(0, ...apply);
      await host.must("echo >/etc/demo.json");
      expect(await run(0, "plan", "-detailed-exitcode")).toContain("Object changed outside Conn3x");
      hold("second token");
      expect(await run(0, ...apply)).toContain("Change on the host will be overwritten");
      expect(await host.must("cat /etc/demo.secret")).toBe("second token");
    });

    test("the plan names a missing role or collection, and -no-exec refuses the step", async () => {
      const { configure, write, run } = createProject();
      configure('role = "acme.missing"');
      expect(await run(1, "plan")).toContain('Run "ansible-galaxy role install acme.missing"');
      // The refusal does not reveal whether a path exists.
      configure('role = "demo"\ninventory = "/missing"');
      expect(await run(1, "plan", "-no-exec")).toContain("which -no-exec and -untrusted forbid");
      configure('role = "demo"');
      write("roles/demo/tasks/main.yml", "- acme.tools.thing: {}\n");
      expect(await run(1, "plan")).toContain('Run "ansible-galaxy collection install acme.tools"');
    });
  });
});
