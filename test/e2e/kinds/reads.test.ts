/** Tests `stat`, `find`, `getent`, `read_file` and `query` on real hosts. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";

const guide = readFileSync(join(import.meta.dirname, "../../../docs/guides/commands.md"), "utf8");
const guideSteps = /^ {2}step .*?(?=^}\n```)/ms.exec(guide.split("\n## Read from a host\n")[1]!)![0];

const step = (name: string, kind: string, settings: string, args = "") =>
  `step "${name}" {\n${args}\n${kind} {\n${settings.replaceAll("; ", "\n")}\n}\n}\n`;
const report = (value: string) =>
  step("report", "file", `path = "/run/report"; content = jsonencode(${value})`);

describeLab("reads", () => {
  const lab = labHosts(2);

  test("applies the guide's example to a bare host at once", async () => {
    const host = lab.hosts[0]!;
    await host.must("! command -v jq");
    const { run } = createCircuitFixture(lab, guideSteps);
    await run("apply -auto-approve");
    await host.must("jq --version | cmp - /etc/jq-version && rm /etc/app.key");
    expect(await run("apply -auto-approve")).toContain("1 of 2 hosts changed. 1 command ran.");
    await host.must("test -s /etc/app.key");
    await run("plan -detailed-exitcode");
  }, 180_000);

  test("returns what the host's own tools report", { timeout: 120_000 }, async () => {
    for (const host of lab.hosts)
      await host.must(`mkdir -p /srv/r/.d/e; cd /srv/r; printf abc >'a b.conf'; chmod 4750 'a b.conf'; chown 1234:0 'a b.conf'
        touch .h.conf .d/i.conf .d/e/j.conf x.conf; ln -s 'a b.conf' l; ln -s nowhere dangling; mkfifo pipe; printf '\\377' >binary`);
    const steps = [
      step(
        "paths",
        "stat",
        'path = "/srv/r/${each.key}"; checksum = true',
        'for_each = toset(["a b.conf", "l", "dangling", "pipe", "no/ne"])',
      ),
      step("followed", "stat", 'path = "/srv/r/dangling"; follow = true'),
      step(
        "found",
        "find",
        'paths = ["/srv/r/", "/none"]; patterns = ["*.conf"]; excludes = ["x*"]; recurse = true; depth = 2',
      ),
      step("root", "getent", 'database = "passwd"; key = "0"', "run_once = true"),
      step("nobody", "getent", 'database = "group"; key = "no-such-group"'),
      step("binary", "read_file", 'path = "/srv/r/binary"'),
      step("user", "query", 'script = "id -un;echo e >&2;exit 4"; user = "nobody"; success_codes = [4]'),
      step("skipped", "query", 'run = "false"', "when = step.followed.exists"),
      report(`[
        { for name, one in step.paths : name => [one.type, one.link_target] },
        [for name in ["mode", "owner", "group", "size", "sha256"] : step.paths["a b.conf"][name]],
        step.found.files, step.root.entries.root[1], step.nobody.entries, step.binary.content, step.binary.content_base64,
        step.user.stdout, step.user.stderr, step.skipped.exit_code,
      ]`),
    ];
    const { run } = createCircuitFixture(lab, steps.join(""));
    await run("apply -auto-approve");
    const host = lab.hosts[1]!;
    const hash = (await host.must("printf abc | sha256sum")).slice(0, 64);
    expect(JSON.parse(await host.must("cat /run/report"))).toEqual([
      {
        "a b.conf": ["file", null],
        l: ["link", "a b.conf"],
        dangling: ["link", "nowhere"],
        pipe: ["fifo", null],
        "no/ne": [null, null],
      },
      ["0750", "1234", "root", 3, hash],
      ["/srv/r/.d/i.conf", "/srv/r/a b.conf"],
      "0",
      {},
      null,
      "/w==",
      "nobody\n",
      "e",
      null,
    ]);
    await run("plan -detailed-exitcode");
  });

  test("reads another host with run_on, and reads in a procedure", { timeout: 120_000 }, async () => {
    const [first, second] = [lab.hosts[0]!, lab.hosts[1]!];
    await first.must("echo first >/run/name");
    const steps =
      step("name", "read_file", 'path = "/run/name"', `run_on = "${first.name}"`) +
      report("step.name.content");
    const { run, directory } = createCircuitFixture(lab, steps);
    await run(`apply -auto-approve -limit ${second.name}`);
    expect(await second.must("cat /run/report")).toBe('"first\\n"');

    const work =
      step("write", "command", 'run = "echo new >/run/value"') +
      step("value", "query", 'run = "cat /run/value"');
    writeFileSync(
      join(directory, "work.circuit.hcl"),
      `procedure "work" {\nhosts = circuit.test.hosts\n${work}${report("step.value.stdout")}}`,
    );
    await second.must("echo old >/run/value");
    await run("procedure work -auto-approve");
    expect(await second.must("cat /run/report")).toBe('"new\\n"');
  });
});
