/** Tests plan, apply and destroy in the built program, using an in-process host. */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type DemoHost, startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { bundleProgram, type Program } from "../../support/program.ts";

let program: Program;
let host: DemoHost;
let directory: string;

beforeAll(async () => {
  program = await bundleProgram();
  host = await startDemoHost({ units: ["web.service"] });
  directory = mkdtempSync(join(tmpdir(), "conn3x-cli-host-"));
  writeFileSync(join(directory, "key"), host.privateKey, { mode: 0o600 });
  writeFileSync(join(directory, "web.circuit.hcl"), circuit());
});

afterAll(async () => {
  await host?.close();
  if (directory !== undefined) rmSync(directory, { recursive: true, force: true });
});

const conn3x = (...args: string[]) => program.run(args, { cwd: directory });
const file = () => join(host.root, "srv/site/page");

const circuit = () => `variable "text" {
  default = "hello"
}

output "revision" {
  value = conn3x_file.web__page["web1"].revision
}

circuit "web" {
  # One step at a time, so that a run can be stopped between two.
  on_failure = "stop"
  hosts = {
    web1 = { address = "${host.address}", port = ${host.port}, host_key = "${host.hostKey}" }
  }

  ssh {
    user             = "${host.user}"
    private_key_file = "key"
    agent            = false
  }

  step "site" {
    directory {
      path = "${host.root}/srv/site"
    }
  }

  step "page" {
    file {
      path    = "${host.root}/srv/site/page"
      content = "\${var.text}\\n"
      mode    = "0644"
    }
    notify = [handler.restart]
  }

  handler "restart" {
    service {
      name   = "web"
      action = "restart"
    }
  }
}
`;

/**
 * Returns the ID that the fake service manager recorded for the current start of the service, or undefined if it is
 * stopped.
 */
function startId(): string | undefined {
  const path = join(host.root, "run/units/web.service/active");
  return existsSync(path) ? readFileSync(path, "utf8") : undefined;
}

describe("the core workflow", () => {
  test("plan shows the objects to create without changing the host", async () => {
    const { status, stdout, stderr } = await conn3x("plan");
    expect([status, stderr]).toEqual([0, ""]);
    expect(stdout).toMatch(/^ {2}\+ page +file \S+ +web1\s+will be created$/m);
    expect(stdout).toMatch(/^ {2}! restart +service web restart +web1\s+will run for the first time$/m);
    expect(stdout).toContain("Plan: 1 of 1 host will change. 2 to create; 1 handler to run.\n");
    const resources = await conn3x("plan", "-format=resources");
    expect(resources.stdout).toContain('  # conn3x_file.web__page["web1"] will be created\n');
    expect(resources.stdout).toContain(
      "Plan: 3 to create, 0 to update, 0 to replace, 0 to delete, 0 unchanged.",
    );
    expect(existsSync(file())).toBe(false);
    expect(await conn3x("plan", "-detailed-exitcode")).toMatchObject({ status: 2 });
  });

  test("apply creates the objects and runs the handler", async () => {
    const { status, stdout, stderr } = await conn3x("apply", "-auto-approve");
    expect([status, stderr]).toEqual([0, ""]);
    expect(stdout).not.toContain("Creating...");
    expect(stdout).toMatch(/^web \/ page on web1: Created after \d+\.\ds$/m);
    expect(stdout).toMatch(/^web \/ restart on web1: Ran after \d+\.\ds$/m);
    expect(stdout).toMatch(
      /\nApply complete! 1 of 1 host changed\. 2 created; 1 handler ran\.\n\nOutputs:\n\nrevision = "[0-9a-f]{16}"\n$/,
    );
    expect(readFileSync(file(), "utf8")).toBe("hello\n");
    expect(startId()).toBeDefined();
  });

  test("a second plan and apply make no changes", async () => {
    const { status, stdout } = await conn3x("plan", "-detailed-exitcode");
    expect(status).toBe(0);
    expect(stdout).toContain("No changes.");
    const before = startId();
    expect(await conn3x("apply", "-auto-approve")).toMatchObject({ status: 0 });
    expect(startId()).toBe(before);
  });

  test("show prints the state", async () => {
    const { status, stdout } = await conn3x("show");
    expect(status).toBe(0);
    expect(stdout).toContain('# conn3x_file.web__page["web1"]:\nresource "conn3x_file" "web__page" {\n');
    expect(stdout).toMatch(/^ {4}content\s+= <<-EOT\n {8}hello\n {4}EOT$/m);
  });

  test("reports and reverts a manual edit on the host, and runs the handler again", async () => {
    writeFileSync(file(), "tampered\n");
    const planned = await conn3x("plan", "-detailed-exitcode");
    expect(planned.status).toBe(2);
    expect(planned.stdout).toMatch(
      /^ {2}~ page +file \S+ +web1\s+changed outside Conn3x and will be reverted$/m,
    );
    expect(planned.stdout).toContain("      - tampered\n      + hello\n");
    expect(planned.stdout).toMatch(
      /^ {2}! restart +service web restart +web1\s+will run because page will change$/m,
    );
    // C12: drift is not detected without a refresh.
    expect(await conn3x("plan", "-refresh=false", "-detailed-exitcode")).toMatchObject({ status: 0 });
    const before = startId();
    expect(await conn3x("apply", "-auto-approve")).toMatchObject({ status: 0 });
    expect(readFileSync(file(), "utf8")).toBe("hello\n");
    expect(startId()).not.toBe(before);
  });

  test("reads variables from the environment, files and the command line", async () => {
    const env = { TF_VAR_text: "from the environment" };
    const fromEnvironment = await program.run(["plan"], { cwd: directory, env });
    expect(fromEnvironment.stdout).toContain("+ from the environment\n");
    writeFileSync(join(directory, "x.auto.tfvars"), 'text = "from a file"\n');
    expect((await program.run(["plan"], { cwd: directory, env })).stdout).toContain("+ from a file\n");
    expect((await conn3x("plan", "-var", "text=from=here")).stdout).toContain("+ from=here\n");
    rmSync(join(directory, "x.auto.tfvars"));
  });

  test("an unreachable host is a warning in a plan, and an error in an apply that must change it", async () => {
    const elsewhere = circuit().replace(`port = ${host.port}`, "port = 1");
    writeFileSync(join(directory, "web.circuit.hcl"), elsewhere);
    const planned = await conn3x("plan");
    expect(planned.status).toBe(0);
    expect(planned.stdout).toContain("Warning: ");
    expect(planned.stdout).toMatch(/^Plan: web1 was not read\. /m);
    const first = await conn3x("plan", "-state=none.tfstate");
    expect(first.stdout).toMatch(/^Plan: web1 was not read\. [1-9]/m);
    const applied = await conn3x("apply", "-auto-approve", "-var", "text=other");
    expect(applied.status).toBe(1);
    expect(applied.stdout).toMatch(/^ {2}HOST +STEP/m);
    expect(applied.stdout).toMatch(/^ {2}web1 +site +Host is unreachable +page and restart$/m);
    writeFileSync(join(directory, "web.circuit.hcl"), circuit());
  });

  test("destroy removes the created objects", async () => {
    expect(await conn3x("destroy")).toMatchObject({ status: 1 });
    const { status, stdout } = await conn3x("destroy", "-auto-approve");
    expect(status, stdout).toBe(0);
    expect(stdout).toContain("Destroy complete!");
    expect(existsSync(file())).toBe(false);
    expect(await conn3x("plan", "-destroy", "-detailed-exitcode")).toMatchObject({ status: 0 });
  });
});

describe("^C", () => {
  test("finishes running operations, starts no new ones, and saves a state from which the apply can resume", async () => {
    let sent = false;
    const { status, stdout, stderr } = await program.run(["apply", "-auto-approve", "-expand"], {
      cwd: directory,
      watch: (text) => {
        if (sent || !text.includes("web / site on web1: Creating...")) return undefined;
        sent = true;
        return "SIGINT";
      },
    });
    expect(status).toBe(1);
    expect(stderr).toContain("Stopping after the running operations finish.");
    expect(stdout).toMatch(/^web \/ site on web1: Created after/m);
    expect(stdout).toContain("\nApply stopped: 2 not applied. 1 of 1 host changed. 1 created.");
    expect(existsSync(file())).toBe(false);
    expect(readdirSync(directory).filter((name) => name.includes("lock"))).toEqual([]);
    const { stdout: resumed } = await conn3x("apply", "-auto-approve");
    expect(resumed).toContain("Apply complete! 1 of 1 host changed. 1 created; 1 handler ran.");
    expect(await conn3x("destroy", "-auto-approve")).toMatchObject({ status: 0 });
  });
});

describe("objects that Conn3x did not create", () => {
  test("are left on the host by destroy, which reports this", async () => {
    mkdirSync(join(host.root, "srv/site"), { recursive: true });
    writeFileSync(join(host.root, "srv/site/theirs"), "");
    expect(await conn3x("apply", "-auto-approve")).toMatchObject({ status: 0 });
    const planned = await conn3x("plan", "-destroy");
    expect(planned.stdout.replace(/\s+/g, " ")).toMatch(
      /site directory \S+ web1 will be removed from the state but left on the host \(Conn3x did not create it\)/,
    );
    expect(planned.stdout).toContain("1 to remove, 1 to leave on the host, 1 to forget.");
    const { stdout } = await conn3x("destroy", "-auto-approve", "-expand");
    expect(stdout).toContain("web / site on web1: Removing from state...\n");
    expect(stdout).not.toContain("web / site on web1: Deleting...\n");
    expect(stdout).toMatch(/^web \/ site on web1: Removed from state \(kept on the host\) after/m);
    expect(stdout).toContain("1 removed, 1 left on the host, 1 forgotten.");
    expect(existsSync(join(host.root, "srv/site/theirs"))).toBe(true);
    expect(existsSync(file())).toBe(false);
    rmSync(join(host.root, "srv"), { recursive: true });
  });

  test("prevent the removal of a managed directory that contains them", async () => {
    expect(await conn3x("apply", "-auto-approve")).toMatchObject({ status: 0 });
    writeFileSync(join(host.root, "srv/site/theirs"), "");
    const { status, stdout } = await conn3x("destroy", "-auto-approve");
    expect(status).toBe(0);
    expect(stdout).toMatch(/Warning: Object was not completely removed:\s+\S+srv\/site/);
    expect(stdout).toContain("1 removed, 1 left on the host, 1 forgotten.");
    rmSync(join(host.root, "srv"), { recursive: true });
  });
});

describe("output that cannot be written", () => {
  const left = () => readdirSync(directory).filter((name) => /lock|journal/.test(name));

  test("stops an apply gracefully, like ^C, when standard output is closed", async () => {
    const { status, stderr } = await program.run(["apply", "-auto-approve", "-expand"], {
      cwd: directory,
      close: (stdout) => stdout.includes("web / site on web1: Creating..."),
    });
    expect(status).toBe(1);
    expect(stderr).toContain("Standard output was closed.\nStopping after the running operations finish");
    expect(left()).toEqual([]);
    const shown = await conn3x("show");
    expect(shown.stdout).toContain('# conn3x_directory.web__site["web1"]:');
    expect(await conn3x("apply", "-auto-approve")).toMatchObject({ status: 0 });
    const close = (text: string) => text.includes("Reading the hosts");
    const planned = await program.run(["plan"], { cwd: directory, close });
    expect([planned.status, left()]).toEqual([1, []]);
    expect(await conn3x("destroy", "-auto-approve")).toMatchObject({ status: 0 });
  });

  test("reports a full disk and releases the lock", async () => {
    const { status, stderr } = await program.run(["plan"], { cwd: directory, stdout: "/dev/full" });
    expect(status).toBe(1);
    expect(stderr).toContain(
      "Error: Failed to write output\n\nConn3x cannot write to standard output: no space left",
    );
    expect(stderr).not.toMatch(/bug\s+in\s+Conn3x/);
    expect(left()).toEqual([]);
  });
});

describe("approval", () => {
  test.each([
    ["no\n", 1, "Apply cancelled."],
    ["", 1, "Apply cancelled."],
    ["yes\n", 0, "Apply complete!"],
  ])("is read from a pipe: %j", async (input, status, text) => {
    const applied = await program.run(["apply"], { cwd: directory, input });
    expect(applied.stdout).toContain(text);
    expect(applied.status).toBe(status);
    expect(applied.stderr.includes("Apply requires approval")).toBe(input === "");
    expect(existsSync(file())).toBe(status === 0);
  });

  test("is not requested with -input=false", async () => {
    const { status, stderr } = await program.run(["destroy", "-input=false"], {
      cwd: directory,
      input: "yes\n",
    });
    expect([status, stderr.includes("Destroy requires approval")]).toEqual([1, true]);
    expect(await conn3x("destroy", "-auto-approve")).toMatchObject({ status: 0 });
  });
});

describe("demo", () => {
  function createTemporaryDirectory(mode: number): string {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-cli-demo-"));
    chmodSync(directory, mode);
    return directory;
  }

  test("shows the drift of a file although TMPDIR is private", async () => {
    const temporary = createTemporaryDirectory(0o700);
    const { stdout } = await program.run(["demo"], { env: { TMPDIR: temporary } });
    expect(stdout).toContain("- debug = on");
    rmSync(temporary, { recursive: true });
  });

  test("runs to completion and removes its temporary files", async () => {
    const temporary = createTemporaryDirectory(0o755);
    const { status, stdout, stderr } = await program.run(["demo"], { env: { TMPDIR: temporary } });
    expect([status, stderr], stdout).toEqual([0, ""]);
    expect(stdout).toContain("the handler restarted the service");
    expect(stdout).toContain("changed outside Conn3x and will be reverted");
    expect(readdirSync(temporary)).toEqual([]);
    rmSync(temporary, { recursive: true });
  });

  test("exits early and removes its temporary files when standard output is closed", async () => {
    const temporary = createTemporaryDirectory(0o755);
    const close = (stdout: string) => stdout.includes("1. The host");
    const { status, stdout } = await program.run(["demo"], { env: { TMPDIR: temporary }, close });
    expect([status, stdout.includes("5. Plan again")]).toEqual([1, false]);
    expect(readdirSync(temporary)).toEqual([]);
    rmSync(temporary, { recursive: true });
  });

  test("removes its temporary files after ^C", async () => {
    const temporary = createTemporaryDirectory(0o755);
    let sent = false;
    const { status } = await program.run(["demo"], {
      env: { TMPDIR: temporary },
      watch: (stdout) => {
        if (sent || !stdout.includes("Created after")) return undefined;
        sent = true;
        return "SIGINT";
      },
    });
    expect(sent).toBe(true);
    expect(status).toBe(1);
    expect(readdirSync(temporary)).toEqual([]);
    rmSync(temporary, { recursive: true });
  });
});
