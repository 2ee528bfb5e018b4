/**
 * Checks the README's circuit and its picture of a plan. To update the picture, run this file with Vitest's `--update` option.
 */
import {
  appendFileSync,
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { startDemoHost } from "../../../src/cli/demo/host/demo-host.ts";
import { bundleProgram } from "../../support/program.ts";
import { renderTerminalSvg } from "./terminal-svg.ts";

const root = join(import.meta.dirname, "../../..");
const program = await bundleProgram();
const readme = readFileSync(join(root, "README.md"), "utf8");
const circuit = /```hcl\n([\s\S]*?)```/.exec(readme)![1]!;
const nginxDirectory = "/etc/nginx/conf.d";

/**
 * Conn3x prints colours only to a terminal, so this module makes its standard output appear to be one. A height of one row leaves
 * no room for the live progress lines, which vary between runs.
 */
const fakeTerminal = "data:text/javascript,Object.assign(process.stdout,{isTTY:true,columns:120,rows:1})";

function createTemporaryDirectory(prefix: string): string {
  const directory = mkdtempSync(prefix);
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** Starts a demo host and returns its entry for the `hosts` argument. */
async function startHost(name: string, directory: string): Promise<string> {
  const host = await startDemoHost({ units: ["nginx.service"] });
  onTestFinished(() => host.close());
  const key = join(directory, `${name}.key`);
  writeFileSync(key, host.privateKey, { mode: 0o600 });
  const login = `user = "${host.user}", private_key_file = "${key}", host_key = "${host.hostKey}"`;
  return `${name} = { address = "${host.address}", port = ${host.port}, ${login} }`;
}

describe("README", () => {
  test("the circuit is valid", async () => {
    const cwd = createTemporaryDirectory(join(tmpdir(), "conn3x-readme-"));
    writeFileSync(join(cwd, "web.circuit.hcl"), circuit);
    const { stdout, stderr, status } = await program.run(["validate"], { cwd });
    expect(status, stdout + stderr).toBe(0);
  });

  test("the picture shows the plan of the circuit after a manual edit on one host", async () => {
    const cwd = createTemporaryDirectory(join(tmpdir(), "conn3x-readme-"));
    // The plan aligns its columns to the longest path, so each host's directory must be as long as the one that it replaces.
    const files = createTemporaryDirectory("/tmp/c");
    // A plan does not show the content of files below a private directory.
    chmodSync(files, 0o710);
    expect(join(files, "web2")).toHaveLength(nginxDirectory.length);
    const hosts: string[] = [];
    for (const name of ["web1", "web2"]) {
      mkdirSync(join(files, name));
      hosts.push(await startHost(name, cwd));
    }
    writeFileSync(
      join(cwd, "web.circuit.hcl"),
      circuit
        .replace(/hosts = .*/, `hosts = { ${hosts.join(", ")} }`)
        .replace("become = true", "agent = false")
        .replace(nginxDirectory, `${files}/\${host.name}`),
    );
    const apply = await program.run(["apply", "-auto-approve"], { cwd });
    expect(apply.status, apply.stdout + apply.stderr).toBe(0);
    appendFileSync(join(files, "web2/gzip.conf"), "gzip_min_length 1;\n");

    const plan = await program.spawn(process.execPath, ["--import", fakeTerminal, program.file, "plan"], {
      cwd,
    });
    expect([plan.status, plan.stderr], plan.stdout).toEqual([0, ""]);
    const output = plan.stdout.replaceAll(join(files, "web2"), nginxDirectory);
    await expect(renderTerminalSvg(`$ conn3x plan\n${output}`)).toMatchFileSnapshot(
      join(root, "docs/plan.svg"),
    );
    expect(readme).toContain("](docs/plan.svg)");
  }, 60_000);

  test("the first screen has the commands for the demo and the unit tests", () => {
    const firstScreen = readme.split("\n").slice(0, 45).join("\n");
    const commands = [...firstScreen.matchAll(/^```sh\n(.*)\n```$/gm)].map(([, command]) => command);
    expect(commands).toEqual(["npm ci && npm run demo", "npm ci && npm test"]);
  });
});
