/**
 * Tests a directory with `recurse`. It applies only the configured attributes, lists the affected entries in the plan
 * and skips entries that other steps manage.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";
import { renderHostBlocks } from "../faults/interrupted-circuit.ts";

describeLab("a directory with recurse", () => {
  const lab = labHosts(1);
  let directory: string;
  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-recursion-"));
    await lab.hosts[0].must(
      "rm -rf /srv/r; umask 022; mkdir -p /srv/r/sub; cd /srv/r; echo s >secret; chmod 0600 secret; echo x >sub/run; chmod 0755 sub/run",
    );
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  const step = (name: string, body: string) => `  step "${name}" {\n    ${body}\n  }\n`;
  const write = (...steps: readonly string[]) =>
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      `circuit "r" {\n${renderHostBlocks(lab.lab, lab.hosts)}${steps.join("")}}\n`,
    );
  const flat = (text: string) => text.replace(/[\s│]+/g, " ");
  const run = (...args: readonly string[]) => conn3x(directory, ...args);
  const listEntries = () =>
    lab.hosts[0]
      .must("cd /srv/r && find . -mindepth 1 -printf '%P %m %u:%g\\n' | sort")
      .then((text) => text.split("\n").slice(0, -1));
  /** Applies twice, because computed values are known only in the second run, and then expects an empty plan. */
  const applyTwice = async () => {
    for (const _ of [1, 2]) {
      const { status, output } = await run("apply", "-auto-approve");
      expect(status, output).toBe(0);
    }
    const { status, output } = await run("plan", "-detailed-exitcode");
    expect(status, output).toBe(0);
  };

  test.each<[string, readonly string[]]>([
    ['group = "staff"', ["secret 600 root:staff", "sub 755 root:staff", "sub/run 755 root:staff"]],
    ['owner = "plain"', ["secret 600 plain:root", "sub 755 plain:root", "sub/run 755 plain:root"]],
    ['mode = "0750"', ["secret 640 root:root", "sub 750 root:root", "sub/run 750 root:root"]],
  ])("sets only %s and lists the affected entries in the plan", async (settings, wanted) => {
    write(step("tree", `directory {\n path = "/srv/r"\n ${settings}\n recurse = true\n }`));
    const plan = await run("plan");
    expect(flat(plan.output)).toContain(
      'of /srv/r will also be applied to these entries: secret sub sub/run To leave an entry unchanged, add it to "keep"',
    );
    await applyTwice();
    expect(await listEntries()).toEqual(wanted);
    await lab.hosts[0].must("chown deploy:deploy /srv/r/secret; chmod 0606 /srv/r/secret");
    expect(flat((await run("drift")).output)).toContain("The owner, group or mode of secret differs.");
  });

  test("skips entries that other steps manage", async () => {
    write(
      step(
        "tree",
        'directory {\n path = "/srv/r"\n mode = "0755"\n group = "staff"\n recurse = true\n keep = ["kept"]\n }',
      ),
      step(
        "secret",
        'file {\n path = "/srv/r/secret"\n content = "new\\n"\n mode = "0600"\n backup = true\n }',
      ),
      step("line", 'line {\n path = "/srv/r/sub/conf"\n line = "x"\n create = true\n }'),
      step(
        "private",
        'directory {\n path = "/srv/r/private"\n mode = "0700"\n group = "deploy"\n recurse = true\n }',
      ),
      step("link", 'link {\n path = "/srv/r/link"\n target = "sub"\n }'),
    );
    await lab.hosts[0].must(
      "cd /srv/r; mkdir private kept; touch private/f kept/f sub/conf; chmod 0600 private/f kept/f sub/conf",
    );
    await applyTwice();
    const seen = await listEntries();
    expect(seen.filter((one) => !one.startsWith("secret."))).toEqual([
      "kept 755 root:root",
      "kept/f 600 root:root",
      "link 777 root:root",
      "private 700 root:deploy",
      "private/f 600 root:deploy",
      "secret 600 root:root",
      "sub 755 root:staff",
      "sub/conf 600 root:root",
      "sub/run 755 root:staff",
    ]);
    expect(seen.filter((one) => one.startsWith("secret."))).toEqual([
      expect.stringMatching(/~ 600 root:root$/),
    ]);
  });

  test("changes the target of a link unless a step manages it through the link", async () => {
    write(
      step("tree", 'directory {\n path = "/srv/r"\n group = "staff"\n recurse = true\n }'),
      step("current", 'when = true\n link {\n path = "/srv/r/current"\n target = "sub/"\n }'),
      step("key", 'link {\n path = "/srv/r/key"\n target = "secret"\n }'),
      step("group", 'permissions {\n path = "/srv/r/key"\n group = "deploy"\n }'),
    );
    await applyTwice();
    expect(await lab.hosts[0].must("cd /srv/r; stat -c %G secret sub sub/run")).toBe(
      "deploy\nstaff\nstaff\n",
    );
  });

  test("fails if it would change a file that a resource block manages", async () => {
    write(step("tree", 'directory {\n path = "/srv/r"\n mode = "0755"\n recurse = true\n }'));
    const [host] = lab.hosts;
    writeFileSync(
      join(directory, "more.tf"),
      `resource "conn3x_file" "f" {
  path    = "/srv/r/secret"
  content = "s"
  mode    = "0600"
  ssh = {
    address          = "${host.address}"
    host_key         = "${host.hostKey}"
    user             = "deploy"
    private_key_file = "${lab.lab.keyFile}"
    agent            = false
    become           = true
  }
}
`,
    );
    const { status, output } = await run("plan");
    expect([status, flat(output)]).toEqual([
      1,
      expect.stringContaining('require different values for "mode" of /srv/r/secret'),
    ]);
  });
});
