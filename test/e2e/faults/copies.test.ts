/** Tests the copies of rule P9 where they depend on a real host: users, packages, file systems and a full disk. */

import { beforeEach, expect, onTestFinished, test } from "vitest";
import type { StoredInstance } from "../../../src/sdk/testing/engine-simulator.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createKindFixture } from "../kind-fixture.ts";

describeLab("copies of content that Conn3x did not write", () => {
  const { host, ssh, apply, made, driver } = createKindFixture();
  const sh = (command: string) => host().must(command);
  const store = "/var/lib/conn3x-copies";
  const printCopies = () => sh(`cat ${store}/*Z-?????? 2>/dev/null || :`);
  const mountMemory = async (path: string, options: string) => {
    await sh(`mkdir -p ${path} && mount -t tmpfs -o ${options} tmpfs ${path}`);
    onTestFinished(async () => void (await sh(`umount ${path}`)));
  };
  beforeEach(() => sh("rm -rf /var/lib/conn3x-copies /var/tmp/conn3x-copies.* /srv/c; mkdir /srv/c"));

  test("only the effective user can read a copy", async () => {
    await sh("su deploy -c 'echo mine >~/own; echo theirs >~/other'");
    await made("file", { path: "/home/deploy/own", content: "new", ssh: ssh({ become: false }) });
    await made("file", { path: "/home/deploy/other", content: "new" });
    const list = (directory: string) =>
      sh(`stat -c '%U %a' ${directory} ${directory}/*Z-??????; cat ${directory}/*Z-??????`);
    expect(await list("/var/tmp/conn3x-copies.*")).toBe("deploy 700\ndeploy 600\nmine\n");
    expect(await list(store)).toBe("root 700\nroot 600\ntheirs\n");
  });

  test("a package's file is copied only if it was modified", async () => {
    await sh("cp -p /etc/issue /etc/issue.net /srv/c; echo mark >>/etc/issue.net");
    onTestFinished(async () => void (await sh("cp -p /srv/c/issue* /etc")));
    for (const path of ["/etc/issue", "/etc/issue.net"]) await made("file", { path, content: "new" });
    expect(await printCopies()).toBe(`${await sh("cat /srv/c/issue.net")}mark\n`);
  });

  test("the copy of a private file stays in memory, where a recursive change of the owner spares it", async () => {
    await mountMemory("/srv/c/memory", "mode=755");
    await sh("cd /srv/c/memory; mkdir app; echo public >app/public; umask 077; echo private >app/private");
    for (const name of ["public", "private"])
      await made("file", { path: `/srv/c/memory/app/${name}`, content: "new" });
    await made("directory", { path: "/srv/c/memory", owner: "deploy", recurse: true });
    expect(await sh(`find ${store} -type f -name '*Z-??????' -exec cat {} +`)).toBe("public\n");
    expect(await sh("cd /srv/c/memory/.conn3x-copies.*; stat -c '%U %a' . *; cat *")).toBe(
      "root 700\nroot 600\nprivate\n",
    );
  });

  test("a full disk stops an adoption, but not a repair", async () => {
    const settings = { path: "/srv/c/file", content: "new" };
    const stored = await made("file", settings);
    await mountMemory(store, "size=16k,mode=700");
    await sh("head -c 99999 /dev/zero | tee /srv/c/file >/srv/c/other");
    const adoption = await apply("file", { ...settings, path: "/srv/c/other" });
    expect(adoption.diagnostics).toMatchObject([
      { code: "copy-failed", detail: expect.stringContaining(store) },
    ]);
    const repair = await apply("file", settings, await driver("file").read(stored));
    expect(repair.diagnostics).toMatchObject([{ severity: "warning", code: "content-not-copied" }]);
    expect(await sh(`wc -c </srv/c/other; cat /srv/c/file; ls ${store}`)).toBe("99999\nnew");
  });

  test.each([
    ["sshd", { name: "a", settings: { MaxAuthTries: "4" } }, "/etc/ssh/sshd_config.d/00-a.conf"],
    [
      "kernel_module",
      { name: "dummy", state: "blocked", live: false },
      "/etc/modprobe.d/zz-conn3x-dummy.conf",
    ],
    ["firewall_rule", { backend: "nftables", port: "8080" }, "/etc/nftables.d/conn3x.nft"],
  ])("the file of a removed %s step is copied only if it has a comment", async (kind, settings, path) => {
    const remove = async (stored: StoredInstance) =>
      driver(kind).apply(await driver(kind).read(stored), undefined);
    if (kind === "firewall_rule") await made("package", { name: "nftables" });
    await remove(await apply(kind, settings));
    expect(await printCopies()).toBe("");
    const stored = await apply(kind, settings);
    await sh(`test -f ${path} && echo '# mark' >>${path}`);
    await remove(stored);
    expect(await printCopies()).toContain("# mark");
  });

  test.each([
    [
      "systemd_unit",
      (n: number) => ({ name: "copied.service", content: `[Service]\nExecStart=/bin/echo ${n}\n` }),
    ],
    ["timer", (n: number) => ({ name: "timed", command: `/bin/echo ${n}`, on_calendar: `0${n}:00` })],
    ["hostname", (n: number) => ({ name: `host${n}`, live: false })],
  ])("an edit of a %s step does not copy the step's own file", async (kind, settings) => {
    const stored = await made(kind, settings(1));
    await sh(`rm -rf ${store}`);
    await made(kind, settings(2), await driver(kind).read(stored));
    expect(await printCopies()).toBe("");
  });

  test("the file of a repository's key is copied when the step adopts it, or deletes it after an edit", async () => {
    const path = "/etc/apt/keyrings/copied.asc";
    const unsigned = { name: "copied", url: "file:/srv/c", suites: ["./"], update_cache: false };
    const signed = {
      ...unsigned,
      key: "-----BEGIN PGP PUBLIC KEY BLOCK-----\n\nYQ==\n-----END PGP PUBLIC KEY BLOCK-----\n",
    };
    const edit = async (settings: typeof unsigned, stored: StoredInstance) =>
      made("repository", settings, await driver("repository").read(stored));
    await sh(`mkdir -p /etc/apt/keyrings; echo earlier >${path}`);
    const stored = await edit(signed, await made("repository", unsigned));
    expect(await printCopies()).toContain("earlier");
    await sh(`echo edited >>${path}`);
    const last = await edit(unsigned, stored);
    expect(await printCopies()).toContain("edited");
    await driver("repository").apply(await driver("repository").read(last), undefined);
  });

  test("a crontab is copied only when an operator's change of a job is reverted", async () => {
    await sh("echo '@daily other' | crontab -u deploy -");
    const job = { name: "a", crontab: "deploy", marker: "#a", schedule: "0 1 * * *", command: "one" };
    const edited = { ...job, command: "two" };
    const stored = await made("cron", edited, await made("cron", job));
    expect(await printCopies()).toBe("");
    await sh("crontab -u deploy -l | sed s/two/mark/ | crontab -u deploy -");
    await made("cron", edited, await driver("cron").read(stored));
    expect(await printCopies()).toContain("* mark");
  });
});
