/** Tests `conn3x ssh`, and the hosts of the command line, against the sshd and sudo of lab hosts. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, beforeEach, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { builtProgram } from "../../support/program.ts";
import { cliFile } from "../conn3x.ts";

const password = "login word 4711";

describeLab("shells and hosts without a configuration", () => {
  const lab = labHosts(2);
  let root: string;
  let cwd: string;
  /** The home and temporary directory of the CLI. */
  let home: string;
  let key: string;

  const getEnvironment = () => ({ HOME: home, TMPDIR: home, TF_VAR_key: key });
  const conn3x = (args: readonly string[], input = "") =>
    builtProgram.run(args, { cwd, env: getEnvironment(), input });

  beforeAll(async () => {
    root = mkdtempSync(join(tmpdir(), "c3x-"));
    key = readFileSync(lab.lab.keyFile, "utf8");
    for (const host of lab.hosts)
      await host.must(
        `useradd -m -s /bin/bash ops
         echo 'ops:${password}' | chpasswd
         echo 'ops ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ops
         cp -r /root/.ssh /home/ops && chown -R ops /home/ops/.ssh
         useradd -m typist
         echo 'typist:${password}' | chpasswd
         echo 'typist ALL=(ALL) ALL' >/etc/sudoers.d/typist
         cp -r /root/.ssh /home/typist && chown -R typist /home/typist/.ssh
         echo 'PasswordAuthentication yes' >/etc/ssh/sshd_config.d/00-password.conf
         rm /etc/doas.conf
         systemctl reload ssh`,
      );
    return () => rmSync(root, { recursive: true });
  });

  beforeEach(() => {
    cwd = mkdtempSync(join(root, "work-"));
    home = mkdtempSync(join(root, "home-"));
  });

  /** Writes a circuit without steps whose host `web1` is the first lab host. */
  const writeCircuit = (settings: string, hostKey = lab.hosts[0].hostKey): void =>
    writeFileSync(
      join(cwd, "main.circuit.hcl"),
      `variable "key" { sensitive = true }
      circuit "web" {
        hosts = { web1 = { address = "${lab.hosts[0].address}", host_key = "${hostKey}" } }
        ssh {
          user            = "ops"
          ssh_config_file = "none"
          become          = true
          ${settings}
        }
      }`,
    );
  const inlineKey = "private_key = var.key";
  const printBastion = (): string =>
    `bastion {\naddress = "${lab.hosts[1].address}"\nhost_key = "${lab.hosts[1].hostKey}"\n}`;

  /** Runs a shell script, in which `conn3x` is the CLI, on a terminal, and types a response to one prompt. */
  function runOnTerminal(script: string, text: string, input: string) {
    const line = script.replace("conn3x", `'${process.execPath}' '${cliFile}'`);
    const options = { cwd, env: getEnvironment(), inputOn: { text, input } };
    return builtProgram.spawn("script", ["-qefc", line, "/dev/null"], options);
  }

  test("passes on the streams and the exit status, and becomes root only with -become", async () => {
    writeCircuit(inlineKey);
    expect(await conn3x(["ssh", "web1", "--", "id -un; cat; echo e >&2; exit 42"], "a\r\n")).toEqual({
      status: 42,
      stdout: "ops\na\r\n",
      stderr: "e\n",
    });
    expect(await conn3x(["ssh", "-become", "web1", "--", "id -un; echo '$HOME' $HOME"])).toEqual({
      status: 0,
      stdout: "root\n$HOME /root\n",
      stderr: "",
    });
    expect([readdirSync(cwd), readdirSync(home)]).toEqual([["main.circuit.hcl"], []]);
  });

  test.each([
    ["", "ops"],
    ["-become", "root"],
  ])("opens a shell on a terminal with the options %j", async (option, user) => {
    writeCircuit(inlineKey);
    const { status, stdout } = await builtProgram.spawn(
      "script",
      ["-qefc", `'${process.execPath}' '${cliFile}' ssh ${option} web1`, "/dev/null"],
      {
        cwd,
        env: getEnvironment(),
        inputOn: { text: `${user}@`, input: 'echo "[$(id -un) $(tty)]"; exit 7\n' },
      },
    );
    expect(stdout).toContain(`[${user} /dev/pts/`);
    expect(status).toBe(7);
  });

  test("connects through a bastion", async () => {
    writeCircuit(`${inlineKey}\n${printBastion()}`);
    expect(await conn3x(["ssh", "web1", "--", "echo $SSH_CLIENT | cut -d ' ' -f 1"])).toEqual({
      status: 0,
      stdout: `${lab.hosts[1].address}\n`,
      stderr: "",
    });
  });

  test("refuses another host key", async () => {
    writeCircuit(inlineKey, lab.hosts[1].hostKey);
    expect(await conn3x(["ssh", "web1", "--", "echo in"])).toEqual({
      status: 255,
      stdout: "",
      stderr: expect.stringContaining("Host key verification failed"),
    });
  });

  test.each([
    ["a key", inlineKey, "SIGTERM"],
    ["a key", inlineKey, "SIGKILL"],
    ["a password", `password = "${password}"\nagent = false`, "SIGKILL"],
  ] as const)("keeps %s out of arguments and files (%#)", async (_, settings, signal) => {
    writeCircuit(settings);
    const child = spawn(process.execPath, [cliFile, "ssh", "web1", "--", "echo up; cat"], {
      cwd,
      env: { PATH: process.env.PATH, ...getEnvironment() },
      stdio: ["pipe", "pipe", "inherit"],
    });
    await once(child.stdout, "data");
    const listArguments = () =>
      readdirSync("/proc").flatMap((pid) => {
        try {
          return readFileSync(`/proc/${pid}/cmdline`, "utf8");
        } catch {
          return [];
        }
      });
    const readFiles = () =>
      readdirSync(home, { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map(({ parentPath, name }) => readFileSync(join(parentPath, name), "utf8"));
    const listHelpers = () => listArguments().filter((line) => line.includes(home));
    expect(listHelpers()).not.toEqual([]);
    const exposed = [...listArguments(), ...readFiles()];
    child.kill(signal);
    await once(child, "exit");
    for (const secret of [password, key.split("\n")[3]!])
      expect([...exposed, ...readFiles()].filter((text) => text.includes(secret))).toEqual([]);
    // ssh-agent checks for its parent every ten seconds.
    await expect.poll(listHelpers, { timeout: 30_000 }).toEqual([]);
    if (signal === "SIGTERM") expect(readdirSync(home)).toEqual([]);
  });

  test("reports a missing, unknown or ambiguous host", async () => {
    writeCircuit(inlineKey);
    for (const [args, error] of [
      [[], "Missing argument HOST"],
      [["wbe1"], "Did you mean web1?"],
      [["-host=a,b"], "More than one host selected"],
    ] as const)
      expect(await conn3x(["ssh", ...args])).toEqual({
        status: 1,
        stdout: "",
        stderr: expect.stringContaining(error),
      });
  });

  test("uses the aliases of ~/.ssh/config, and sudo only if the command needs it", async () => {
    mkdirSync(join(home, ".ssh"));
    const aliases = lab.hosts.map(({ address }, i) => `Host web${i + 1}\nHostName ${address}\n`);
    const shared = `Host *\nUser ops\nIdentityFile ${lab.lab.keyFile}\nUserKnownHostsFile ${lab.lab.knownHostsFile}\n`;
    writeFileSync(join(home, ".ssh/config"), `${aliases.join("")}${shared}`);
    const getUsers = async (...options: string[]) => {
      const { stdout } = await conn3x(["run", "-json", "-host", "web1,web2", ...options, "--", "id -un"]);
      return JSON.parse(stdout).hosts.map((one: Record<string, string>) => `${one.host} ${one.stdout}`);
    };
    expect(await getUsers()).toEqual(["web1 ops\n", "web2 ops\n"]);
    expect(await getUsers("-become")).toEqual(["web1 root\n", "web2 root\n"]);
    expect(await conn3x(["access", "-host", "web1,web2"])).toEqual({
      status: 0,
      stdout: expect.stringContaining("/etc/sudoers.d/ops"),
      stderr: "",
    });
    expect([readdirSync(cwd), readdirSync(join(home, ".ssh"))]).toEqual([[], ["config"]]);
  });

  test("advises a first login for an unknown host key, and prompts for it", async () => {
    const destination = `ops@${lab.hosts[0].address}`;
    const options = [`-private-key=${lab.lab.keyFile}`, `-known-hosts=${join(home, "known")}`];
    const run = () => conn3x(["run", `-host=${destination}`, ...options, "--", "true"]);
    const advice = (await run()).stderr.replaceAll(/\s+/g, " ");
    expect(advice).toContain('once with "conn3x ssh"');
    expect(advice).not.toContain("host_key_checking");
    const script = `conn3x ssh ${destination} ${options.join(" ")} -- exit 7`;
    expect(await runOnTerminal(script, "continue connecting", "no\n")).toMatchObject({ status: 255 });
    expect(await runOnTerminal(script, "continue connecting", "yes\n")).toMatchObject({ status: 7 });
    expect(await run()).toMatchObject({ status: 0 });
  });

  test.each([
    ["a password", `password = "${password}"\nagent = false`, 7],
    ["strict checking", `${inlineKey}\nhost_key_checking = "strict"`, 255],
  ])("handles an unknown host key with %s", async (_, settings, status) => {
    writeCircuit(`${settings}\nknown_hosts_file = "${join(home, "known")}"`);
    const file = join(cwd, "main.circuit.hcl");
    writeFileSync(file, readFileSync(file, "utf8").replace(/, host_key = "[^"]*"/, ""));
    const outcome = await runOnTerminal("conn3x ssh web1 -- exit 7", "continue connecting", "yes\n");
    expect(outcome).toMatchObject({ status });
  });

  test("advises run -stdin if sudo needs a password, and -K then becomes root", async () => {
    const options = [
      `-host=typist@${lab.hosts[0].address}`,
      `-private-key=${lab.lab.keyFile}`,
      `-known-hosts=${lab.lab.knownHostsFile}`,
    ];
    expect(await conn3x(["ssh", "-become", ...options, "--", "cat"], "hi\n")).toEqual({
      status: 1,
      stdout: "",
      stderr: expect.stringContaining('"conn3x run -become -stdin" instead, with -K'),
    });
    const script = `echo hi | conn3x run -stdin -K ${options.join(" ")} -- 'echo "[$(id -un) $(cat)]"'`;
    const { status, stdout } = await runOnTerminal(script, "Become password:", `${password}\n`);
    expect([status, stdout]).toEqual([0, expect.stringContaining("[root hi]")]);
  });

  test("passes the input to a command or a shell with -become", async () => {
    writeCircuit(inlineKey);
    expect((await conn3x(["ssh", "-become", "web1", "--", "cat"], "hi\n")).stdout).toBe("hi\n");
    expect((await conn3x(["ssh", "-become", "web1"], "id -un\n")).stdout).toMatch(/^root$/m);
  });

  test("suggests -host for a list of hosts in -inventory", async () => {
    const { address } = lab.hosts[0];
    const { status, stderr } = await conn3x(["run", "-inventory", `${address},`, "--", "true"]);
    expect([status, stderr.replaceAll(/\s+/g, " ")]).toEqual([
      1,
      expect.stringContaining(`use -host ${address} `),
    ]);
  });

  test("opens a shell on a host of -host or -inventory", async () => {
    const [{ address }] = lab.hosts;
    writeFileSync(join(cwd, "hosts.ini"), `web1 ansible_host=${address} ansible_user=ops\n`);
    const options = [`-private-key=${lab.lab.keyFile}`, `-known-hosts=${lab.lab.knownHostsFile}`];
    for (const source of [[`-host=ops@${address}`], ["-inventory=hosts.ini", "web1"]])
      expect(await conn3x(["ssh", ...options, ...source, "--", "id -un"])).toEqual({
        status: 0,
        stdout: "ops\n",
        stderr: "",
      });
  });
});
