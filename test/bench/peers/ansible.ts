/**
 * @module The benchmark workload as an Ansible playbook. It is tuned with pipelining, ControlPersist and one fork per
 * host, and it skips fact gathering and interpreter discovery.
 */
import { connectTimeout, type Fleet, type Tool } from "./tool.ts";
import { fileContent, notifyingFile, workload } from "./workload.ts";

/**
 * Returns the benchmark definition for Ansible.
 *
 * @param program the path of `ansible-playbook`
 * @param mitogen the directory of Mitogen's strategy plug-ins. If it is set, the playbook runs with Mitogen.
 */
export const ansible = (program: string, mitogen?: string): Tool => ({
  name: mitogen ? "Mitogen" : "Ansible",
  files: (fleet, release) => ({
    "ansible.cfg": configuration(fleet, mitogen),
    hosts: fleet.hosts
      .map(({ name, address, port }) => `${name} ansible_host=${address} ansible_port=${port}\n`)
      .join(""),
    "site.yml": JSON.stringify([play(release)], null, 2),
  }),
  command: [program, "site.yml"],
});

const configuration = ({ hosts, keyFile, knownHostsFile }: Fleet, mitogen?: string): string => `[defaults]
inventory = hosts
forks = ${hosts.length}
remote_user = deploy
private_key_file = ${keyFile}
interpreter_python = /usr/bin/python3
timeout = ${connectTimeout}
${mitogen ? `strategy_plugins = ${mitogen}\nstrategy = mitogen_linear` : ""}
[ssh_connection]
pipelining = true
ssh_args = -o ControlMaster=auto -o ControlPersist=600s -o UserKnownHostsFile=${knownHostsFile}
`;

const play = (release: number) => ({
  hosts: "all",
  become: true,
  gather_facts: false,
  tasks: [
    { apt: { name: workload.package } },
    ...workload.directories.map((path) => ({ file: { path, state: "directory", mode: "0755" } })),
    ...workload.files.map((dest) => ({
      copy: { dest, content: `${fileContent(dest, release)}\n`, mode: "0640" },
      notify: dest === notifyingFile ? ["restart"] : [],
    })),
    ...workload.lines.map(({ pattern, line }) => ({
      lineinfile: { path: workload.linesFile, regexp: pattern, line },
    })),
    { file: { path: workload.link.path, src: workload.link.target, state: "link" } },
    { systemd_service: { name: workload.service, state: "started", enabled: true } },
  ],
  handlers: [{ name: "restart", systemd_service: { name: workload.service, state: "restarted" } }],
});
