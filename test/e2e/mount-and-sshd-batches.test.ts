/** Tests step batches of mounts and of sshd settings against the host's mount table, journal and sshd. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { conn3x } from "./conn3x.ts";
import { renderHostBlocks } from "./faults/interrupted-circuit.ts";

describeLab("batches of mounts and sshd settings", () => {
  const lab = labHosts(1);
  const must = (command: string) => lab.hosts[0].must(command);
  const countInJournal = async (pattern: string) =>
    Number(await must(`journalctl --sync; journalctl -q | grep -E '${pattern}' | wc -l`));
  const countReloads = () => countInJournal("systemd.1.: Reloading(\\.|$)");
  const countRestarts = () => countInJournal("Server listening on 0.0.0.0");
  let directory: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-batches-"));
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  const renderSettings = (settings: object) =>
    Object.entries(settings).map(([name, value]) => `${name} = ${JSON.stringify(value)}\n`);

  /** Renders one step for each settings object. Step `sN` notifies a handler that creates `/run/notified-N`. */
  const steps = (kind: string, all: readonly object[]) =>
    all
      .map(
        (
          settings,
          n,
        ) => `step "s${n}" {\n${kind} {\n${renderSettings(settings).join("")}}\nnotify = [handler.h${n}]\n}
handler "h${n}" {\ncommand { run = "touch /run/notified-${n}" }\n}\n`,
      )
      .join("");

  const loop = (kind: string, count: number, settings: string) =>
    `step "loop" {\nfor_each = toset(formatlist("%d", range(${count})))\n${kind} {\n${settings}\n}\n}\n`;

  async function apply(body: string) {
    const hosts = renderHostBlocks(lab.lab, lab.hosts);
    writeFileSync(join(directory, "main.circuit.hcl"), `circuit "c" {\n${hosts}${body}}\n`);
    const { output } = await conn3x(directory, "apply", "-auto-approve", "-json");
    const listSteps = (type: string) =>
      output
        .split("\n")
        .filter((line) => line.includes(`"type":"${type}"`))
        .flatMap((line) => /c__(s\d|loop)/.exec(line)?.[1] ?? []);
    return { done: listSteps("apply_complete"), failed: listSteps("apply_errored"), output };
  }

  const tmpfs = (path: string, ...options: readonly string[]) => ({
    path,
    source: "tmpfs",
    type: "tmpfs",
    options,
  });
  const listMounted = (prefix: string) => must(`findmnt -lno TARGET | grep ^${prefix} | xargs`);
  const listStored = (prefix: string) => must(`findmnt --fstab -lno TARGET | grep ^${prefix} | xargs`);

  test("mounts are created, changed and removed with one reload each time", async () => {
    const mounts = (count: number, size: string) =>
      loop(
        "mount",
        count,
        `path = "/srv/a\${each.key}"\nsource = "tmpfs"\ntype = "tmpfs"\noptions = ["size=${size}"]`,
      );
    const before = await countReloads();
    expect((await apply(mounts(3, "4k"))).done).toHaveLength(3);
    expect(await listStored("/srv/a")).toBe("/srv/a0 /srv/a1 /srv/a2\n");
    expect((await apply(mounts(3, "8k"))).done).toHaveLength(3);
    expect(await must("cat /etc/fstab /proc/mounts | grep -c '/srv/a.*size=8k'")).toBe("6\n");
    expect((await apply(mounts(0, "8k"))).done).toHaveLength(3);
    expect([await listMounted("/srv/a"), await listStored("/srv/a")]).toEqual(["\n", "\n"]);
    expect((await countReloads()) - before).toBe(3);
  });

  test("a failed mount fails its own step, stays out of fstab and loses no handler", async () => {
    const mounts = (size: string) =>
      steps("mount", [tmpfs("/srv/b0"), tmpfs("/srv/b1", size), tmpfs("/srv/b2")]);
    const before = await countReloads();
    expect(await apply(mounts("size=wrong"))).toMatchObject({ done: ["s0"], failed: ["s1"] });
    expect([await listMounted("/srv/b"), await listStored("/srv/b")]).toEqual(["/srv/b0\n", "/srv/b0\n"]);
    expect((await countReloads()) - before).toBe(1);
    expect(await apply(mounts("size=4k"))).toMatchObject({ done: ["s1", "s2"], failed: [] });
    expect(await must("cd /run; ls notified-*; rm notified-*")).toBe("notified-0\nnotified-1\nnotified-2\n");
  });

  test("a busy mount keeps its entry, and the others are removed", async () => {
    const mounts = (count: number) =>
      loop("mount", count, 'path = "/srv/c${each.key}"\nsource = "tmpfs"\ntype = "tmpfs"');
    await apply(mounts(3));
    await must("systemd-run -q --unit busy -p Type=exec -p WorkingDirectory=/srv/c1 sleep 600");
    const { done, failed, output } = await apply(mounts(0));
    expect([done.length, failed.length], output).toEqual([2, 1]);
    expect([await listMounted("/srv/c"), await listStored("/srv/c")]).toEqual(["/srv/c1\n", "/srv/c1\n"]);
    await must("systemctl stop busy");
  });

  test("nested mounts of a loop are removed deepest first", async () => {
    const path = '${["/srv/n", "/srv/n/b", "/srv/n/b/c", "/srv/n2"][tonumber(each.key)]}';
    const settings = `path = "${path}"\nsource = "tmpfs"\ntype = "tmpfs"\noptions = ["mode=0755"]`;
    await apply(loop("mount", 4, settings));
    expect(await listMounted("/srv/n")).toBe("/srv/n /srv/n/b /srv/n/b/c /srv/n2\n");
    const { failed, output } = await apply(loop("mount", 0, settings));
    expect(failed, output).toEqual([]);
    expect([await listMounted("/srv/n"), await listStored("/srv/n")]).toEqual(["\n", "\n"]);
  });

  test("a mount point that a link leads into an earlier, world-writable mount is refused", async () => {
    await must("mkdir -p /srv/d0/inner; ln -s /srv/d0 /srv/link");
    const mounts = [tmpfs("/srv/d0", "mode=0777"), tmpfs("/srv/link/inner/x")];
    const result = await apply(steps("mount", mounts));
    expect(result, result.output).toMatchObject({ done: ["s0"], failed: ["s1"] });
    expect(result.output).toContain("unsafe-path");
    expect(await listMounted("/srv/d")).toBe("/srv/d0\n");
    await must("rm -f /run/notified-*");
  });

  const dropIns = (count: number, sessions: number) =>
    loop(
      "sshd",
      count,
      `name = "m\${each.key}"\nmatch = "User m\${each.key}"\nsettings = { MaxSessions = ${sessions} }`,
    );
  const readSessions = () =>
    must("for n in 0 1 2; do sshd -T -C user=m$n | sed -n 's/^maxsessions //Ip'; done | xargs");

  test("drop-ins are created, changed and removed with one restart and one login test each time", async () => {
    const restarts = await countRestarts();
    const logins = await countInJournal("Accepted publickey");
    await apply(dropIns(3, 2));
    expect(await readSessions()).toBe("2 2 2\n");
    await apply(dropIns(3, 3));
    expect(await readSessions()).toBe("3 3 3\n");
    await apply(dropIns(0, 3));
    expect(await readSessions()).toBe("10 10 10\n");
    expect((await countRestarts()) - restarts).toBe(3);
    expect((await countInJournal("Accepted publickey")) - logins).toBe(6);
  });

  test("a drop-in that was edited by hand is copied before its batch overwrites it", async () => {
    await apply(dropIns(3, 2));
    await must("echo 'Banner /by-hand' >>/etc/ssh/sshd_config.d/00-m1.conf");
    const { output } = await apply(dropIns(3, 3));
    expect(await readSessions()).toBe("3 3 3\n");
    expect(await must("grep -rl MaxSessions /var/lib/conn3x* /var/backups | xargs cat"), output).toBe(
      "Match User m1\n    MaxSessions 2\nBanner /by-hand\n",
    );
    await apply(dropIns(0, 3));
  });

  test("a lockout fails only the step that causes it, stops the later steps and loses no handler", async () => {
    const settings = (denied: string) =>
      steps("sshd", [
        { name: "e0", settings: { MaxAuthTries: 5 } },
        { name: "e1", settings: { DenyUsers: denied } },
        { name: "e2", settings: { LoginGraceTime: 77 } },
      ]);
    const result = await apply(settings("deploy"));
    expect(result, result.output).toMatchObject({ done: ["s0"], failed: ["s1"] });
    expect(result.output).toContain("login-lockout");
    expect(await must("cd /etc/ssh/sshd_config.d; ls 00-e*")).toBe("00-e0.conf\n");
    expect(await apply(settings("nobody"))).toMatchObject({ done: ["s1", "s2"], failed: [] });
    expect(await must("cd /run; ls notified-*")).toBe("notified-0\nnotified-1\nnotified-2\n");
  });
});
