/** Tests that removing steps restores the host (G4). find(1) and md5sum(1) on the host are the oracle. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, beforeEach, expect, test } from "vitest";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { createCircuitFixture } from "./circuit-fixture.ts";
import { conn3xJson } from "./conn3x.ts";
import { step } from "./diagnostics/diagnostic-cases.ts";

/** A kind and its settings in HCL, separated by semicolons. */
type Step = readonly [kind: string, settings: string];

const root = "/srv/removal";
const at = (kind: string, path: string, settings = ""): Step => [
  kind,
  `path = "${root}/${path}"; ${settings}`,
];
const file = (path: string): Step => at("file", path, 'content = "a"');
const key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB";
const checkout = (path: string): Step => at("git", path, 'url = "/srv/sources/repository"');
const archive = (path: string): Step => at("archive", path, 'host_source = "/srv/sources/a.tar"');

/** One step for each way in which a kind creates a missing parent. */
const creators: Readonly<Record<string, Step>> = {
  file: file("file/a b/f"),
  directory: at("directory", "directory/a/b"),
  link: at("link", "link/a/l", 'target = "x"'),
  ini: at("ini", "ini/a/f", 'key = "k"; value = "v"; create = true'),
  tree: at("tree", "tree/a/t", `source = "${import.meta.dirname}/removal"`),
  archive: archive("archive/a/b"),
  git: checkout("git/a/b"),
  fragments: at("fragments", "fragments/a/f", 'directory = "/srv/sources/parts"'),
  mount: at("mount", "mount/a/b", 'source = "tmpfs"; type = "tmpfs"'),
  linked: file("alias/a/f"),
  drop_in: ["systemd_unit", 'name = "cron.service"; drop_in = "x"; content = "[Service]\\nNice=1\\n"'],
  key: ["authorized_key", `user = "bare"; key = "${key}"`],
  host: ["known_host", `user = "bare"; name = "a.test"; key = "${key}"`],
};

const job = (name: string): Step => [
  "cron",
  `name = "${name}"; crontab = "bare"; schedule = "@daily"; command = "true"`,
];
const option = (host: string): Step => [
  "ssh_config_option",
  `user = "bare"; host = "${host}"; name = "Port"; value = "1"`,
];
const parameter = (name: string): Step => [
  "sysctl",
  `name = "net.ipv4.${name}"; value = "1"; file = "9-a.conf"; live = false`,
];
const program = (path: string): Step => [
  "alternatives",
  `name = "a"; link = "${root}/link"; path = "${path}"`,
];

/** Two steps for each file that a kind creates implicitly. The step that creates the file is removed first. */
const firstUsers = { job_a: job("a"), option_a: option("a"), parameter_a: parameter("ip_forward") };
const laterUsers = { job_b: job("b"), option_b: option("b"), parameter_b: parameter("tcp_window_scaling") };

describeLab("exact removal", () => {
  const lab = labHosts(1);
  const must = (command: string) => lab.hosts[0]!.must(command);
  const watched = `${root} /home/bare /etc/systemd/system /var/spool/cron /etc/sysctl.d /etc/alternatives /usr/lib/locale`;
  const snapshot = () => must(`find ${watched} -printf '%p %y %m %u\\n' -type f -exec md5sum {} + | sort`);
  beforeAll(() =>
    must(`set -e; useradd -m bare; mkdir -p /srv/sources/parts; cd /srv/sources; echo a >parts/a; tar cf a.tar parts
command -v git || apt-get install -qy git
git init -q repository; cd repository; echo a >a; git add a; git -c user.name=a -c user.email=a@a commit -qm a`),
  );
  beforeEach(async () => {
    await must(`rm -rf ${root}; mkdir -p ${root}/real; ln -s real ${root}/alias`);
  });

  /** Creates a configuration, and returns a function that runs a command with the given steps. */
  function createRunner() {
    const fixture = createCircuitFixture(lab, "STEPS");
    const path = join(fixture.directory, "main.circuit.hcl");
    const template = readFileSync(path, "utf8");
    return async (steps: Readonly<Record<string, Step>>, commandLine = "apply -auto-approve") => {
      const blocks = Object.entries(steps).map(([name, [kind, settings]]) => step(name, kind, settings));
      writeFileSync(path, template.replace("STEPS", blocks.join("\n")));
      const [name, ...options] = commandLine.split(" ");
      const { status, diagnostics } = await conn3xJson(fixture.directory, name!, ...options);
      expect(status, JSON.stringify(diagnostics, ["code", "detail"], 2)).toBe(0);
      return diagnostics.map(({ code }) => code);
    };
  }

  /** Applies each configuration in turn, and asserts that a destroy then restores the host without a warning. */
  async function expectRestored(...configurations: Readonly<Record<string, Step>>[]): Promise<void> {
    const [before, run] = [await snapshot(), createRunner()];
    for (const steps of configurations) expect(await run(steps)).not.toContain("incomplete-removal");
    expect(await run(configurations.at(-1)!, "destroy -auto-approve")).toEqual([]);
    expect(await snapshot()).toBe(before);
  }

  test("removes the parent directories that any kind created", () => expectRestored(creators));

  test("removes a shared parent with the last step, also after a rename", () =>
    expectRestored({ a: file("x/y/a"), b: file("x/y/b") }, { b: file("x/y/b") }, { renamed: file("x/y/b") }));

  test("removes a created file with its last entry", () =>
    expectRestored(firstUsers, { ...firstUsers, ...laterUsers }, laterUsers));

  test("keeps an existing private key that a certificate uses after a generated one", async () => {
    const certificate = (key: string) => ({
      c: at(
        "certificate",
        "a.crt",
        `common_name = "a.test"; key_path = "${root}/${key}"; on_remove = "delete"`,
      ),
    });
    const run = createRunner();
    await run(certificate("generated"));
    await must(`cp -p ${root}/generated ${root}/mine`);
    await run(certificate("mine"));
    await run(certificate("mine"), "destroy -auto-approve");
    await must(`test -f ${root}/mine`);
  });

  test.for<readonly [string, ...Readonly<Record<string, Step>>[]]>([
    ["a directory step comes after a file in it", { f: file("x/f"), d: at("directory", "x") }],
    [
      "a directory step is removed before a file in it",
      { d: at("directory", "x"), f: file("x/f") },
      { f: file("x/f") },
    ],
    ["an alternative selects another program", { a: program("/bin/true") }, { a: program("/bin/false") }],
    ["a locale is the only generated one", { l: ["locale", 'name = "en_US.ISO-8859-1"'] }],
    ["a file moves to another directory", { f: file("x/f") }, { f: file("y/f") }],
    ["a checkout is in a declared directory", { d: at("directory", "x"), g: checkout("x") }],
    ["a checkout fills an existing directory", { g: checkout("real") }, { renamed: checkout("real") }],
    ["permissions apply to a created parent", { f: file("x/f"), p: at("permissions", "x", 'mode = "0700"') }],
  ])("restores the host if %s", ([, ...configurations]) => expectRestored(...configurations));

  test("keeps a directory that another step declares, also in a targeted run", async () => {
    const [d, run] = [at("directory", "x"), createRunner()];
    await run({ f: file("x/f"), g: file("x/g"), d });
    await run({ g: file("x/g"), d }, "destroy -auto-approve -step=f -step=g");
    expect(await must(`find ${root}/x`)).toContain(`${root}/x\n`);
    await run({ d });
    expect(await must(`find ${root}/x`)).toBe(`${root}/x\n`);
  });

  test("keeps a parent that has other content, belongs to a package or was swapped for a link", async () => {
    const steps = { a: file("full/f"), b: file("packaged/f"), c: file("swapped/a/f") };
    const run = createRunner();
    await run(steps);
    await must(`cd ${root}; touch full/mine; echo ${root}/packaged >/var/lib/dpkg/info/removal.list
mv swapped real/moved; ln -s real/moved swapped`);
    await run(steps, "destroy -auto-approve");
    await must(
      `rm /var/lib/dpkg/info/removal.list; cd ${root}; test -f full/mine -a -d packaged -a -d real/moved/a`,
    );
  });

  test("removes the parent of a file that was deleted manually and created again", async () => {
    const [before, run, steps] = [await snapshot(), createRunner(), { f: file("x/f") }];
    await run(steps);
    await must(`rm ${root}/x/f`);
    await run(steps, "plan -out=saved");
    await run(steps, "apply saved");
    await run(steps, "destroy -auto-approve");
    expect(await snapshot()).toBe(before);
  });
});
