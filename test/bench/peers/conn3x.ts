/** @module The benchmark workload as a Conn3x circuit. */
import { connectTimeout, type Fleet, type Tool } from "./tool.ts";
import { fileContent, notifyingFile, workload } from "./workload.ts";

/** Returns the benchmark definition for Conn3x. `program` is the path of `conn3x.cjs`. */
export const conn3x = (program: string): Tool => ({
  name: "Conn3x",
  files: (fleet, release) => ({ "main.circuit.hcl": circuit(fleet, release) }),
  command: [process.execPath, program, "apply", "-auto-approve"],
});

const block = (type: string, settings: object): string =>
  `${type} {\n${Object.entries(settings)
    .map(([name, value]) => `${name} = ${JSON.stringify(value)}\n`)
    .join("")}}\n`;

function circuit(fleet: Fleet, release: number): string {
  const steps = [
    block("package", { name: workload.package }),
    ...workload.directories.map((path) => block("directory", { path, mode: "0755" })),
    ...workload.files.map(
      (path) =>
        block("file", { path, content: `${fileContent(path, release)}\n`, mode: "0640" }) +
        (path === notifyingFile ? "notify = [handler.restart]\n" : ""),
    ),
    ...workload.lines.map(({ pattern, line }) =>
      block("line", { path: workload.linesFile, regexp: pattern, line }),
    ),
    block("link", workload.link),
    block("service", { name: workload.service, running: true, enabled: true }),
  ];
  return renderCircuit(
    fleet,
    `${steps.map((step, n) => `step "s${n}" {\n${step}}\n`).join("")}
handler "restart" {\n${block("service", { name: workload.service, action: "restart" })}}
`,
  );
}

/** Returns a circuit for a fleet. `members` is the source of its steps and handlers. */
export function renderCircuit({ hosts, keyFile, knownHostsFile }: Fleet, members: string): string {
  const login = {
    user: "deploy",
    become: true,
    private_key_file: keyFile,
    known_hosts_file: knownHostsFile,
    connect_timeout: connectTimeout,
  };
  return `circuit "bench" {
hosts = ${JSON.stringify(Object.fromEntries(hosts.map(({ name, ...location }) => [name, location])))}
${block("ssh", login)}
${members}}
`;
}
