/**
 * End-to-end tests for trees, templates and assembled files, including their interaction with purge and with malicious
 * users.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";
import { createKindFixture } from "../kind-fixture.ts";

describeLab("trees, templates and assembled files", () => {
  const { host, ssh, made, apply, again, driver, problem, planProblems, cat } = createKindFixture();
  const directory = mkdtempSync(join(tmpdir(), "conn3x-trees-"));
  afterAll(() => rmSync(directory, { recursive: true }));
  const locally = (script: string) => execFileSync("sh", ["-ec", script], { cwd: directory });
  const listing = async (path: string) =>
    (await host().must(`cd ${path} && find . -mindepth 1 -printf '%P %y %m %u\\n' | LC_ALL=C sort`))
      .trim()
      .split("\n");

  test("a tree mirrors its source, uploads only changed files and keeps unmanaged files", async () => {
    locally(`mkdir -p a/bin a/old a/.git a/turns; cd a; touch .git/HEAD old/x turns/x 'b\\ $(c) é'
seq 50000 >large; echo 1 >bin/run; chmod 700 . bin/run; ln -s bin/run link`);
    await host().must("mkdir -m 751 /srv/a; touch /srv/a/theirs");
    const settings = { path: "/srv/a", source: `${directory}/a`, exclude: [".git", "*.log"], owner: "plain" };
    const first = await made("tree", settings);
    const inode = await host().must("stat -c %i /srv/a/large");
    locally("touch a/large");
    expect(await again("tree", settings, first)).toBe("none");

    locally("cd a; rm -r old turns; echo 2 >turns; echo 2 >bin/run; ln -sf large link");
    const second = await made(
      "tree",
      { ...settings, source: `${directory}/a/` },
      await driver("tree").read(first),
    );
    expect(await listing("/srv/a")).toEqual([
      "b\\ $(c) é f 644 plain",
      "bin d 755 plain",
      "bin/run f 755 plain",
      "large f 644 plain",
      "link l 777 root",
      "theirs f 644 root",
      "turns f 644 plain",
    ]);
    expect(
      await host().must("cd /srv/a; stat -c %i large; stat -c '%a %U' .; cat bin/run; readlink link"),
    ).toBe(`${inode}751 root\n2\nlarge\n`);

    await host().must(`cd /srv/a; mkdir -p x/y logs; touch "x/y/$(printf '\\377\\n%%s')" logs/a.log logs/b`);
    const third = await made("tree", { ...settings, purge: true }, second);
    expect((await driver("tree").apply(third, undefined)).diagnostics).toEqual([]);
    expect(await listing("/srv/a")).toEqual(["logs d 755 root", "logs/a.log f 644 root"]);
  });

  test("never writes, reads or deletes through links that a user puts into a tree", async () => {
    locally("mkdir -p b/sub; echo ours | tee b/file b/fifo >b/sub/key");
    const settings = { path: "/home/plain/b", source: `${directory}/b`, owner: "plain" };
    const first = await made("tree", settings);
    await host().must(`mkdir -m 700 /srv/prize; echo secret >/srv/prize/key; cd /home/plain/b
runuser -u plain -- sh -c 'rm -r sub fifo; ln -s /srv/prize sub; ln -sf /srv/prize/key file; mkfifo fifo'`);
    const drifted = await driver("tree").read(first);
    await host().must("rm /home/plain/b/fifo");
    expect((await planProblems("tree", settings))[0]?.detail).toContain(
      "/home/plain/b/sub is a link, but the source has a directory at that path",
    );
    locally("rm -r b/sub");
    await apply("tree", settings, first);
    await driver("tree").apply(drifted, undefined);
    expect(await listing("/srv/prize")).toEqual(["key f 644 root"]);
    expect(await cat("/srv/prize/key")).toBe("secret\n");
  });

  test("joins fragments from the host, skips backup files and refuses a user's links", async () => {
    await host().must(
      "install -d -o plain /srv/f; cd /srv/f; printf 2 >b; echo no | tee c b~ b.dpkg-old >.b.swp",
    );
    const settings = { path: "/srv/f/all", directory: "/srv/f", parts: { a: "1", c: "3" }, header: "0" };
    const first = await made("fragments", settings);
    expect(await again("fragments", settings, first)).toBe("none");
    await host().must("runuser -u plain -- ln -s /etc/shadow /srv/f/d");
    expect((await planProblems("fragments", settings))[0]?.detail).toContain(
      'the part "/srv/f/d" resolves through the symbolic link',
    );
    expect((await planProblems("fragments", { ...settings, directory: "/srv/none" }))[0]?.detail).toContain(
      "/srv/none does not exist",
    );
    expect(await cat("/srv/f/all")).toBe("0\n1\n2\n3\n");
  });

  test("keeps the file if an edit fails validation, and applies create_mode to a new file", async () => {
    const settings = {
      path: "/srv/new/my.cnf",
      key: "a",
      value: "1",
      create: true,
      create_mode: "0600",
      create_owner: "plain",
    };
    const first = await made("ini", settings);
    expect(problem(await apply("ini", { ...settings, value: "2", validate: "grep 1 %s" }, first))).toContain(
      "did not pass",
    );
    expect([await cat(settings.path), await listing("/srv/new")]).toEqual([
      "a = 1\n",
      ["my.cnf f 600 plain"],
    ]);
  });

  test.each([
    [
      "replace",
      { path: "/srv/w/page", regexp: "^.$", replacement: "1" },
      { replacement: "2" },
      "grep 2 page",
    ],
    ["fragments", { path: "/srv/w/page", directory: "/srv/w", header: "1" }, { header: "2" }, "grep 2 page"],
    [
      "tree",
      { path: "/srv/w", source: `${directory}/w` },
      { owner: "plain" },
      "stat -c %U page | grep plain",
    ],
  ])("%s applies configuration changes but keeps drift in warn mode", async (kind, own, edit, proof) => {
    locally("mkdir -p w; echo 1 >w/page");
    await host().must("mkdir -p /srv/w; echo 0 >/srv/w/page");
    const settings = { ...own, drift: { mode: "warn" } };
    const edited = await made(kind, { ...settings, ...edit }, await made(kind, settings));
    await host().must(`cd /srv/w; ${proof} && echo 9 >page`);
    await made(kind, { ...settings, ...edit, follow: true }, await driver(kind).read(edited));
    expect(await cat("/srv/w/page")).toBe("9\n");
  });

  test("the plan warns which user a numeric owner refers to on the host", async () => {
    const problems = await planProblems("file", {
      path: "/srv/n",
      content: "",
      owner: "1001",
      group: "4321",
    });
    expect(problems).toMatchObject([
      { severity: "warning", detail: expect.stringContaining('set owner = "plain"') },
    ]);
  });

  test("the plan rejects an open files limit above the kernel's maximum", async () => {
    const problems = await planProblems("limits", { name: "a", domain: "*", hard: { nofile: "9999999999" } });
    expect(problems).toMatchObject([{ severity: "error", summary: "Open files limit is too high" }]);
  });

  const circuit = (steps: Readonly<Record<string, string>>) => {
    const { address, ...login } = ssh();
    const blocks = Object.entries(steps).map(([name, body]) => `step "${name}" {\n${body}\n}\n`);
    const text = `circuit "c" {\nhosts = { web1 = "${address}" }\nssh = ${JSON.stringify(login)}\n${blocks.join("")}}\n`;
    writeFileSync(join(directory, "main.circuit.hcl"), text);
  };
  const run = async (status: number, ...args: string[]) => {
    const outcome = await conn3x(directory, ...args);
    expect(outcome.status, outcome.output).toBe(status);
    return outcome.output;
  };
  const purged = "/etc/security/limits.d";
  const limits = `limits {\nname = host.name\ndomain = "plain"\nsoft = { core = 0 }\n}`;

  test("purge keeps the files that these kinds manage, and each engine reports their drift", async () => {
    locally("mkdir -p c/sub; echo 1 >c/sub/page");
    writeFileSync(join(directory, "motd.tftpl"), `\${name}\n%{ for n in [1, 2] }\${n}%{ endfor }`);
    circuit({
      purge: `directory {\npath = "${purged}"\npurge = true\n}`,
      limits,
      tree: `tree {\npath = "${purged}/tree"\nsource = "c"\npurge = true\n}`,
      template: `template {\npath = "${purged}/tree/motd"\nsource = "motd.tftpl"\nvars = { name = host.facts.hostname }\n}`,
      json: `json_value {\npath = "${purged}/a.json"\nkey = ["a"]\nvalue = { b = toset([1]), c = null }\ncreate = true\n}`,
    });
    expect(await run(0, "apply", "-auto-approve")).toContain("+ sub/page");
    expect(await cat(`${purged}/tree/motd`)).toBe(`${await host().must("hostname")}12`);
    for (const flags of [
      [],
      ...findEngines()
        .slice(0, 1)
        .map((engine) => [`-engine=${engine.program}`]),
    ]) {
      await host().must(
        `cd ${purged}; echo '{"a":"text"}' >a.json; echo '# by hand' >>web1.conf; echo 2 | tee tree/stray >tree/sub/page`,
      );
      const output = await run(0, "apply", "-auto-approve", ...flags);
      for (const shown of ["# by hand", "~ sub/page (has different content)", "stray"])
        expect(output).toContain(shown);
      expect(JSON.parse(await cat(`${purged}/a.json`))).toEqual({ a: { b: [1], c: null } });
    }
    await run(0, "plan", "-detailed-exitcode");
    const { resources } = JSON.parse(readFileSync(join(directory, "terraform.tfstate"), "utf8"));
    expect(resources).toContainEqual(
      expect.objectContaining({ type: "conn3x_file", name: expect.stringMatching(/__template$/) }),
    );
  }, 300_000);

  test("a plan after an import hides a replaced secret and warns about a step that will fail", async () => {
    locally("mkdir -p c");
    await host().must(`mkdir /srv/i; cd /srv/i; echo pw=former >pw; echo { >broken; echo '{"a":"80"}' >port`);
    circuit({
      tree: 'tree {\npath = "/srv/i"\nsource = "c"\n}',
      secret: 'replace {\npath = "/srv/i/pw"\nregexp = "=.*"\nreplacement = sensitive("=new")\n}',
      broken: 'json_value {\npath = "/srv/i/broken"\nkey = ["a"]\nvalue = 1\n}',
      port: 'json_value {\npath = "/srv/i/port"\nkey = ["a"]\nvalue = 80\n}',
    });
    await run(0, "import", "-state=imported.tfstate", 'conn3x_tree.c__tree["web1"]', "c/web1:/srv/i");
    const output = await run(0, "plan", "-state=imported.tfstate");
    expect(output).toContain("/srv/i/broken is not valid JSON");
    expect(output).toContain('"80" -> 80');
    expect(output).not.toContain("former");
  });

  test("rejects conflicting steps, even if a path is derived from a name", async () => {
    locally("mkdir -p c");
    const value = (key: string, number: number) =>
      `json_value {\npath = "/a"\nkey = ["a", "${key}"]\nvalue = ${number}\n}`;
    circuit({
      limits,
      file: `file {\npath = "${purged}/web1.conf"\ncontent = ""\n}`,
      hosts: 'file {\npath = "/etc/hosts"\ncontent = ""\n}',
      entry: 'hosts_entry {\nname = "db"\naddresses = ["192.0.2.1"]\n}',
      tree: 'tree {\npath = "/srv/c"\nsource = "c"\n}',
      purge: 'directory {\npath = "/srv/c"\npurge = true\n}',
      one: value("b", 1),
      beside: value("c", 2),
      against: value("b", 3),
    });
    const output = await run(1, "plan");
    expect(output.match(/Steps contradict each other/g)).toHaveLength(4);
    expect(output).not.toContain("beside");
  });
});
