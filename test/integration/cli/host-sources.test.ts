/** Tests the sources of hosts that `run`, `fetch` and the other ad hoc commands share. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, beforeEach, describe, expect, test } from "vitest";
import { type DemoHost, startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { builtProgram as program } from "../../support/program.ts";

let host: DemoHost;
let home: string;
let cwd: string;

const conn3x = (...args: string[]) => program.run(args, { cwd, env: { HOME: home } });
const write = (name: string, text: string): void => writeFileSync(join(cwd, name), text);
const getError = async (...args: string[]): Promise<string> => {
  const { status, stderr } = await conn3x(...args);
  expect(status).toBe(1);
  return stderr.replaceAll(/\s+/g, " ");
};
const getKeyOptions = () => [`-private-key=${home}/key`, `-known-hosts=${home}/known`];

beforeAll(async () => {
  host = await startDemoHost({ password: "S3CRET" });
  home = mkdtempSync(join(tmpdir(), "conn3x-host-sources-"));
  writeFileSync(join(home, "key"), host.privateKey, { mode: 0o600 });
  writeFileSync(join(home, "known"), `[${host.address}]:${host.port} ${host.hostKey}\n`);
  return async () => {
    await host.close();
    rmSync(home, { recursive: true });
  };
});

beforeEach(() => {
  cwd = mkdtempSync(join(home, "work-"));
});

describe("hosts on the command line", () => {
  test("logs in to -host with the login options, and leaves nothing in the working directory", async () => {
    const options = [`-host=${host.address}:${host.port}`, `-user=${host.user}`, ...getKeyOptions()];
    expect(await conn3x("run", ...options, "--", "echo hi")).toEqual({
      status: 0,
      stdout: `${host.address}: done\n  hi\n`,
      stderr: "",
    });
    expect(readdirSync(cwd)).toEqual([]);
    writeFileSync(join(host.root, "motd"), "hello");
    expect(await conn3x("fetch", ...options, "-out=out", `${host.root}/motd`)).toMatchObject({ status: 0 });
    expect(readFileSync(join(cwd, "out", host.address, host.root, "motd"), "utf8")).toBe("hello");
  });

  test("gives each destination its own name, and ignores the configuration", async () => {
    write("broken.circuit.hcl", "circuit {");
    const { stdout } = await conn3x("hosts", "-json", "-host=a, b:22\r\nb:23,", "-host=me@[::1]:22,a");
    expect(JSON.parse(stdout).hosts).toMatchObject([
      { host: "a", address: "a" },
      { host: "b_22", address: "b" },
      { host: "b_23", address: "b" },
      { host: "__1", address: "::1" },
    ]);
  });

  test("reads an inventory with its groups and login secrets", async () => {
    const folder = 'my "%{x}"';
    mkdirSync(join(cwd, folder));
    write(
      `${folder}/hosts.ini`,
      `[web]\nweb1 ansible_host=${host.address} ansible_port=${host.port} ansible_user=${host.user} ansible_password=S3CRET\n[db]\ndb1 ansible_connection=winrm\n`,
    );
    const options = [`-inventory=${folder}/hosts.ini`, `-known-hosts=${home}/known`, "-limit=web"];
    expect(await conn3x("run", ...options, "--", "echo hi")).toEqual({
      status: 0,
      stdout: "web1: done\n  hi\n",
      stderr: "",
    });
    expect(await conn3x("run", ...options.slice(0, -1), "--", "true")).toEqual({
      status: 1,
      stdout: "web1: done\n",
      stderr: expect.stringMatching(/db1.*winrm.*-limit/s),
    });
    expect(readdirSync(cwd)).toEqual([folder]);
  });

  test("decrypts an inventory with -vault-password-file", async () => {
    const hosts = ["hosts", `-inventory=${join(import.meta.dirname, "../../fixtures/inventories/vault")}`];
    expect(await getError(...hosts)).toContain("-vault-password-file is missing or wrong");
    expect(await getError(...hosts, "-vault-password-file=pw")).toContain('"pw". Check -vault-password-file');
    write("pw", "fixture\r\n");
    expect(await conn3x(...hosts, "-vault-password-file=pw")).toMatchObject({ status: 0, stderr: "" });
  });

  test("advises on an unknown host key without the settings of a circuit", async () => {
    const options = [`-host=${host.address}:${host.port}`, `-private-key=${home}/key`, "-known-hosts=empty"];
    const error = await getError("run", ...options, "--", "true");
    expect(error).toContain("confirm the fingerprint at the prompt");
    expect(error).not.toContain("host_key_checking");
  });

  test("reports mistakes without the generated circuit", async () => {
    expect(await getError("hosts")).toContain("add -host web1,web2 or -inventory PATH");
    expect(await getError("hosts", "-host=a:b")).toContain('[USER@]ADDRESS[:PORT], not "a:b"');
    expect(await getError("hosts", "-host=a", "-inventory=b")).toContain("use -limit");
    expect(await getError("hosts", "-user=a")).toContain("-user applies only to -host and -inventory");
    for (const [option, cause] of [
      ["-host=a:99999", "from 1 to 65535"],
      ["-inventory=missing.ini", "missing.ini"],
    ] as const) {
      const error = await getError("hosts", option);
      expect(error).toContain(cause);
      expect(error).not.toMatch(/circuit\.hcl|provider::/);
    }
  });
});

describe("hosts that no step logs in to", () => {
  const printCircuit = (name: string, password: string, steps = ""): string => `circuit "${name}" {
  hosts = { web1 = { address = "${host.address}", port = ${host.port}, host_key = "${host.hostKey}" } }
  ssh {
    user     = "${host.user}"
    password = "${password}"
  }
  ${steps}
}
`;
  const printStep = (setting = ""): string => `step "a" {\n${setting}\nstat {\npath = "/"\n}\n}`;
  const done = { status: 0, stdout: "web1: done\n" };

  test("uses the login of a circuit without steps", async () => {
    write("main.circuit.hcl", printCircuit("web", "S3CRET"));
    expect(await conn3x("run", "--", "true")).toMatchObject(done);
  });

  test("prefers the login of a circuit with steps", async () => {
    write("main.circuit.hcl", printCircuit("web", "S3CRET", printStep()) + printCircuit("other", "wrong"));
    expect(await conn3x("run", "--", "true")).toMatchObject(done);
    expect(await conn3x("run", "-circuit=other", "--", "true")).toMatchObject({ status: 1 });
  });

  test("logs in to the host itself if all of its steps are delegated", async () => {
    const step = printStep('run_on = { address = "127.0.0.1", port = 1 }');
    write("main.circuit.hcl", printCircuit("web", "S3CRET", step));
    expect(await conn3x("run", "--", "true")).toMatchObject(done);
  });
});
