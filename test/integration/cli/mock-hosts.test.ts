/** Tests the mock hosts of `conn3x test`. Their addresses cannot be reached, so any connection would fail a run. */
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { bundleProgram, type Program } from "../../support/program.ts";

vi.setConfig({ testTimeout: 60_000 });

let program: Program;
let root: string;
beforeAll(async () => {
  program = await bundleProgram();
  root = mkdtempSync(join(tmpdir(), "conn3x-mock-hosts-"));
});
afterAll(() => rmSync(root, { recursive: true, force: true }));

const circuit = (steps: string) => `circuit "main" {\n${steps}\n}\n`;
const step = (name: string, kind: string, settings: string, meta = "") =>
  `step "${name}" {\n${meta}\n${kind} {\n${settings}\n}\n}\n`;
const file = (name: string, content: string) =>
  step(name, "file", `path = "/etc/${name}"\ncontent = "${content}"`);
const mock = (name: string, settings: string) => `host "${name}" {\nmock {\n${settings}\n}\n}\n`;
const assertion = (condition: string, host?: string) =>
  `assert {\n${host ? `hosts = ["${host}"]` : ""}\ncondition = ${condition}\nerror_message = "Wrong."\n}\n`;
const run = (name: string, ...body: string[]) => `run "${name}" {\n${body.join("\n")}\n}\n`;

/** Tests a module in a new directory. The output has no line breaks, because messages are wrapped. */
async function testModule(
  steps: string,
  tests: string,
  { args = [] as string[], files = {} as Record<string, string> } = {},
) {
  const cwd = mkdtempSync(join(root, "module-"));
  const all = { "main.circuit.hcl": circuit(steps), "main.circuittest.hcl": tests, ...files };
  for (const [name, text] of Object.entries(all)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text);
  }
  const { status, stdout, stderr } = await program.run(["test", "-no-color", ...args], { cwd });
  return { status, output: `${stdout}${stderr}`.replace(/\s+/g, " ") };
}

function expectPass({ status, output }: Awaited<ReturnType<typeof testModule>>): void {
  expect(output).not.toMatch(/Warning|Error/);
  expect(output).toContain("1 passed, 0 failed");
  expect(status).toBe(0);
}

describe("facts", () => {
  test("each system has the facts of its distribution, and Ansible's names for them", async () => {
    const systems = Object.entries({
      "debian-12": "debian 12 apt systemd Debian bookworm",
      "debian-13": "debian 13 apt systemd Debian trixie",
      "ubuntu-22.04": "debian 22 apt systemd Debian jammy",
      "ubuntu-24.04": "debian 24 apt systemd Debian noble",
      "rocky-9": "rhel 9 dnf systemd RedHat Blue Onyx",
      "fedora-41": "rhel 41 dnf systemd RedHat ",
      "alpine-3.20": "alpine 3 apk openrc Alpine NA",
      "opensuse-leap-15.6": "suse 15 zypper systemd Suse 6",
      arch: "arch 0 pacman systemd Archlinux NA",
    });
    const facts =
      "os.family os.major package_manager init_system ansible.os_family ansible.distribution_release";
    const steps =
      file("system", facts.replace(/\S+/g, "${host.facts.$&}")) +
      file("names", "${host.facts.hostname} ${host.facts.ansible.default_ipv4.address}");
    const hosts = systems.map(([system], i) => mock(`h${i}`, `system = "${system}"`));
    const checks = systems.map(([, expected], i) =>
      assertion(`step.system.content == "${expected}"`, `h${i}`),
    );
    const names = assertion('step.names.content == "${host.name} ${host.address}"');
    expectPass(await testModule(steps, hosts.join("") + run("facts", ...checks, names)));
  });

  test("given facts are merged at every depth, and can decide a for_each", async () => {
    const steps =
      file("os", "${host.facts.os.name} ${host.facts.os.codename}") +
      step(
        "disk",
        "directory",
        'path = "/mnt/${each.key}-${each.value.size_mib}"',
        "for_each = host.facts.disks",
      );
    const tests =
      mock("web", 'facts = { os = { codename = "sid" }, disks = { sdb = { size_mib = 100 } } }') +
      run(
        "merged",
        assertion('step.os.content == "debian sid"'),
        assertion('join(" ", values(step.disk)[*].path) == "/mnt/sdb-100 /mnt/vda-20480"'),
      );
    expectPass(await testModule(steps, tests));
  });

  test("reports unknown systems and invalid facts", async () => {
    const tests =
      mock("a", 'system = "debain-12"') +
      mock("b", 'facts = { os = { familly = "x" }, cpus = "many" }') +
      run("never");
    const { status, output } = await testModule(file("motd", "x"), tests);
    expect(output).toContain('no facts for the system "debain-12". Did you mean "debian-12"?');
    expect(output).toContain('facts.os has no attribute "familly". Did you mean "family"?');
    expect(output).toContain("The value of facts.cpus is invalid: a number is required.");
    expect(status).toBe(1);
  });
});

describe("reads", () => {
  const version = step("version", "query", 'run = "nginx -v"');

  test("have the given results, by step name, key and module path", async () => {
    const steps = `${version}
${step("found", "stat", 'path = "/${each.key}"', 'for_each = toset(["a", "b"])')}
${step("site", "custom_facts", 'read = "cat /etc/site.json"')}
module "inner" { source = "./inner" }
${file("report", "${step.version.stdout} ${step.version.exit_code} ${step.site.facts.rack}")}`;
    const reads = `reads = {
      version         = { stdout = "1.2" }
      found           = { mode = "0644" }
      "found[\\"b\\"]"  = { exists = false }
      site            = { facts = { rack = "r7" } }
      "inner/version" = { stdout = "3.4" }
    }`;
    const tests =
      mock("web", reads) +
      run(
        "given",
        assertion('step.report.content == "1.2 0 r7" && step["inner/version"].stdout == "3.4"'),
        assertion('step.found["a"].exists && step.found["a"].mode == "0644"'),
        assertion('!step.found["b"].exists && step.found["b"].mode == null'),
      );
    expectPass(await testModule(steps, tests, { files: { "inner/main.circuit.hcl": circuit(version) } }));
  });

  test("are unknown unless they are given", async () => {
    const { status, output } = await testModule(version, run("open", assertion('step.version.stdout == ""')));
    expect(output).toContain("The condition depends on a value that the plan does not know.");
    expect(status).toBe(1);
  });

  test("reports a misspelt result, and a step that is not a read", async () => {
    const tests = mock("web", 'reads = { version = { stdot = "1" }, motd = {} }') + run("misspelt");
    const { status, output } = await testModule(version + file("motd", "x"), tests);
    expect(output).toContain('reads["version"] has no attribute "stdot". Did you mean "stdout"?');
    expect(output).toContain('reads["motd"] names a file step, which is not a read.');
    expect(status).toBe(1);
  });
});

describe("checks", () => {
  test("a false assert step fails the plan", async () => {
    const steps = step(
      "memory",
      "assert",
      'condition = host.facts.memory_mib >= 2048\nmessage = "Too small."',
    );
    const tests = `${mock("large", "")}${mock("small", "facts = { memory_mib = 512 }")}
${run("enough", 'hosts = ["large"]')}
${run("expected", 'hosts = ["small"]', "expect_failures = [step.memory]")}
${run("unexpected", 'hosts = ["small"]')}`;
    const { status, output } = await testModule(steps, tests);
    expect(output).toMatch(/Error: Assertion failed .* Too small\./);
    expect(output).toContain("2 passed, 1 failed");
    expect(status).toBe(1);
  });

  test("steps that contradict each other are reported", async () => {
    const steps = file("motd", "a") + step("other", "file", 'path = "/etc/motd"\ncontent = "b"');
    const { status, output } = await testModule(steps, run("conflict"));
    expect(output).toContain("Error: Steps contradict each other");
    expect(status).toBe(1);
  });

  test("a step cannot run on a host that the test does not declare", async () => {
    const marker = join(root, "undeclared");
    const local = 'run_on = { address = "localhost", transport = "local" }';
    const { status, output } = await testModule(
      step("q", "query", `run = "touch ${marker}"`, local),
      run("local"),
    );
    expect(output).toContain('"localhost", but the test declares no host with that address');
    expect(existsSync(marker)).toBe(false);
    expect(status).toBe(1);
  });
});

describe("-untrusted", () => {
  const args = ["-untrusted"];

  test("allows mock hosts, and runs nothing even with the local transport", async () => {
    const marker = join(root, "untrusted");
    const local = 'run_on = { address = host.address, transport = "local" }';
    const steps =
      step("q", "query", `run = "touch ${marker}"`, local) +
      step("open", "stat", 'path = "/etc/shadow"') +
      file("motd", "${step.q.stdout} ${host.facts.os.name}");
    const tests =
      mock("web", 'reads = { q = { stdout = "given" } }') +
      run("planned", assertion('step.motd.content == "given debian"'));
    expectPass(await testModule(steps, tests, { args }));
    expect(existsSync(marker)).toBe(false);
  });

  test.each([
    ["container", 'image = "localhost/any"'],
    ["existing", 'address = "localhost"\ntransport = "local"'],
  ])("refuses a host of the type %s", async (type, settings) => {
    const marker = join(root, type);
    const tests = `host "web" {\n${type} {\n${settings}\n}\n}\n${run("refused")}`;
    const { status, output } = await testModule(step("c", "command", `run = "touch ${marker}"`), tests, {
      args,
    });
    expect(output).toContain("Host not allowed with -untrusted");
    expect(existsSync(marker)).toBe(false);
    expect(status).toBe(1);
  });
});
