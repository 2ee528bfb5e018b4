/** Tests `conn3x run`, `fmt`, `init` and `completion`. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { type DemoHost, startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { bundleProgram, type Program } from "../../support/program.ts";
import { openSite, type Site } from "./site.ts";

let program: Program;

beforeAll(async () => {
  program = await bundleProgram();
});

describe("run", () => {
  let site: Site;
  const conn3x = (...args: string[]) => program.run(args, { cwd: site.directory });

  beforeAll(async () => {
    site = await openSite();
  });

  afterAll(() => site?.remove());

  test("groups the command's output by host", async () => {
    expect(await conn3x("run", "--", "echo a; echo b >&2")).toEqual({
      status: 0,
      stdout: "web1: done\n  a\n  b\n",
      stderr: "",
    });
    expect(await conn3x("run", "echo", "x", "y")).toMatchObject({ stdout: "web1: done\n  x y\n" });
  });

  test("sends its input with -stdin, and otherwise warns about a redirected file", async () => {
    const shell = (script: string) =>
      program.spawn("sh", ["-c", `conn3x() { "${process.execPath}" "${program.file}" "$@"; }; ${script}`], {
        cwd: site.directory,
      });
    const sum = (await shell("head -c 3000000 /dev/urandom | tee dump | cksum")).stdout;
    for (const script of ["conn3x run -stdin -- cksum <dump", "cat dump | conn3x run -stdin -- cksum"])
      expect(await shell(script)).toEqual({ status: 0, stdout: `web1: done\n  ${sum}`, stderr: "" });
    expect((await shell("conn3x run -- wc -c <dump")).stdout).toMatch(/input is ignored.*done\n +0\n/s);
    expect((await shell("echo a | conn3x run -- true")).stdout).toBe("web1: done\n");
    expect(await shell("truncate -s 2G dump; conn3x run -stdin -- true <dump")).toEqual({
      status: 1,
      stdout: "",
      stderr: expect.stringContaining("too large"),
    });
  });

  test("fails if the command fails or the host is unreachable", async () => {
    expect(await conn3x("run", "--", "exit 3")).toMatchObject({ status: 1, stdout: "web1: exit status 3\n" });
    site.write(site.circuit.replace(`port = ${site.host.port}`, "port = 1"));
    const { status, stdout, stderr } = await conn3x("run", "--", "true");
    expect([status, stdout]).toEqual([1, "web1: not run\n"]);
    expect(stderr).toContain("Error: Host is unreachable");
    site.write(site.circuit);
  });

  test("prints one JSON document after all hosts have finished", async () => {
    const json = async (...args: string[]) => {
      const { status, stdout, stderr } = await conn3x("run", "-json", ...args);
      expect(stderr).toBe("");
      return { exit: status, ...JSON.parse(stdout) };
    };
    const host = { circuit: "web", host: "web1" };
    expect(await json("--", "echo é; echo b >&2; exit 3")).toEqual({
      exit: 1,
      format_version: "1.0",
      hosts: [{ ...host, status: 3, stdout: "é\n", stderr: "b\n" }],
      diagnostics: [],
    });
    expect(await json("--", "true")).toMatchObject({ exit: 0, hosts: [{ status: 0 }] });
    const nobody = await json("-limit=db1", "--", "true");
    expect(nobody).toMatchObject({ exit: 1, hosts: [], diagnostics: [{ severity: "error" }] });
    site.write(site.circuit.replace(`port = ${site.host.port}`, "port = 1"));
    const down = await json("--", "true");
    expect(down).toMatchObject({ exit: 1, hosts: [{ ...host, status: null, stdout: "" }] });
    expect(down.diagnostics).toMatchObject([{ summary: "Host is unreachable" }]);
    site.write(site.circuit);
  });

  test("selects hosts with -limit and -circuit", { timeout: 60_000 }, async () => {
    expect(await conn3x("run", "-limit=w*", "--", "true")).toMatchObject({ status: 0, stderr: "" });
    expect((await conn3x("run", "-limit=db?", "--", "true")).stderr).toContain("Valid names: web1.");
    const some = await conn3x("run", "-limit=web1, {web1,web2}", "--", "true");
    expect(some).toMatchObject({ status: 1, stdout: "" });
    expect(some.stderr.replace(/\s+/g, " ")).toContain("Unknown host {web1");
    expect(some.stderr.replace(/\s+/g, " ")).toContain("* matches any characters");
    expect(await conn3x("run", "-limit=web[12]", "--", "true")).toMatchObject({ status: 0 });
    expect((await conn3x("run", "-limit=!web1", "--", "true")).stderr).toContain("No hosts match -limit");
    expect((await conn3x("run", "-limit=", "--", "true")).stderr).toContain(
      "Invalid value for option -limit",
    );
    expect((await conn3x("run", "-circuit=wbe", "--", "true")).stderr).toContain('Did you mean "web"?');
  });
});

describe("run uses the same login settings as apply", () => {
  let host: DemoHost;
  let directory: string;

  beforeAll(async () => {
    host = await startDemoHost({ password: "S3CRET" });
    directory = mkdtempSync(join(tmpdir(), "conn3x-cli-run-"));
    mkdirSync(join(directory, "site"));
    return async () => {
      await host.close();
      rmSync(directory, { recursive: true });
    };
  });

  const secret = "password = var.password";
  const at = () => `address = "${host.address}", port = ${host.port}`;
  const written = (more: { of?: string; hosts?: string; host?: string; step?: string; provider?: string }) =>
    `variable "password" {
  default   = "S3CRET"
  sensitive = true
}
provider "conn3x" {
  ssh {
    ${more.provider ?? ""}
  }
}
variable "hosts" {
  default = { web1 = { ${at()} } }
}
circuit "web" {
  hosts = ${more.hosts ?? `{ web1 = { ${at()}${more.host ?? ""} } }`}
  ssh {
    user     = "${host.user}"
    host_key = "${host.hostKey}"
    agent    = false
    ${more.of ?? ""}
  }
  step "note" {
    command {
      run = "true"
    }
    ssh {
      ${more.step ?? ""}
    }
  }
}
`;

  test.each([
    ["the circuit", () => written({ of: secret })],
    ["the circuit, for hosts in a variable", () => written({ hosts: "var.hosts", of: secret })],
    [
      "the circuit, by host",
      () => written({ of: "password = lookup({ web1 = var.password }, host.name, null)" }),
    ],
    ["the host", () => written({ host: `, ${secret}` })],
    ["the step", () => written({ step: secret })],
    ["the provider", () => written({ provider: secret })],
    ["the provider, for hosts in a variable", () => written({ hosts: "var.hosts", provider: secret })],
  ])("uses a password set on %s", async (_, text) => {
    writeFileSync(join(directory, "web.circuit.hcl"), text());
    expect(await program.run(["run", "--", "echo here"], { cwd: directory })).toEqual({
      status: 0,
      stdout: "web1: done\n  here\n",
      stderr: "",
    });
  });

  test("uses the password of a circuit whose steps are all in a module", async () => {
    const [circuit, step] = written({ of: secret }).split(/(?=step "note")/);
    writeFileSync(join(directory, "site/web.circuit.hcl"), `circuit "site" {\n${step}`);
    writeFileSync(
      join(directory, "web.circuit.hcl"),
      `${circuit}module "site" {\n source = "./site"\n}\n}\n`,
    );
    const { status, stdout } = await program.run(["run", "--", "echo here"], { cwd: directory });
    expect([status, stdout]).toEqual([0, "web1: done\n  here\n"]);
  });

  test("still runs on the other hosts if the login settings of one host are unknown", async () => {
    const text = written({ of: secret })
      .replace(`hosts = { web1 = { ${at()}`, `hosts = { new1 = conn3x_command.made.stdout, web1 = { ${at()}`)
      .concat(
        `resource "conn3x_command" "made" {\n  run = "echo 192.0.2.1"\n  ssh = {\n    address = "192.0.2.2"\n  }\n}\n`,
      );
    writeFileSync(join(directory, "web.circuit.hcl"), text);
    const { status, stdout, stderr } = await program.run(["run", "--", "echo here"], { cwd: directory });
    expect([status, stdout], stderr).toEqual([1, "new1: not run\nweb1: done\n  here\n"]);
    expect(stderr.replace(/\s+/g, " ")).toContain("login settings of new1 are not known yet");
    const rest = await program.run(["run", "-limit=web1", "--", "true"], { cwd: directory });
    expect(rest).toEqual({ status: 0, stdout: "web1: done\n", stderr: "" });
  });
});

describe("commands in a local directory", () => {
  let directory: string;
  const conn3x = (args: string[], input?: string) =>
    program.run(args, { cwd: directory, ...(input === undefined ? {} : { input }) });
  const read = (name: string) => readFileSync(join(directory, name), "utf8");
  const write = (name: string, text: string) => writeFileSync(join(directory, name), text);

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-cli-"));
    return () => rmSync(directory, { recursive: true });
  });

  test("fmt rejects a file that is not valid UTF-8", async () => {
    const path = join(directory, "bytes.circuit.hcl");
    writeFileSync(path, Buffer.from([0x23, 0xff, 0xfe, 0x0a]));
    const { status, stderr } = await conn3x(["fmt", "-check"]);
    rmSync(path);
    expect({ status, stderr }).toEqual({
      status: 1,
      stderr: expect.stringContaining("the file is not valid UTF-8"),
    });
  });

  test("fmt rewrites, lists, checks and diffs files", async () => {
    writeFileSync(join(directory, "a.circuit.hcl"), "locals {\na=1\n}\n");
    writeFileSync(join(directory, "b.tf"), "locals {\n  b = 1\n}\n");
    mkdirSync(join(directory, "sub"));
    writeFileSync(join(directory, "sub/c.tfvars"), "c   = 1\n");
    expect(await conn3x(["fmt", "-check"])).toEqual({ status: 3, stdout: "a.circuit.hcl\n", stderr: "" });
    const diff = await conn3x(["fmt", "-check", "-diff", "-list=false"]);
    expect(diff.stdout).toBe(
      "--- old/a.circuit.hcl\n+++ new/a.circuit.hcl\n@@ -1,3 +1,3 @@\n locals {\n-a=1\n+  a = 1\n }\n",
    );
    expect(read("a.circuit.hcl")).toBe("locals {\na=1\n}\n");
    expect(await conn3x(["fmt", "-recursive"])).toMatchObject({ stdout: "a.circuit.hcl\nsub/c.tfvars\n" });
    expect(read("a.circuit.hcl")).toBe("locals {\n  a = 1\n}\n");
    expect(await conn3x(["fmt", "-check", "-recursive"])).toMatchObject({ status: 0, stdout: "" });
    expect(await conn3x(["fmt", "-"], "a=1\n")).toMatchObject({ status: 0, stdout: "a = 1\n" });
    const wrong = await conn3x(["fmt", "-"], "a =\n");
    expect([wrong.status, wrong.stdout, wrong.stderr.includes("on <stdin> line 1")]).toEqual([1, "", true]);
    expect((await conn3x(["fmt", "nowhere"])).stderr).toContain("nowhere: no such file or directory.");
  });

  test("suggests init -example if there is no configuration", async () => {
    for (const command of ["init", "plan"]) {
      const { status, stderr } = await conn3x([command]);
      expect({ status, stderr }).toEqual({
        status: 1,
        stderr: expect.stringContaining("conn3x init -example"),
      });
    }
  });

  test("run reports only one error if there is no configuration", async () => {
    const { status, stderr } = await conn3x(["run", "--", "true"]);
    expect([status, stderr.match(/^Error: .*$/gm)]).toEqual([1, ["Error: No configuration files"]]);
  });

  test("names a missing required argument", async () => {
    expect((await conn3x(["completion"])).stderr).toContain("Error: Missing required argument SHELL\n");
    expect((await conn3x(["import", "conn3x_file.a"])).stderr).toContain(
      "Error: Missing required argument ID\n",
    );
  });

  test.each([["init"], ["state", "list"], ["show"], ["output"], ["force-unlock", "-force", "x"], ["plan"]])(
    "%s rejects a backend that requires an external engine instead of using a local state",
    async (...args) => {
      write("main.tf", `terraform {\n  backend "gcs" {\n    bucket = "b"\n  }\n}\n`);
      const { status, stdout, stderr } = await conn3x(args);
      expect([status, stdout, stderr.match(/^Error: .*$/gm)]).toEqual([
        1,
        "",
        ["Error: External engine required"],
      ]);
      expect(stderr.replace(/\s+/g, " ")).toContain("Use -engine=tofu");
    },
  );

  test("-state overrides the configured backend", async () => {
    write("main.tf", `terraform {\n  backend "gcs" {}\n}\n`);
    expect(await conn3x(["state", "list", "-state=x.tfstate"])).toMatchObject({ status: 0, stderr: "" });
  });

  test("init -example writes a configuration that is valid and formatted", async () => {
    const { status, stdout } = await conn3x(["init", "-example"]);
    expect([status, stdout.includes("Conn3x is ready. Circuits: web; 3 resources.")]).toEqual([0, true]);
    expect(await conn3x(["fmt", "-check"])).toMatchObject({ status: 0 });
    expect(await conn3x(["validate"])).toMatchObject({ status: 0, stderr: "" });
    expect(await conn3x(["init", "-example"])).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("Destination already exists"),
    });
    expect(await conn3x(["init"])).toMatchObject({ status: 0 });
  });

  test("completes commands, options and subcommands", async () => {
    const { stdout: script } = await conn3x(["completion", "bash"]);
    const complete = (...words: string[]) =>
      spawnSync(
        "bash",
        [
          "-c",
          `${script}\nCOMP_LINE="$*"; COMP_POINT=\${#COMP_LINE}; _conn3x_complete; echo "\${COMPREPLY[@]}"`,
          "-",
          ...words,
        ],
        { encoding: "utf8" },
      ).stdout.trim();
    expect(complete("conn3x", "dr")).toBe("drift");
    expect(complete("conn3x", "plan", "-detailed")).toBe("-detailed-exitcode");
    expect(complete("conn3x", "state", "p")).toBe("pull push");
    expect(complete("conn3x", "-chdir=x", "state", "mv", "-dry")).toBe("-dry-run");
    expect(complete("conn3x", "fmt", "main.tf", "-chec")).toBe("-check");
    // Without a match, Bash completes a file name.
    expect(complete("conn3x", "fmt", "")).toBe("");
    expect(complete("conn3x", "plan", "-var-file=")).toBe("");
    expect((await conn3x(["completion", "fish"])).stdout).toContain("-a drift -d ");
    expect((await conn3x(["completion", "zsh"])).stdout).toMatch(/^#compdef conn3x\n/);
    expect(await conn3x(["completion", "tcsh"])).toMatchObject({ status: 1 });
  });
});
