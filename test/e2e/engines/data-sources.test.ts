/**
 * Data sources on a real host, in every engine.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findEngines, withTitles } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x as runCli } from "../conn3x.ts";

const lab = labHosts(1);

const ssh = (): string => `ssh = {\n address = "${lab.hosts[0]!.address}"\n}`;

function open(text: string) {
  const cwd = mkdtempSync(join(tmpdir(), "conn3x-data-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const login = `user = "deploy"\nbecome = true\nagent = false\nprivate_key_file = "${lab.lab.keyFile}"\nhost_key = "${lab.hosts[0]!.hostKey}"`;
  writeFileSync(join(cwd, "main.circuit.hcl"), `provider "conn3x" {\nssh {\n${login}\n}\n}\n${text}\n`);
  mkdirSync(join(cwd, "facts"));
  writeFileSync(
    join(cwd, "facts/main.tf"),
    `data "conn3x_facts" "a" {\n${ssh()}\n}\noutput "os" { value = data.conn3x_facts.a.os.family }\n`,
  );
  return { cwd, conn3x: (...args: string[]) => runCli(cwd, ...args) };
}

const story = (): string => `
data "conn3x_file" "found" {
  for_each = toset(["text", "binary", "missing"])
  path     = "/srv/data/\${each.key}"
  sensitive = false
  ${ssh()}
}
data "conn3x_command" "later" {
  run        = "tr a-z A-Z </srv/data/copy"
  depends_on = [conn3x_file.web__copy]
  ${ssh()}
}
module "facts" { source = "./facts" }
circuit "web" {
  hosts = { web1 = "${lab.hosts[0]!.address}" }
  step "copy" {
    file {
      path    = "/srv/data/copy"
      content = data.conn3x_file.found["text"].content
    }
  }
  step "upper" {
    file {
      path    = "/srv/data/upper"
      content = "\${data.conn3x_command.later.stdout} \${module.facts.os}"
    }
  }
}
output "found" {
  value = { for name, f in data.conn3x_file.found : name => [f.exists, f.content, f.content_base64, f.mode, f.owner] }
}`;

const engines = [
  ["the embedded engine", "embedded"],
  ...withTitles(findEngines()).map(([title, engine]) => [title, engine.program]),
];

describeLab("data sources", () => {
  test.each(engines)(
    "%s reads during the plan, or during the apply if a dependency is pending",
    async (_, engine) => {
      const host = lab.hosts[0]!;
      await host.must(
        "rm -rf /srv/data; mkdir /srv/data; cd /srv/data; umask 027; printf one >text; printf '\\377' >binary; chown plain text",
      );
      const { cwd, conn3x } = open(story());
      const planned = await conn3x("plan", `-engine=${engine}`, "-out=saved");
      expect(planned.status, planned.output).toBe(0);
      expect(planned.output.match(/^ <= .*/gm)).toEqual([
        " <= data.conn3x_command.later  will be read during apply",
      ]);
      // A saved plan uses the values that were read during planning.
      await host.must("printf two >/srv/data/text");
      const applied = await conn3x("apply", `-engine=${engine}`, "saved");
      expect(applied.status, applied.output).toBe(0);
      expect(await host.must("cat /srv/data/upper")).toBe("ONE debian");
      expect(JSON.parse(readFileSync(join(cwd, "terraform.tfstate"), "utf8")).outputs.found.value).toEqual({
        text: [true, "one", "b25l", "0640", "plain"],
        binary: [true, null, "/w==", "0640", "root"],
        missing: [false, null, null, null, null],
      });
      // The embedded engine can continue from any engine's state.
      expect(await conn3x("apply", "-auto-approve")).toMatchObject({ status: 0 });
      expect(await host.must("cat /srv/data/upper")).toBe("TWO debian");
      expect(await conn3x("plan", "-detailed-exitcode")).toMatchObject({ status: 0 });
      if (engine !== "embedded") return;
      for (const command of [
        "validate",
        "drift",
        "graph",
        "plan -refresh-only",
        "plan -json -step=upper",
        "destroy -auto-approve",
      ])
        expect(await conn3x(...command.split(" ")), command).toMatchObject({ status: 0 });
    },
  );

  test("a failed read during the apply blocks the steps that depend on it", async () => {
    await lab.hosts[0]!.must("rm -rf /srv/data; mkdir /srv/data; printf one >/srv/data/text");
    const { status, output } = await open(story().replace("tr a-z", "exit 7; tr a-z")).conn3x(
      "apply",
      "-auto-approve",
    );
    expect(status).toBe(1);
    expect(output).toContain("data.conn3x_command.later");
    expect(await lab.hosts[0]!.must("ls /srv/data")).toBe("copy\ntext\n");
  });

  test.each([
    ["file", 'path = "relative"', "absolute"],
    ["file", 'path = "/etc"', "is not a regular file"],
    ["file", 'path = "/home/plain/bait"\nfollow = true', "Unsafe path"],
    [
      "file",
      'path = "/no"\nlifecycle {\npostcondition {\ncondition = self.exists\nerror_message = upper("missing")\n}\n}',
      "MISSING",
    ],
    ["command", 'run = "echo ${sensitive(lower("HUNTER2"))} >&2; exit 3"', "status 3"],
  ])("a plan fails for the %s with %j", async (type, settings, message) => {
    await lab.hosts[0]!.must("su plain -c 'ln -sf /etc/shadow ~/bait'");
    const { status, output } = await open(`data "conn3x_${type}" "a" {\n${settings}\n${ssh()}\n}`).conn3x(
      "plan",
    );
    expect([status, output]).toEqual([1, expect.stringContaining(message)]);
    expect(output).not.toContain("hunter2");
  });
});
