/** Tests that the plan of a removal states whether modified content is kept or lost. The host's files are the oracle. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { conn3xJson } from "../conn3x.ts";
import { step } from "../diagnostics/diagnostic-cases.ts";

const root = "/srv/modified";
const [keeps, loses] = [/^keeps /, /^deletes .*\(data loss\)$/];
const archive = 'host_source = "/srv/sources/a.tar"';
const git = 'url = "/srv/sources/repository"';
const deletes = '; on_remove = "delete"';

/** Each case has a name, a kind, its settings, the file to modify below the step's path, and the expected line. */
const cases: readonly (readonly [string, string, string, string, RegExp])[] = [
  ["file", "file", 'content = "a"', "", loses],
  ["secret", "file", 'secret_content = "a"', "", loses],
  ["download", "download", 'url = "http://127.0.0.1:8080/a"', "", loses],
  ["fragments", "fragments", 'parts = { a = "a" }', "", loses],
  ["tree", "tree", 'source = "source"', "/a", keeps],
  ["deleted_tree", "tree", `source = "source"${deletes}`, "/a", loses],
  ["archive", "archive", archive, "/a", keeps],
  ["deleted_archive", "archive", archive + deletes, "/a", loses],
  ["git", "git", git, "/a", keeps],
  ["deleted_git", "git", git + deletes, "/a", loses],
];

describeLab("the removal of modified content", () => {
  const lab = labHosts(1);
  const must = (command: string) => lab.hosts[0]!.must(command);
  beforeAll(() =>
    must(`set -e; mkdir -p ${root} /srv/sources; cd /srv/sources; echo a >a; echo b >b; tar cf a.tar a b
apt-get install -qy git curl
systemd-run -q -p Type=forking busybox httpd -p 8080 -h /srv/sources
git init -q repository; cd repository; echo a >a; git add a; git -c user.name=a -c user.email=a@a commit -qm a`),
  );

  test("is announced by the plan, and the apply does as announced", async () => {
    const steps = cases.map(([name, kind, settings]) =>
      step(name, kind, `path = "${root}/${name}"; ${settings}`),
    );
    const { directory } = createCircuitFixture(lab, steps.join(""));
    mkdirSync(join(directory, "source"));
    writeFileSync(join(directory, "source/a"), "a");
    const run = async (name: string, ...options: string[]) => {
      const { status, diagnostics } = await conn3xJson(directory, name, ...options);
      expect(status, JSON.stringify(diagnostics, ["code", "detail"], 2)).toBe(0);
    };
    const planRemoval = async () => {
      await run("plan", "-destroy", "-out=saved", "-plan-json=plan.json");
      const changes: readonly { conn3x: { step: string; besides?: string[] } }[] = JSON.parse(
        readFileSync(join(directory, "plan.json"), "utf8"),
      ).resource_changes;
      return Object.fromEntries(
        changes.flatMap(({ conn3x: { step, besides } }) => (besides ? [[step, besides]] : [])),
      );
    };
    await run("apply", "-auto-approve");
    // A missing file and a changed mode are not modified content.
    await must(`cd ${root}; rm archive/b; chmod 0600 deleted_archive/b file tree/a`);
    expect(await planRemoval()).toEqual({});

    await must(cases.map(([name, , , file]) => `echo mine >>${root}/${name}${file}`).join(" && "));
    expect(await planRemoval()).toEqual(
      Object.fromEntries(cases.map(([name, , , , line]) => [name, [expect.stringMatching(line)]])),
    );
    await run("apply", "saved");
    const kept = cases
      .filter((one) => one[4] === keeps)
      .map(([name, , , file]) => `${root}/${name}${file}\n`);
    expect(await must(`grep -rl --exclude-dir=.git mine ${root} | sort`)).toBe(kept.sort().join(""));
  });
});
