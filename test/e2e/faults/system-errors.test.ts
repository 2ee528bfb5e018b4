/**
 * Tests operating system errors on the controller for each file that a run writes. The run must exit promptly, name the
 * file and a remedy, preserve the state, and succeed once the cause is fixed.
 */

import { execFileSync, spawn } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { listFilesBelow } from "../../support/list-files.ts";
import { cliFile } from "../conn3x.ts";

const lab = labHosts(1);

/** The time limit for each run, in seconds. */
const limit = 25;
let directory: string;
const at = (...names: readonly string[]): string => join(directory, ...names);
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-system-"));
  mkdirSync(at("managed"));
  mkdirSync(at("site"));
});
const mounts: string[] = [];
afterEach(() => {
  for (const mount of mounts.splice(0)) execFileSync("umount", ["-l", mount]);
  rmSync(directory, { recursive: true });
});

const circuit = (text: string, ssh = 'transport = "local"', address = "localhost"): string =>
  `circuit "site" {
  hosts = { web1 = "${address}" }
  ssh {
    ${ssh}
  }
  step "a" {
    file {
      path    = "${at("managed")}/a"
      content = "${text}"
    }
  }
  step "b" {
    file {
      path    = "${at("managed")}/b"
      content = "${text}"
    }
  }
}
`;
const write = (...parts: Parameters<typeof circuit>): void =>
  writeFileSync(at("site/main.circuit.hcl"), circuit(...parts));

interface ExitResult {
  readonly status: number | null;
  readonly output: string;
}

/** Runs the CLI. `before` is a wrapper command, such as prlimit or a shell with redirections. */
function run(
  args: readonly string[],
  before: readonly string[] = [],
  env: NodeJS.ProcessEnv = {},
): Promise<ExitResult> {
  const [command, ...rest] = [...before, process.execPath, cliFile, ...args];
  const child = spawn(command!, rest, {
    cwd: at("site"),
    env: { ...process.env, HOME: directory, ...env },
    stdio: ["ignore", "pipe", "pipe"],
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (chunk) => {
      output += chunk;
    });
  const timer = setTimeout(() => {
    output += `\n(it hung for ${limit} s)`;
    child.kill("SIGKILL");
  }, limit * 1000);
  return new Promise((resolve) =>
    child.on("close", (status) => {
      clearTimeout(timer);
      const plain = output.replace(/\s+/g, " ");
      // The output must contain no internal error or stack trace.
      expect(plain).not.toMatch(
        /a bug in Conn3x|it hung|TypeError|RangeError|UnhandledPromise|node:internal|\.ts:\d|\bat file:/,
      );
      resolve({ status, output: plain });
    }),
  );
}

/** Mounts a small tmpfs at `path`, and either fills it or makes it read-only. */
function mount(path: string, how: "full" | "ro"): void {
  mkdirSync(path, { recursive: true });
  const kept = listFilesBelow(path).map((name) => [name, readFileSync(join(path, name))] as const);
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=256k,mode=0755", "none", path]);
  mounts.push(path);
  for (const [name, bytes] of kept) {
    mkdirSync(dirname(join(path, name)), { recursive: true });
    writeFileSync(join(path, name), bytes, { mode: 0o600 });
  }
  if (how === "ro") execFileSync("mount", ["-o", "remount,ro", path]);
  else
    try {
      writeFileSync(join(path, "fill"), Buffer.alloc(2 ** 20));
    } catch (error) {
      expect(error).toMatchObject({ code: "ENOSPC" });
    }
}

function repairMount(path: string, how: "full" | "ro"): void {
  if (how === "ro") execFileSync("mount", ["-o", "remount,rw", path]);
  else rmSync(join(path, "fill"));
}

const apply = ["apply", "-auto-approve"];
const listLeftoverFiles = (): readonly string[] =>
  readdirSync(at("site")).filter((name) => /lock|journal|errored|tmp/.test(name));

const expectedMessages = {
  full: "no space left on device. Free some disk space and try again.",
  ro: "the file system is read-only. Remount the file system read-write, or choose another directory.",
};

describeLab("system errors on the controller", () => {
  describe.each(["full", "ro"] as const)("when the file system is %s", (how) => {
    test("changes nothing if the state cannot be written, and recovers afterwards", async () => {
      write("one");
      expect(await run(apply)).toMatchObject({ status: 0 });
      write("two");
      mount(at("site"), how);
      const before = readFileSync(at("site/terraform.tfstate"));
      for (const args of [apply, ["apply", "-refresh-only", "-auto-approve"]]) {
        const { status, output } = await run(args);
        expect([status, output]).toEqual([1, expect.stringContaining(expectedMessages[how])]);
        expect(output).toContain(".terraform.tfstate.lock.info could not be created");
        expect(listLeftoverFiles()).toEqual([]);
      }
      expect(readFileSync(at("site/terraform.tfstate"))).toEqual(before);
      expect(readFileSync(at("managed/a"), "utf8")).toBe("one");
      repairMount(at("site"), how);
      expect(await run(apply)).toMatchObject({ status: 0 });
      expect(readFileSync(at("managed/a"), "utf8")).toBe("two");
    });

    test("reports the error for -out, -plan-json, -state and -log, and falls back from TMPDIR", async () => {
      write("one");
      mount(at("other"), how);
      for (const [args, status] of [
        [["plan", `-out=${at("other/plan")}`], 1],
        [["plan", `-plan-json=${at("other/json")}`], 1],
        [[...apply, `-state=${at("other/state")}`], 1],
        // A failure to write to the log is only a warning.
        [["plan", `-log=${at("other/log")}`], how === "ro" ? 1 : 0],
      ] as const) {
        const ended = await run(args);
        expect(ended).toEqual({ status, output: expect.stringContaining(expectedMessages[how]) });
        expect(ended.output).toContain(at("other"));
      }
      expect(readdirSync(at("other")).filter((name) => !/^(fill|log)$/.test(name))).toEqual([]);
      expect(listLeftoverFiles()).toEqual([]);
      expect(await run(apply, [], { TMPDIR: at("other") })).toMatchObject({ status: 0 });
    });

    test("reports that the host key cannot be added to known_hosts", async () => {
      mount(at("other"), how);
      const known = at("other/known_hosts");
      const ssh = `user = "root"
    private_key_file  = "${lab.lab.keyFile}"
    known_hosts_file  = "${known}"
    host_key_checking = "accept-new"`;
      write("one", ssh, lab.hosts[0].address);
      const { status, output } = await run(apply);
      expect(status).toBe(1);
      expect(output).toContain(`cannot be recorded in ${known}`);
      expect(output).toContain(
        how === "full" ? "Free some disk space" : "Remount the file system read-write",
      );
      expect(listLeftoverFiles()).toEqual([]);
    });
  });

  test("reports an output path whose parent is a regular file", async () => {
    write("one");
    writeFileSync(at("site/file"), "");
    for (const args of [
      ["plan", "-out=file/x"],
      ["plan", "-plan-json=file/x"],
      ["plan", "-log=file/x"],
      [...apply, "-state=file/x"],
    ]) {
      const { status, output } = await run(args);
      expect([status, output]).toEqual([
        1,
        expect.stringContaining("a component of the path is not a directory"),
      ]);
      expect(output).toMatch(/file\/(x|\.x)/);
    }
    expect(await run(["plan"], [], { TMPDIR: at("site/file"), HOME: at("site/file") })).toMatchObject({
      status: 0,
    });
  });

  test("reports missing write and read permissions", async () => {
    write("one");
    const nobody = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"];
    execFileSync("chmod", ["0755", directory, at("site"), dirname(cliFile)]);
    const as = (args: readonly string[]) => run(args, nobody);
    const right = "Check the permissions of the user that runs Conn3x.";
    const locked = await as(["plan"]);
    expect(locked).toMatchObject({ status: 1 });
    expect(locked.output).toContain(`lock.info could not be created: permission denied. ${right}`);
    execFileSync("chmod", ["0777", at("site")]);
    writeFileSync(at("site/terraform.tfstate"), "{}", { mode: 0o600 });
    expect(await as(["plan"])).toEqual({ status: 1, output: expect.stringContaining(right) });
    expect(listLeftoverFiles()).toEqual([]);
  });

  test("reports exceeded limits on file size and open files", async () => {
    write("one");
    expect(await run(apply)).toMatchObject({ status: 0 });
    write("two");
    const size = await run(apply, ["prlimit", "--fsize=0"]);
    expect(size).toEqual({
      status: 1,
      output: expect.stringContaining("Raise the file size limit (ulimit -f)"),
    });
    expect(listLeftoverFiles()).toEqual([]);
    const cut = await run(["plan", "-out=plan"], ["prlimit", "--fsize=1000"]);
    expect(cut).toEqual({
      status: 1,
      output: expect.stringContaining("plan: the file is too large"),
    });
    expect(existsSync(at("site/plan"))).toBe(false);
    // The number of descriptors that Node.js needs for itself depends on its version.
    const needed = Number(execFileSync(process.execPath, ["-p", 'fs.readdirSync("/proc/self/fd").length']));
    const files = await run(apply, ["prlimit", `--nofile=${needed + 1}`]);
    expect(files).toEqual({
      status: 1,
      output: expect.stringContaining("Raise the limit on open files (ulimit -n)"),
    });
    expect(listLeftoverFiles()).toEqual([]);
    expect(await run(apply)).toMatchObject({ status: 0 });
  });

  test.each([
    ["and standard error are closed", [">&-", "2>&-"], 0],
    ["is closed after the first line", ["| head -1"], 1],
    ["is full", [">/dev/full"], 1],
  ])("leaves a usable state when standard output %s", async (_, redirections, status) => {
    write("one");
    const line = `"$@" ${redirections.join(" ")}`;
    const shell = ["bash", "-c", `set -o pipefail; ${line}`, "bash"];
    const ended = await run(apply, shell);
    expect(ended.status).toBe(status);
    expect(listLeftoverFiles()).toEqual([]);
    expect(await run(apply)).toMatchObject({ status: 0 });
    expect(readFileSync(at("managed/b"), "utf8")).toBe("one");
    if (status === 0) expect((await run(["plan"])).output).toContain("No changes");
  });

  test.each(["ssh2", "openssh"])(
    "a failing proxy command affects only its own host (%s)",
    async (transport) => {
      const commands = {
        nowhere: "/nonexistent/program",
        short: "true",
        endless: "yes | cat",
        stubborn: "sh -c 'trap : HUP TERM PIPE; sleep 40; sleep 1'",
      };
      const hosts = Object.entries(commands).map(
        ([name, command]) =>
          `${name} = { address = "${lab.hosts[0].address}", proxy_command = "${command}" }`,
      );
      const ssh = `user = "root"
    transport         = "${transport}"
    connect_timeout   = 2
    private_key_file  = "${lab.lab.keyFile}"
    known_hosts_file  = "${lab.lab.knownHostsFile}"`;
      write("one", ssh);
      const text = readFileSync(at("site/main.circuit.hcl"), "utf8");
      const all = hosts.join("\n    ");
      writeFileSync(
        at("site/main.circuit.hcl"),
        text.replace('{ web1 = "localhost" }', `{\n    ${all}\n    web1 = "${lab.hosts[0].address}"\n  }`),
      );
      const { status, output } = await run(["plan"]);
      expect(status).toBe(0);
      expect(output).toContain("Plan: endless, nowhere, short and stubborn were not read. 5 of 5 hosts");
      expect(listLeftoverFiles()).toEqual([]);
    },
  );
});
