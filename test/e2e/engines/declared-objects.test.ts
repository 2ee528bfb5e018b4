/** Tests that external engines keep the objects that are still declared, and delete each object with its last step. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { killRun } from "../faults/lost-state-suite.ts";
import { createProject, labHostsPerTest, listRunners, type Runner, renderCircuit } from "./changing-hosts.ts";

const key = (letter: string): string => `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIA${letter.repeat(42)}`;
const step = (name: string, body: string): string => `step "${name}" {\n${body}\n}\n`;
const command = (run: string): string => step("run", `command { run = "${run}" }`);

/** The settings of each object, and a script that succeeds if the object exists. */
const objects = {
  key: [
    `authorized_key {\nuser = "plain"\nkey = "${key("a")}"\n}`,
    "grep -q aaaaaaaa ~plain/.ssh/authorized_keys",
  ],
  port: ['firewall_rule { port = "8443" }', "nft list ruleset | grep -q 8443"],
  line: ['line {\npath = "/etc/motd"\nline = "shared"\n}', "grep -q shared /etc/motd"],
  file: ['file {\npath = "/srv/new/file"\ncontent = "one"\n}', "test -e /srv/new/file"],
  cron: [
    'cron {\nname = "job"\nschedule = "1 2 * * *"\ncommand = "echo tidy"\n}',
    "grep -rq 'echo tidy' /etc/cron.d /var/spool/cron",
  ],
  sudo: [
    'sudoers {\nname = "rule"\nusers = ["plain"]\ncommands = ["/usr/bin/id"]\n}',
    "test -e /etc/sudoers.d/rule",
  ],
  user: ['user { name = "kim" }', "getent shadow kim | cut -d: -f8 | grep -qx ''"],
} as const;
type Name = keyof typeof objects;
const names = Object.keys(objects) as readonly Name[];
const all = names.join(" ");
const declare = (prefix: string, selected: readonly Name[] = names): string =>
  selected.map((name) => step(`${prefix}_${name}`, objects[name][0])).join("");

describeLab("declared objects", { timeout: 600_000 }, () => {
  const lab = labHostsPerTest(1);
  const sh = (script: string) => lab.hosts[0]!.must(script);
  beforeEach(() => sh("apt-get install -qy nftables"), 120_000);
  const listExisting = async (): Promise<string> =>
    (await sh(names.map((name) => `! { ${objects[name][1]}; } 2>/dev/null || echo ${name}`).join("\n")))
      .trim()
      .replaceAll("\n", " ");

  function setUp(runner: Runner) {
    const project = createProject(runner);
    const login = renderCircuit(lab.lab, { web: lab.hosts[0]! });
    /** A plain engine applies a saved plan. The steps of `other` are in a second circuit. */
    async function apply(steps: string, other = "") {
      const second = other && `}\ncircuit "other" {\nconcurrent = true\n${login}${other}`;
      await project.configure(login, { steps: step("base", 'directory { path = "/srv" }') + steps + second });
      if (!runner.isPlain) return project.run(["apply", "-auto-approve"]);
      const planned = await project.run(["plan", "-out=saved"]);
      return planned.status === 0 ? project.run(["apply", "saved"]) : planned;
    }
    async function succeed(steps: string, other = ""): Promise<void> {
      const { status, output } = await apply(steps, other);
      expect(status, output).toBe(0);
    }
    return { project, apply, succeed };
  }

  describe.each(listRunners("embedded", "plain", "cli"))("$title", (runner) => {
    test.for([[["key", "port", "line", "file"]], [["cron", "sudo", "user"]]] as const)(
      "keeps %j until the last of several equal steps is removed",
      async ([some]) => {
        const { succeed } = setUp(runner);
        const [first, second, third] = ["first", "second", "third"].map((prefix) => declare(prefix, some));
        await succeed(first! + second!, third);
        await sh("! id kim || usermod -p x kim");
        await succeed(first!, third);
        expect(await listExisting(), "without the second steps").toBe(some.join(" "));
        await succeed("", third);
        expect(await listExisting(), "without the first steps").toBe(some.join(" "));
        await succeed("");
        expect(await listExisting()).toBe("");
        await sh("test ! -e /srv/new");
      },
    );

    test("keeps the objects of renamed steps if a step fails before the new ones", async () => {
      const { apply, succeed } = setUp(runner);
      const some = ["key", "port", "file", "cron"] as const;
      await succeed(declare("old", some));
      const renamed = command("test -e /srv/ready") + declare("new", some);
      expect(await apply(renamed)).toMatchObject({ status: 1, output: expect.stringContaining("status 1") });
      expect(await listExisting()).toBe(some.join(" "));
      await sh("touch /srv/ready");
      await succeed(renamed);
      await succeed("");
      expect(await listExisting()).toBe("");
    });
  });

  describe.each(listRunners("plain"))("$title", (runner) => {
    test("refuses an edit that would delete the object of an equal step, and accepts its advice", async () => {
      const { apply, succeed } = setUp(runner);
      const edits: readonly (readonly [Name, string, string])[] = [
        ["key", key("a"), key("b")],
        ["port", "8443", "9443"],
        ["line", "shared", "edited"],
        ["file", "/file", "/other"],
      ];
      const some = edits.map(([name]) => name);
      const [first, second] = [declare("first", some), declare("second", some)];
      await succeed(first + second);
      for (const [name, from, to] of edits) {
        const { status, output } = await apply(first.replace(from, to) + second);
        expect([status, output], name).toEqual([1, expect.stringContaining("that is still declared")]);
      }
      const { status } = await apply(first + second.replace("8443", "9443"));
      expect([status, await listExisting()]).toEqual([1, some.join(" ")]);
      const edited = edits.reduce((text, [, from, to]) => text.replace(from, to), declare("third", some));
      await succeed(edited + second);
      expect(await listExisting()).toBe(some.join(" "));
      await sh("nft list ruleset | grep -q 9443 && test -e /srv/new/other");
    });

    test("accepts an edit of equal steps that deletes nothing that stays declared", async () => {
      const { succeed } = setUp(runner);
      const packages = (name: string, list: string) => step(name, `package { names = ["${list}"] }`);
      const ports = declare("first", ["port"]) + declare("second", ["port"]);
      await succeed(packages("a", "tree") + packages("b", "tree") + ports);
      await succeed(packages("a", "jq") + packages("b", "tree") + ports.replaceAll("8443", "9443"));
      await sh("command -v tree && command -v jq && nft list ruleset | grep -q 9443");
      expect(await listExisting()).toBe("");
    });
  });

  describe.each(listRunners("plain", "cli"))("$title", (runner) => {
    test("deletes the objects that a killed run created, and keeps those that it adopted", async () => {
      const { project, apply, succeed } = setUp(runner);
      const statePath = join(project.directory, "terraform.tfstate");
      await succeed("");
      const state = readFileSync(statePath);
      await sh("touch /srv/hold; echo old >/srv/adopted");
      const steps = `${declare("new")}${step("adopted", 'file {\npath = "/srv/adopted"\ncontent = "x"\n}')}
${command("while [ -e /srv/hold ]; do touch /srv/held; sleep 0.1; done")}`;
      const applying = apply(steps);
      const held = sh("timeout 120 sh -c 'until [ -e /srv/held ]; do sleep 0.1; done'");
      expect(await Promise.race([held, applying])).toBe("");
      killRun(project);
      await applying;
      // A remote backend has not received the state at this point.
      writeFileSync(statePath, state);
      rmSync(join(project.directory, ".terraform.tfstate.lock.info"), { force: true });
      await sh("rm /srv/hold; usermod -p x kim");
      await succeed(steps.replace('"one"', '"two"'));
      expect(await listExisting()).toBe(all);
      expect(await sh("ls /var/lib/conn3x-changes")).not.toContain("created");
      await succeed("");
      expect(await listExisting()).toBe("");
      await sh("test -e /srv/adopted && test ! -e /srv/new");
    });

    test("treats an object as adopted if the run that created it has saved its state", async () => {
      await setUp(runner).succeed(declare("own", ["file"]));
      const { succeed } = setUp(runner);
      await succeed(declare("other", ["file"]));
      await succeed("");
      expect(await listExisting()).toBe("file");
    });
  });
});
