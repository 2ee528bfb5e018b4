/**
 * Checks the README's examples, and records its animation from the real program. `npm run animation` updates the image.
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
import { bundleProgram } from "../../support/program.ts";
import { startNginxHost } from "./nginx-host.ts";
import { renderTerminalSvg } from "./terminal-svg.ts";

const root = join(import.meta.dirname, "../../..");
const program = await bundleProgram();
const readme = readFileSync(join(root, "README.md"), "utf8");
const [circuit = "", resources = ""] = [...readme.matchAll(/```hcl\n([\s\S]*?)```/g)].map(([, code]) => code);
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

/**
 * Starts the two hosts of an example, and writes the example to a new directory. Both hosts run on this machine, so each has its own
 * replacement for nginx's directory.
 * @param hostName the expression for the name of the current host in the example
 */
async function prepareExample(fileName: string, example: string, hostName: string) {
  const cwd = createTemporaryDirectory(join(tmpdir(), "conn3x-readme-"));
  // The plan aligns its columns to the longest path, so each host's directory must be as long as the one that it replaces.
  const files = createTemporaryDirectory("/tmp/c");
  // A plan does not show the content of files below a private directory.
  chmodSync(files, 0o710);
  expect(join(files, "web2")).toHaveLength(nginxDirectory.length);
  let text = example.replace(nginxDirectory, `${files}/\${${hostName}}`);
  for (const name of ["web1", "web2"]) {
    mkdirSync(join(files, name));
    const host = await startNginxHost();
    onTestFinished(() => host.close());
    const key = join(cwd, `${name}.key`);
    writeFileSync(key, host.privateKey, { mode: 0o600 });
    const login = `user = "${host.user}", private_key_file = "${key}", host_key = "${host.hostKey}", agent = false`;
    text = text.replace(
      new RegExp(`${name} = (?:"[^"]*"|{.*})`),
      `${name} = { address = "${host.address}", port = ${host.port}, ${login} }`,
    );
  }
  writeFileSync(join(cwd, fileName), text);
  return {
    cwd,
    files,
    editWeb2: () => appendFileSync(join(files, "web2/gzip.conf"), "gzip_min_length 1;\n"),
  };
}

describe("README", () => {
  test("the plan is the real output for the circuit", async () => {
    // A plan writes nothing, so both hosts can have the same path, as real ones do.
    const { cwd, files } = await prepareExample("web.circuit.hcl", circuit, '"web1"');
    const { status, stdout, stderr } = await program.run(["plan"], { cwd });
    expect([status, stderr], stdout).toEqual([0, ""]);
    const [, shown] = /^```text\n(.*?)^```/ms.exec(readme) ?? [];
    expect(shown).toBe(stdout.trimStart().replace(new RegExp(`${files}/web\\d`, "g"), nginxDirectory));
  }, 60_000);

  test("the plain resources revert a manual edit and reload nginx only on the edited host", async () => {
    const { cwd, editWeb2 } = await prepareExample("main.tf", resources, "each.key");
    const apply = await program.run(["apply", "-auto-approve"], { cwd });
    expect(apply.status, apply.stdout + apply.stderr).toBe(0);
    editWeb2();
    const { stdout } = await program.run(["plan", "-format=resources"], { cwd });
    expect(stdout.match(/(?<=^ {2}# )conn3x_\S+/gm)).toEqual([
      'conn3x_file.gzip["web2"]',
      'conn3x_service_action.reload["web2"]',
    ]);
  }, 60_000);

  test("the animation shows the real output for the circuit", async () => {
    const applied = await prepareExample("web.circuit.hcl", circuit, "host.name");
    async function record(command: string, expectedStatus: number, comment = "", { cwd, files } = applied) {
      const args = ["--import", fakeTerminal, program.file, ...command.split(" ")];
      const { status, stdout, stderr } = await program.spawn(process.execPath, args, { cwd });
      expect([status, stderr], stdout).toEqual([expectedStatus, ""]);
      const output = stdout
        .replace(new RegExp(`${files}/web\\d`, "g"), nginxDirectory)
        // Durations vary between runs.
        .replace(/after [\d.]+s/g, "after 0.1s");
      return `$ conn3x ${command}  \x1b[90m${comment}\x1b[39m\n${output}`;
    }
    // Only hosts with the same path share a row of the plan, as real ones do.
    const planned = await prepareExample("web.circuit.hcl", circuit, '"web1"');
    await record("plan -out=web.plan", 0);
    const screens = [await record("plan -out=web.plan", 0, "", planned), await record("apply web.plan", 0)];
    applied.editWeb2();
    screens.push(await record("drift", 2, "# after a manual edit on web2"), await record("plan", 0));
    await expect(renderTerminalSvg("conn3x plan, apply and drift", screens)).toMatchFileSnapshot(
      join(root, "docs/workflow.svg"),
    );
    expect(readme).toContain("](docs/workflow.svg)");
  }, 60_000);

  test("the first screen has the commands for the demo and the unit tests", () => {
    const firstScreen = readme.split("\n").slice(0, 45).join("\n");
    const commands = [...firstScreen.matchAll(/^```sh\n(.*)\n```$/gm)].map(([, command]) => command);
    expect(commands).toEqual(["npm ci && npm run demo", "npm ci && npm test"]);
  });
});
