/**
 * Tests how the program drives an external engine: which files it preserves, how it handles interrupts and how it
 * reports engine failures. A shell script stands in for the engine.
 */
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
import { join } from "node:path";
import { afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";
import { writeFakeEngine } from "./fake-engine.ts";

let program: Program;
beforeAll(async () => {
  program = await bundleProgram();
});

/** The configuration directory. The fake engine and the program's temporary directory are next to it. */
let directory: string;
let workspace: string;
let temporary: string;
beforeEach(() => {
  workspace = mkdtempSync(join(tmpdir(), "conn3x-other-engine-"));
  [directory, temporary] = [join(workspace, "site"), join(workspace, "tmp")];
  mkdirSync(directory);
  mkdirSync(temporary);
});
afterEach(() => rmSync(workspace, { recursive: true, force: true }));

const circuit = `circuit "web" {
  hosts = { web1 = "192.0.2.1" }
  step "page" {
    file {
      path    = "/srv/page"
      content = "hello"
    }
  }
}
`;
const write = (name: string, text: string): void => writeFileSync(join(directory, name), text);
const calls = (): string => {
  const path = join(workspace, "calls");
  return existsSync(path) ? readFileSync(path, "utf8") : "";
};
const conn3x = (args: readonly string[], more: Parameters<Program["run"]>[1] = {}) =>
  program.run(args, { cwd: directory, env: { TMPDIR: temporary }, ...more });

describe("force-unlock", () => {
  const unlock = (input: string | undefined, ...more: readonly string[]) => {
    const engine = writeFakeEngine(workspace, `force-unlock*) echo "Unlocked it";;`);
    return conn3x(["force-unlock", `-engine=${engine}`, ...more, "an-id"], { input: input ?? "" });
  };

  test("is passed to the engine only after the user enters yes", async () => {
    for (const input of ["y\n", "YES\n"]) {
      const { status, stdout } = await unlock(input);
      expect([status, calls()]).toEqual([1, ""]);
      expect(stdout).toContain("Only 'yes' will be accepted to approve.");
      expect(stdout).toContain("Force-unlock cancelled.");
    }
    expect(await unlock("yes\n")).toMatchObject({
      status: 0,
      stdout: expect.stringContaining("Unlocked it"),
    });
    expect(calls()).toBe("force-unlock -force an-id\n");
  });

  test("skips the prompt with -force, and fails without -force if there is no input", async () => {
    const { status, stdout } = await unlock(undefined, "-force");
    expect([status, stdout]).toEqual([0, "Unlocked it\n"]);
    const nobody = await unlock(undefined);
    expect([nobody.status, nobody.stderr]).toEqual([
      1,
      expect.stringContaining("Force-unlock requires approval"),
    ]);
    expect(nobody.stderr).toContain("-force");
  });

  test("rejects -state, because the engine uses the configured backend", async () => {
    const { status, stderr } = await unlock(undefined, "-force", "-state=x");
    expect([status, stderr]).toEqual([
      1,
      expect.stringContaining("The -state option requires the embedded engine"),
    ]);
    expect(calls()).toBe("");
  });
});

describe("a configuration with errors", () => {
  const address = 'conn3x_file.web__page["web1"]';

  test("does not prevent state rm, and leaves the compiled files unchanged", async () => {
    const engine = writeFakeEngine(workspace, `"state rm"*) echo "Removed $*";;`);
    write("web.circuit.hcl", circuit);
    expect((await conn3x(["compile"])).status).toBe(0);
    const compiled = readFileSync(join(directory, "web.circuit.tf"), "utf8");
    write("web.circuit.hcl", circuit.replace("path  ", "pth   "));
    const { status, stdout } = await conn3x(["state", "rm", `-engine=${engine}`, address]);
    expect([status, stdout]).toEqual([0, expect.stringContaining(address)]);
    expect(readFileSync(join(directory, "web.circuit.tf"), "utf8")).toBe(compiled);
  });

  test("prevents state rm if the engine needs the backend configuration", async () => {
    const engine = writeFakeEngine(workspace, "");
    write("web.circuit.hcl", circuit);
    write("backend.tf", 'terraform {\n  backend "http" {}\n}\n');
    expect((await conn3x(["compile"])).status).toBe(0);
    const compiled = readFileSync(join(directory, "web.circuit.tf"), "utf8");
    write("web.circuit.hcl", circuit.replace("path  ", "pth   "));
    const { status, stderr } = await conn3x(["state", "rm", `-engine=${engine}`, address]);
    expect([status, stderr]).toEqual([1, expect.stringContaining("pth")]);
    expect(readFileSync(join(directory, "web.circuit.tf"), "utf8")).toBe(compiled);
    expect(calls()).toBe("");
  });
});

test("state push passes the state to the engine on standard input, so that no unencrypted copy is written", async () => {
  const engine = writeFakeEngine(workspace, `"state push"*) cat;;`);
  write("web.circuit.hcl", circuit);
  const { status, stdout } = await conn3x(["state", "push", "-force", `-engine=${engine}`, "-"], {
    input: '{"version": 4}',
  });
  expect([status, stdout]).toEqual([0, '{"version": 4}']);
  expect(calls()).toMatch(/^state push -force .* -$/m);
  expect(readdirSync(temporary)).toEqual([]);
});

describe("^C", () => {
  const sleeping = `trap 'echo "got INT" >>"$0.log"; exit 1' INT; echo ready; touch "$0.ready"; while :; do sleep 0.1; done`;
  const cases = (command: string) => `"${command}"*) ${sleeping};;`;

  test.each<[string, string[]]>([
    ["state rm", ["state", "rm", "x.y"]],
    ["state push", ["state", "push", "-"]],
    ["init", ["init"]],
    ["validate", ["validate"]],
    ["import", ["import", 'conn3x_file.web__page["web1"]', "web/web1:/srv/page"]],
  ])("%s forwards the interrupt to the engine and removes its temporary files", async (command, args) => {
    const engine = writeFakeEngine(workspace, cases(command));
    write("web.circuit.hcl", circuit);
    const words = args[0] === "state" ? 2 : 1;
    const running = program.spawn(
      "/bin/sh",
      [
        "-c",
        `"$@" & pid=$!
while [ ! -e '${engine}.ready' ]; do sleep 0.05; done
kill -INT $pid; wait $pid`,
        "sh",
        process.execPath,
        program.file,
        ...args.slice(0, words),
        `-engine=${engine}`,
        ...args.slice(words),
      ],
      { cwd: directory, env: { TMPDIR: temporary }, input: '{"version": 4}' },
    );
    const { status, stdout, stderr } = await running;
    expect([status, stdout + stderr]).toEqual([1, expect.stringContaining("Stopping")]);
    expect(stderr).not.toContain("OpenTofu failed");
    expect(readFileSync(`${engine}.log`, "utf8")).toBe("got INT\n");
    expect(readdirSync(temporary)).toEqual([]);
  });

  const interruptDuring = async (command: string, args: readonly string[]) => {
    const engine = writeFakeEngine(workspace, cases(command));
    write("web.circuit.hcl", circuit);
    const waiting = `"$@" & pid=$!
while [ ! -e '${engine}.ready' ]; do sleep 0.05; done
kill -INT $pid; wait $pid`;
    const [first = "", ...more] = args;
    const ours = [process.execPath, program.file, first, `-engine=${engine}`, ...more];
    return program.spawn("/bin/sh", ["-c", waiting, "sh", ...ours], {
      cwd: directory,
      env: { TMPDIR: temporary },
    });
  };

  test.each([
    { args: ["plan"], command: "show -json" },
    { args: ["apply", "-auto-approve"], command: "show -json" },
    { args: ["plan", "-limit=web1"], command: "show -json" },
    { args: ["plan"], command: "plan" },
  ])(
    "$args starts no further commands and reports no error when interrupted during $command",
    async ({ args, command }) => {
      const { status, stdout, stderr } = await interruptDuring(command, args);
      expect([status, stdout + stderr]).toEqual([1, expect.stringContaining("Stopping")]);
      expect(stderr).not.toContain("Error");
      expect(calls().trim().split("\n").at(-1)).toMatch(new RegExp(`^${command}`));
      expect(readdirSync(temporary)).toEqual([]);
    },
  );
});

describe("drift", () => {
  test("fails if the engine cannot read the state", async () => {
    const engine = writeFakeEngine(workspace, `"state pull") echo 'Error: no such bucket' >&2; exit 1;;`);
    write("web.circuit.hcl", circuit);
    const { status, stdout, stderr } = await conn3x(["drift", `-engine=${engine}`]);
    expect(status).toBe(1);
    expect(stderr).toContain("no such bucket");
    expect(stdout).not.toContain("No drift");
  });

  test("fails if the engine returns an unsupported state", async () => {
    const engine = writeFakeEngine(workspace, `"state pull") echo '{"version": 7}';;`);
    write("web.circuit.hcl", circuit);
    const { status, stderr } = await conn3x(["drift", `-engine=${engine}`]);
    expect([status, stderr]).toEqual([1, expect.stringContaining("format is too new")]);
  });

  test("fails if the state file cannot be read", async () => {
    const engine = writeFakeEngine(workspace, "");
    write("web.circuit.hcl", circuit);
    mkdirSync(join(directory, "other.tfstate"));
    const { status, stderr } = await conn3x(["drift", `-engine=${engine}`, "-state=other.tfstate"]);
    expect([status, stderr]).toEqual([1, expect.stringContaining("other.tfstate: the path is a directory")]);
  });
});

test("reports an engine's failure to show its plan as a normal error, not as a bug", async () => {
  const engine = writeFakeEngine(workspace, `"show -json"*) echo 'Error: out of memory' >&2; exit 1;;`);
  write("web.circuit.hcl", circuit);
  const { status, stderr } = await conn3x(["plan", `-engine=${engine}`]);
  expect([status, stderr]).toEqual([1, expect.stringContaining("Failed to read the plan from OpenTofu")]);
  expect(stderr).toContain("out of memory");
  expect(stderr).not.toMatch(/bug\s+in\s+Conn3x/);
});

test("does not pass TF_CLI_ARGS to engine commands that only query data", async () => {
  const engine = writeFakeEngine(
    workspace,
    `plan*|show*|"state pull"|validate*) echo "$1 got \${TF_CLI_ARGS_show:-}\${TF_CLI_ARGS:-nothing}" >>'${join(workspace, "got")}';;`,
  );
  write("web.circuit.hcl", circuit);
  // Without a backend, Conn3x reads the state file itself instead of running "state pull".
  write("backend.tf", 'terraform {\n  backend "local" {}\n}\n');
  const env = { TMPDIR: temporary, TF_CLI_ARGS: "-input=false", TF_CLI_ARGS_show: "-x" };
  await conn3x(["plan", `-engine=${engine}`], { env });
  await conn3x(["validate", `-engine=${engine}`], { env });
  expect(readFileSync(join(workspace, "got"), "utf8").split("\n").sort()).toEqual([
    "",
    "plan got -x-input=false",
    "show got nothing",
    "state got nothing",
    "validate got nothing",
  ]);
});

describe("an engine that exits successfully without doing its work", () => {
  test.each(['{ "resource_changes": [', "", "[1, 2]", '{"format_version": "2.0"}', "noise"])(
    "fails if the engine prints %j as the plan",
    async (printed) => {
      const engine = writeFakeEngine(workspace, `"show -json"*) echo '${printed}';;`);
      write("web.circuit.hcl", circuit);
      const { status, stdout, stderr } = await conn3x(["plan", `-engine=${engine}`]);
      expect([status, stderr]).toEqual([1, expect.stringContaining("Failed to read the plan from OpenTofu")]);
      expect(stdout + stderr).not.toMatch(/bug\s+in\s+Conn3x|No changes/);
    },
  );

  test("fails an import that never reached the provider", async () => {
    const engine = writeFakeEngine(workspace, "");
    write("web.circuit.hcl", circuit);
    const args = [`-engine=${engine}`, 'conn3x_file.web__page["web1"]', "web/web1:/srv/page"];
    const { status, stdout, stderr } = await conn3x(["import", ...args]);
    expect([status, stderr]).toEqual([1, expect.stringContaining("OpenTofu did not import the object")]);
    expect(stdout).not.toContain("successful");
  });

  test("fails if the output of validate is not a validation result", async () => {
    const engine = writeFakeEngine(workspace, "validate*) echo noise;;");
    write("web.circuit.hcl", circuit);
    const { status, stderr } = await conn3x(["validate", `-engine=${engine}`]);
    expect([status, stderr]).toEqual([1, expect.stringContaining("OpenTofu failed")]);
  });
});

test("reports the exit status of an engine that is killed while planning", async () => {
  const engine = writeFakeEngine(workspace, `plan*) echo '{"type": "version"}'; kill -9 $$;;`);
  write("web.circuit.hcl", circuit);
  const { status, stderr } = await conn3x(["plan", `-engine=${engine}`]);
  expect([status, stderr]).toEqual([1, expect.stringContaining("plan exited with status 137")]);
});

test("console forwards standard input to the engine, and fails if the engine fails", async () => {
  const engine = writeFakeEngine(workspace, "console*) cat; exit 3;;");
  write("web.circuit.hcl", circuit);
  const { status, stdout } = await conn3x(["console", `-engine=${engine}`, "-var=x=1"], { input: "1 + 1\n" });
  expect([status, stdout]).toEqual([1, "1 + 1\n"]);
  expect(calls()).toBe("console -var=x=1\n");
});

test("reports an engine that is not executable", async () => {
  write("web.circuit.hcl", circuit);
  write("engine", "");
  const { status, stderr } = await conn3x(["plan", "-engine=./engine"]);
  expect([status, stderr]).toEqual([1, expect.stringContaining("Failed to start engine")]);
  expect(stderr).not.toContain("spawnSync");
});

test("validate reports an unreadable variables file", async () => {
  const engine = writeFakeEngine(workspace, `validate*) echo '{"diagnostics": []}';;`);
  write("web.circuit.hcl", circuit);
  const { status, stderr } = await conn3x(["validate", `-engine=${engine}`, "-var-file=none.tfvars"]);
  expect([status, stderr]).toEqual([1, expect.stringContaining("none.tfvars")]);
});
