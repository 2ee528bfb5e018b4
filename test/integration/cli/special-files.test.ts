/**
 * Tests checkouts in which expected files are named pipes or links to devices. Conn3x must neither read forever nor
 * block on them.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { bundleProgram, type Outcome, type Program } from "../../support/program.ts";

vi.setConfig({ testTimeout: 60_000 });

let program: Program;
let folder: string;
beforeAll(async () => {
  program = await bundleProgram();
  folder = mkdtempSync(join(tmpdir(), "conn3x-special-files-"));
});
afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

const circuit = (settings = "", content = '"x"') => `circuit "web" {
  hosts = { h = { address = "127.0.0.1", port = 9 } }
  ssh {
    retries = 0
    ${settings}
  }
  step "a" {
    file {
      path    = "/tmp/x"
      ${content.startsWith("source") ? content : `content = ${content}`}
    }
  }
}
`;

function checkout(text = circuit()): string {
  const cwd = mkdtempSync(join(folder, "c-"));
  writeFileSync(join(cwd, "main.circuit.hcl"), text);
  return cwd;
}

/** Runs `conn3x` under `timeout`, which exits with 124 if the command hangs. */
const run = (args: readonly string[], cwd: string): Promise<Outcome> =>
  program.spawn("timeout", ["20", process.execPath, program.file, ...args], { cwd });

test.each([
  ["conn3x.json", "validate"],
  ["terraform.tfvars", "plan"],
  ["x.auto.tfvars.json", "plan"],
  ["terraform.tfstate", "state", "list"],
  ["terraform.tfstate", "plan"],
  ["x.tf", "validate"],
  ["x.circuit.hcl", "fmt"],
])("rejects a device or pipe named %s in conn3x %s %s", async (name, ...args) => {
  const [device, pipe] = [checkout(), checkout()];
  symlinkSync("/dev/zero", join(device, name));
  execFileSync("mkfifo", [join(pipe, name)]);
  for (const cwd of [device, pipe]) {
    const { status, stderr } = await run(args, cwd);
    expect([status, stderr]).toEqual([
      1,
      expect.stringMatching(/the\s+path\s+is\s+not\s+a\s+regular\s+file/i),
    ]);
  }
});

test.each([
  ["x.tf", 3072, "2 GiB", ["validate"]],
  ["terraform.tfvars", 2048, "2 GiB", ["plan"]],
  ["terraform.tfstate", 2048, "2 GiB", ["plan"]],
  ["saved", 5000, "2 GiB", ["show", "saved"]],
  ["conn3x.json", 512, "512 MiB", ["validate"]],
])("refuses a file named %s of %d MiB, and names the limit", async (name, mebibytes, limit, args) => {
  const cwd = checkout();
  writeFileSync(join(cwd, name), "");
  truncateSync(join(cwd, name), mebibytes * 2 ** 20);
  const { status, stderr } = await run(args, cwd);
  expect(status).toBe(1);
  expect(stderr.replace(/[\s│]+/g, " ")).toMatch(new RegExp(`${name}.*too large.* below ${limit}`));
});

test.each([
  ["file()", circuit("", 'file("/dev/zero")')],
  ["source", circuit("", 'source = "/dev/zero"')],
  ["ssh_config_file", circuit('ssh_config_file = "/dev/zero"')],
  ["known_hosts_file", circuit('known_hosts_file = "/dev/zero"')],
  ["private_key_file", circuit('private_key_file = "/dev/zero"')],
])("rejects a device in %s", async (_, text) => {
  const { status, stdout, stderr } = await run(["plan"], checkout(text));
  expect(status).not.toBe(124);
  expect(`${stdout}${stderr}`).toMatch(/not\s+a\s+regular\s+file/i);
});

test("reads /dev/null as an empty file, and reads a pipe that is given on the command line", async () => {
  const cwd = checkout(
    'output "n" {\n  value = file("/dev/null")\n}\nvariable "a" {}\noutput "a" {\n  value = var.a\n}\n',
  );
  const call = `'${process.execPath}' '${program.file}' plan -var-file=<(echo 'a = "given"') -var-file=/dev/null`;
  const { stdout: given } = await program.spawn("bash", ["-c", call], { cwd });
  expect(given).toMatch(/a = "given"/);
});

test("rejects a pipe as a TLS file of the pg backend", async () => {
  const backend =
    'terraform {\n  backend "pg" {\n    conn_str = "host=127.0.0.1 port=9 sslkey=pipe"\n  }\n}\n';
  const cwd = checkout(backend);
  execFileSync("mkfifo", [join(cwd, "pipe")]);
  expect((await run(["init"], cwd)).stderr).toMatch(/not\s+a\s+regular\s+file/);
});
