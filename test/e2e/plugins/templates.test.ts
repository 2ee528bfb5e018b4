/**
 * Builds the kinds that `conn3x plugin new` generates and runs them on a real host with every engine. Requires the
 * toolchains that `.ci/install` installs.
 */
import { execFile } from "node:child_process";
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { findEngines, withTitles } from "../../engines/engine.ts";
import { openWorkspace } from "../../engines/workspace.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";

const lab = labHosts(1);
const root = join(import.meta.dirname, "../../..");
const kinds = { pipe: "python", image: "go" };
const programs = Object.keys(kinds).map((name) => `conn3x-resource-${name}`);
const typescriptPackage = "conn3x-kind-motd";
const environment = { CONN3X_PLUGINS: "allow", PYTHON: "/usr/bin/python3", GOPROXY: "off", NO_COLOR: "1" };
const timeout = 600_000;
let directory: string;

/** Runs a program in the test directory, asserts its exit status and returns its output. */
async function run(program: string, args: readonly string[], status = 0): Promise<string> {
  const [code, output] = await new Promise<[unknown, string]>((resolve) =>
    execFile(
      program,
      args,
      { cwd: directory, env: { ...process.env, ...environment } },
      (error, stdout, stderr) => resolve([error === null ? 0 : error.code, stdout + stderr]),
    ),
  );
  expect(code, output).toBe(status);
  return output;
}
const conn3x = (line: string, status?: number) =>
  run(process.execPath, [join(root, "dist/conn3x.cjs"), ...line.split(" ")], status);
const login = () => ({
  user: "deploy",
  become: true,
  agent: false,
  private_key_file: lab.lab.keyFile,
  host_key: lab.hosts[0]!.hostKey,
});

function configure(size: number, more = ""): void {
  const ssh = Object.entries(login()).map(([name, value]) => `${name} = ${JSON.stringify(value)}`);
  writeFileSync(
    join(directory, "main.circuit.hcl"),
    `${more}
circuit "web" {
  hosts = { web1 = "${lab.hosts[0]!.address}" }
  ssh {\n${ssh.join("\n")}\n}
  step "pipe" {
    pipe { path = "/srv/jobs" }
  }
  step "image" {
    image {
      path = "/srv/disk.img"
      size = ${size}
    }
  }
  step "motd" {
    motd {
      name = "10-disk"
      text = "It's ${size}\\n"
    }
    notify = [handler.note]
  }
  handler "note" {
    command { run = "echo ran >>/srv/notes" }
  }
}
`,
  );
}

const onHost = (script: string) => lab.hosts[0]!.must(script);
const readHostObjects = () =>
  onHost("stat -c '%a %F' /srv/jobs; wc -c </srv/disk.img; cat /etc/motd.d/10-disk; wc -l </srv/notes");

async function resetStateAndHost(): Promise<void> {
  rmSync(join(directory, "terraform.tfstate"), { force: true });
  await onHost("rm -f /srv/jobs /srv/disk.img /srv/notes /etc/motd.d/10-disk");
  configure(4096);
}

/** Links the dependencies instead of installing them, because tests download nothing. */
async function buildTypescriptPackage(): Promise<void> {
  await conn3x("plugin new motd");
  const modules = join(directory, typescriptPackage, "node_modules");
  mkdirSync(modules);
  symlinkSync(root, join(modules, "conn3x"));
  for (const name of [".bin", "@types", "typescript", "vitest"])
    symlinkSync(join(root, "node_modules", name), join(modules, name));
  await run("npm", ["--prefix", typescriptPackage, "run", "build"]);
}

describeLab("kinds from the templates", () => {
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-templates-"));
    mkdirSync(join(directory, ".conn3x/plugins"), { recursive: true });
    for (const [name, language] of Object.entries(kinds)) {
      const program = `conn3x-resource-${name}`;
      await conn3x(`plugin new ${name} -language=${language}`);
      await run("make", ["-C", program]);
      cpSync(join(directory, program, program), join(directory, ".conn3x/plugins", program));
    }
    await buildTypescriptPackage();
    writeFileSync(
      join(directory, "conn3x.json"),
      JSON.stringify({
        plugins: [`./${typescriptPackage}`],
        programs: Object.fromEntries(programs.map((name) => [name, {}])),
      }),
    );
    configure(4096);
    expect(await conn3x("init")).toContain("conn3x-resource-image 0.1.0 is pinned in conn3x.lock.json");
  }, timeout);
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  test.each(withTitles(findEngines()))(
    "the embedded engine creates the objects, %s updates them, and destroy removes them",
    { timeout },
    async (_, engine) => {
      await resetStateAndHost();
      await conn3x("apply -auto-approve");
      expect(await readHostObjects()).toBe("600 fifo\n4096\nIt's 4096\n1\n");
      await onHost("chmod 666 /srv/jobs");
      // Only a replacement makes the image smaller.
      configure(512);
      await conn3x(`apply -auto-approve -engine=${engine.program}`);
      expect(await readHostObjects()).toBe("600 fifo\n512\nIt's 512\n2\n");
      await conn3x("plan -detailed-exitcode");
      await conn3x("destroy -auto-approve");
      expect(await onHost("find /srv /etc -path '/srv/*' -o -path '/etc/motd.d/*'")).not.toMatch(/jobs|disk/);
    },
  );

  test.each(withTitles(findEngines()))(
    "plain %s loads the kinds through the provider",
    { timeout },
    async (_, engine) => {
      await resetStateAndHost();
      await conn3x("compile");
      const provider = { directory: join(root, "dist/provider") };
      const applied = await openWorkspace({ engine, provider, files: {}, directory, environment }).apply();
      expect(applied.status, applied.stderr).toBe(0);
      expect(await readHostObjects()).toBe("600 fifo\n4096\nIt's 4096\n1\n");
    },
  );

  test("a changed plugin program requires init -upgrade, which makes saved plans stale", {
    timeout,
  }, async () => {
    await resetStateAndHost();
    await conn3x("plan -out=saved");
    const engine = `-engine=${findEngines()[0]!.program}`;
    await conn3x(`plan ${engine} -out=theirs`);
    appendFileSync(join(directory, ".conn3x/plugins/conn3x-resource-image"), "Another build.\n");
    expect(await conn3x("apply saved", 1)).toContain("conn3x-resource-image does not match conn3x.lock.json");
    await conn3x("init -upgrade");
    expect(await conn3x("apply saved", 1)).toContain("Saved plan is stale");
    expect(await conn3x(`apply ${engine} theirs`, 1)).toContain("Saved plan is stale");
  });

  test("the TypeScript kind plans no changes for drift in an ignored setting", { timeout }, async () => {
    await resetStateAndHost();
    const file = join(directory, "main.circuit.hcl");
    writeFileSync(
      file,
      readFileSync(file, "utf8").replace("notify =", 'drift { ignore = ["text"] }\nnotify ='),
    );
    await conn3x("apply -auto-approve");
    await onHost("echo 'Another line' >>/etc/motd.d/10-disk");
    await conn3x("plan -detailed-exitcode");
  });

  test("imports an existing object", { timeout }, async () => {
    await resetStateAndHost();
    await onHost("mkfifo -m 644 /srv/jobs");
    configure(4096, 'import {\nto = conn3x_pipe.web__pipe["web1"]\nid = "web/web1:/srv/jobs"\n}');
    expect(await conn3x("apply -auto-approve")).toContain("1 imported");
    expect(await readHostObjects()).toMatch(/^600 fifo/);
  });

  test("the conformance suite passes on a real host", { timeout }, async () => {
    const cases = JSON.parse(readFileSync(join(root, "templates/go/conformance.json"), "utf8"));
    const ssh = { ...login(), become: false, address: lab.hosts[0]!.address };
    writeFileSync(join(directory, "cases.json"), JSON.stringify({ ...cases, ssh }));
    const output = await conn3x(
      "plugin test .conn3x/plugins/conn3x-resource-image -cases=cases.json -silence=1s",
    );
    expect(output).toContain(" 0 failed, 0 skipped");
  });

  test("the TypeScript package passes its own tests", { timeout }, async () => {
    expect(await run("npm", ["--prefix", typescriptPackage, "test"])).toMatch(/Tests +\d+ passed/);
  });

  test.each(programs)("%s passes its own tests", { timeout }, async (program) => {
    await run("make", ["-C", program, "test"]);
  });

  test("the Python kind passes the conformance suite on the demo host", { timeout }, async () => {
    const program = "conn3x-resource-pipe";
    expect(await conn3x(`plugin test ${program}/${program} -silence=1s`)).toContain(" 0 failed, 0 skipped");
  });

  test("the conformance suite detects a query that writes, unstable responses and malformed output treated as absence", {
    timeout,
  }, async () => {
    await conn3x("plugin new liar -language=python");
    const file = join(directory, "conn3x-resource-liar/kind.py");
    const lying = readFileSync(file, "utf8")
      .replace("in %s; do", 'in %s; do echo >>"$p.seen"')
      .replace('description="A named pipe."', 'description=str(__import__("os").getpid())')
      .replace('unreadable="is not accessible"', "absent=True");
    writeFileSync(file, lying);
    await run("make", ["-C", "conn3x-resource-liar"]);
    const output = await conn3x("plugin test conn3x-resource-liar/conn3x-resource-liar -silence=1s", 1);
    for (const failure of [
      /FAIL .*does not change the host/,
      /FAIL .*the same responses/,
      /FAIL .*the host's output is malformed/,
    ])
      expect(output).toMatch(failure);
  });
});
