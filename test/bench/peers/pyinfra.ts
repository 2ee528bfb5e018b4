/**
 * @module The benchmark workload as a pyinfra deploy. It is tuned to run on all hosts in parallel and to skip change
 * detection (`-y`).
 */
import { connectTimeout, type Fleet, type Tool } from "./tool.ts";
import { fileContent, workload } from "./workload.ts";

/** Returns the benchmark definition for pyinfra. `program` is the path of the `pyinfra` executable. */
export const pyinfra = (program: string): Tool => ({
  name: "pyinfra",
  files: (fleet, release) => ({
    "config.py": `from pyinfra import config
config.SUDO = True
config.PARALLEL = ${fleet.hosts.length}
config.CONNECT_TIMEOUT = ${connectTimeout}
`,
    "inventory.py": inventory(fleet),
    "deploy.py": deploy(release),
  }),
  command: [program, "-y", "inventory.py", "deploy.py"],
});

function inventory({ hosts, keyFile, knownHostsFile }: Fleet): string {
  const login = { ssh_user: "deploy", ssh_key: keyFile, ssh_known_hosts_file: knownHostsFile };
  const entries = hosts.map(
    ({ name, address, port }) =>
      `("${name}", ${JSON.stringify({ ...login, ssh_hostname: address, ssh_port: port })})`,
  );
  return `hosts = [${entries.join(",\n")}]\n`;
}

const deploy = (release: number): string =>
  [
    "from io import StringIO",
    "from pyinfra.operations import apt, files, systemd",
    `apt.packages(packages=["${workload.package}"])`,
    ...workload.directories.map((path) => `files.directory(path="${path}", mode="755")`),
    ...workload.files.map(
      (path, n) =>
        `file${n} = files.put(src=StringIO("${fileContent(path, release)}\\n"), dest="${path}", mode="640", create_remote_dir=False)`,
    ),
    ...workload.lines.map(
      ({ pattern, line }) => `files.line(path="${workload.linesFile}", line="${pattern}", replace="${line}")`,
    ),
    `files.link(path="${workload.link.path}", target="${workload.link.target}", create_remote_dir=False)`,
    `systemd.service(service="${workload.service}", running=True, enabled=True)`,
    `systemd.service(service="${workload.service}", restarted=True, _if=file0.did_change)`,
  ].join("\n");
