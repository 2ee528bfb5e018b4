/** Tests the SELinux labels of the objects that steps create, with `restorecon` as the oracle and in enforcing mode. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { PlainObject } from "../../src/values/plain-data.ts";
import { setUpSystemTestsOn } from "../e2e/system/system-fixture.ts";
import { run } from "../support/lab/run.ts";
import { describeVm, reserveVm } from "../support/lab/vm/for-tests.ts";

type Step = readonly [kind: string, settings: PlainObject];

/** The policy labels `cgi-bin` and `logs` in `/var/www/NAME` differently from their parent. */
const createSources = `set -e
mkdir -p /srv/lab/site/cgi-bin /srv/lab/site/logs && cd /srv/lab/site
echo run >cgi-bin/run && echo page >'index page' && echo log >logs/log && ln -s run cgi-bin/link
tar -cf ../site.tar *
git init -q -b main && git add . && git -c user.name=lab -c user.email=lab@example.org commit -qm first
git config --system safe.directory '*'
busybox httpd -p 127.0.0.1:8080 -h /srv/lab`;

describeVm("SELinux labels after a real boot", () => {
  const { host, ssh, must, made, apply, problem, applyText } = setUpSystemTestsOn(reserveVm("selinux"));
  const tree = mkdtempSync(join(tmpdir(), "conn3x-labels-"));
  const archive = { host_source: "/srv/lab/site.tar" };
  const url = "http://127.0.0.1:8080/site.tar";
  const repository = "/srv/lab/site";

  beforeAll(async () => {
    mkdirSync(join(tree, "cgi-bin"));
    writeFileSync(join(tree, "cgi-bin/run"), "run\n");
    symlinkSync("run", join(tree, "cgi-bin/link"));
    await must(`${createSources}\nmkdir /mnt/data\nsetenforce 1`);
  });
  afterAll(() => rmSync(tree, { recursive: true }));

  /** A commit needs no list of remote references, which can exceed its timeout under emulation. */
  const findHead = async (): Promise<PlainObject> => ({
    url: repository,
    ref: (await must(`git -C ${repository} rev-parse HEAD`)).trim(),
  });

  const listMislabelled = async (): Promise<readonly string[]> =>
    (await must("restorecon -inRv /tmp /var/tmp /mnt /var/www /var/lib/conn3x /etc /home /var/swap")).split(
      "\n",
    );

  /** Applies the steps, and asserts that they succeed and add nothing to the findings of `restorecon`. */
  async function expectPolicyLabels(steps: readonly Step[]): Promise<void> {
    const before = await listMislabelled();
    for (const [kind, settings] of steps)
      expect
        .soft(problem(await apply(kind, { ssh: ssh({ command_timeout: 300 }), ...settings })), kind)
        .toBe("");
    expect((await listMislabelled()).filter((line) => !before.includes(line))).toEqual([]);
  }

  test("creates objects where the policy has no label", () =>
    expectPolicyLabels([
      ["file", { path: "/tmp/hello", content: "hello" }],
      ["file", { path: "/var/tmp/new/hello", content: "hello" }],
      ["directory", { path: "/mnt/data/new/directory" }],
      ["archive", { ...archive, path: "/mnt/data/archive" }],
    ]));

  test("labels web content, including the directories that it needs", async () => {
    await expectPolicyLabels([
      ["directory", { path: "/var/www/directory/cgi-bin" }],
      ["file", { path: "/var/www/file/cgi-bin/run", content: "run" }],
      ["link", { path: "/var/www/link/cgi-bin", target: "/var/www/file/cgi-bin" }],
      ["download", { path: "/var/www/download/logs/site.tar", url }],
      ["tree", { path: "/var/www/tree", source: tree }],
      ["archive", { ...archive, path: "/var/www/archive", owner: "plain" }],
      ["mount", { path: "/var/www/file/logs", source: "tmpfs", type: "tmpfs", live: false }],
    ]);
    expect(await must("stat -c %C /var/www/archive/cgi-bin/run")).toContain(":httpd_sys_script_exec_t:");
  });

  test("labels the files that an owner's programs create", async () => {
    await expectPolicyLabels([
      ["git", { ...(await findHead()), path: "/var/www/git", owner: "plain" }],
      [
        "release_directory",
        { path: "/var/www/app", version: "v1", url, shared: ["a/b"], shared_directories: ["a/b"] },
      ],
    ]);
    expect(await must("stat -c %C /var/www/git/cgi-bin/run")).toContain(":httpd_sys_script_exec_t:");
  });

  test("labels system files", () =>
    expectPolicyLabels([
      ["systemd_unit", { name: "shop.service", content: "[Service]\nExecStart=/bin/true\n" }],
      ["systemd_unit", { name: "shop.service", drop_in: "limits", content: "[Service]\nLimitNOFILE=4096\n" }],
      ["sudoers", { name: "shop", users: ["plain"], commands: ["/usr/bin/true"] }],
      ["file", { path: "/etc/cron.d/shop", content: "30 2 * * * root true\n" }],
      ["swap", { path: "/var/swap", size: "4M" }],
    ]));

  test("labels a new home directory, so that sshd accepts the key", async () => {
    const key = readFileSync(`${host().keyFile}.pub`, "utf8").trim();
    await expectPolicyLabels([
      ["user", { name: "alice" }],
      ["authorized_key", { user: "alice", key }],
      ["file", { path: "/home/alice/.config/app/settings", content: "x", owner: "alice" }],
      [
        "systemd_unit",
        { name: "shop.service", user_scope: "alice", content: "[Service]\nExecStart=/bin/true\n" },
      ],
    ]);
    const login = await run(["ssh", ...host().sshArguments("alice"), "id -un; cat /sys/fs/selinux/enforce"]);
    expect(login).toMatchObject({ status: 0, stdout: "alice\n1" });
  });

  test("keeps the labels of existing objects", async () => {
    const existing = "odd odd/file odd/link odd/cgi-bin odd/cgi-bin/run checkout checkout/local";
    const before = await must(`set -e
mkdir -p /var/www/odd/cgi-bin && cd /var/www && git clone -q ${repository} checkout
touch odd/file odd/cgi-bin/run checkout/local && ln -s file odd/link
chcon -h -t httpd_log_t ${existing} && stat -c '%n %C' ${existing}
cd ${repository} && mkdir -p app/logs && echo log >app/logs/log && git add . && git -c user.name=lab -c user.email=lab@example.org commit -qm second`);
    await expectPolicyLabels([
      ["file", { path: "/var/www/odd/file", content: "new" }],
      ["link", { path: "/var/www/odd/link", target: "cgi-bin" }],
      ["directory", { path: "/var/www/odd", mode: "0750" }],
      ["archive", { ...archive, path: "/var/www/odd" }],
      ["git", { ...(await findHead()), path: "/var/www/checkout" }],
    ]);
    expect(await must(`cd /var/www && stat -c '%n %C' ${existing}`)).toBe(before);
  });

  test("lets new objects inherit a customizable type, as restorecon does", async () => {
    const label = await must(
      "mkdir /srv/volume && chcon -t public_content_t /srv/volume && stat -c %C /srv/volume",
    );
    await made("file", { path: "/srv/volume/new/file", content: "new" });
    expect(await must("stat -c %C /srv/volume/new /srv/volume/new/file")).toBe(label + label);
  });

  test("names the missing label of a new sshd port, and listens once the advice is followed", async () => {
    const advice = 'selinux step with port = "2222/tcp" and type = "ssh_port_t"';
    const both = { name: "ports", settings: { Port: "22\n2222" } };
    expect(await applyText("sshd", { name: "ports", settings: { Port: "2222" } })).toContain(advice);
    expect(await applyText("sshd", both)).toContain(advice);
    await made("selinux", { port: "2222/tcp", type: "ssh_port_t" });
    await made("sshd", both);
    expect(await must("ss -Hltn sport = :2222")).not.toBe("");
  });
});
