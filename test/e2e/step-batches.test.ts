/**
 * Tests step batches of packages, users, kernel parameters and files, and verifies them against the host's own records.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { renderSteps } from "./common-kinds.ts";
import { cliFile, conn3x } from "./conn3x.ts";
import { renderHostBlocks } from "./faults/interrupted-circuit.ts";
import { countRoundTrips } from "./round-trips.ts";

/** Renders one step for each settings object, named `KIND0`, `KIND1`, and so on. */
const steps = (kind: string, ...all: readonly object[]) =>
  renderSteps({ [kind]: (n) => all[n]! }, [...all.keys()]).join("");
const loop = (kind: string, keys: string, settings: string) =>
  `step "${kind}" {\nfor_each = toset(${keys})\n${kind} {\n${settings}\n}\n}\n`;
const packages = (...names: readonly string[]) => steps("package", ...names.map((name) => ({ name })));

describeLab("step batches", () => {
  const lab = labHosts(1);
  const must = (command: string) => lab.hosts[0].must(command);
  const countLogins = async () =>
    Number(await must("journalctl --sync; journalctl -q -t sshd | grep -c 'Accepted publickey'"));
  let directory: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-series-"));
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  const configure = (body: string) =>
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      `circuit "c" {\n${renderHostBlocks(lab.lab, lab.hosts)}${body}}\n`,
    );

  async function apply(body: string) {
    configure(body);
    rmSync(join(directory, "log"), { recursive: true, force: true });
    const { output } = await conn3x(directory, "apply", "-auto-approve", "-json", "-log=log");
    const named = (type: string) =>
      output
        .split("\n")
        .flatMap((line) => (line.includes(`"type":"${type}"`) ? [/c__(\w+)/.exec(line)![1]] : []));
    return { done: named("apply_complete"), failed: named("apply_errored"), output };
  }

  test("packages are installed in one transaction", async () => {
    await must(": >/var/log/apt/history.log");
    expect(await apply(packages("conn3x-demo", "cron", "conn3x-lib"))).toMatchObject({
      done: ["package0", "package1", "package2"],
    });
    expect(
      await must("sed -n 's/^Commandline.* -- //p' /var/log/apt/history.log; apt-mark showauto conn3x-lib"),
    ).toBe("conn3x-demo conn3x-lib\n");
    await must("dpkg --purge conn3x-demo conn3x-lib");
  });

  test("a package that does not exist fails its own step and stops the later steps", async () => {
    expect(await apply(packages("conn3x-lib", "conn3x-none", "conn3x-demo"))).toMatchObject({
      done: ["package0"],
      failed: ["package1"],
    });
    expect(await must("cd /var/lib/dpkg/info; ls conn3x*.list")).toBe("conn3x-lib.list\n");
    await must("dpkg --purge conn3x-lib");
  });

  test("a broken package fails only its own step, and the other packages in the transaction are recorded", async () => {
    expect(await apply(packages("conn3x-lib", "conn3x-broken", "conn3x-demo"))).toMatchObject({
      done: ["package0", "package2"],
      failed: ["package1"],
    });
  });

  test("users are created in one batch that stops at the first failure", async () => {
    const users = [
      { name: "u0", uid: 3000 },
      { name: "u1", groups: ["adm"] },
      { name: "u2", uid: 3001 },
      { name: "u3" },
    ];
    expect(await apply(steps("user", ...users))).toMatchObject({
      done: ["user0", "user1"],
      failed: ["user2"],
    });
    expect(await must("grep '^u[0-9]' /etc/passwd | cut -d: -f1,3; id -Gn u1")).toBe(
      "u0:3000\nu1:3001\nu1 adm\n",
    );
    // Plan, preflight, read and write take 4 round trips, or more if the host responds while requests are still being
    // sent. Without batching they take 8.
    expect(countRoundTrips(join(directory, "log"))).toBeLessThanOrEqual(6);
  });

  test("kernel parameters are set in one batch, including one that an earlier parameter resets", async () => {
    await must("cd /proc/sys/net/ipv4; echo 0 >ip_forward; echo 1 >conf/all/accept_redirects");
    const values = {
      ip_forward: "1",
      "conf.all.accept_redirects": "1",
      tcp_fin_timeout: "x",
      tcp_retries2: "7",
    };
    const all = Object.entries(values).map(([name, value]) => ({
      name: `net.ipv4.${name}`,
      value,
      file: "s.conf",
    }));
    expect(await apply(steps("sysctl", ...all))).toMatchObject({
      done: ["sysctl0", "sysctl1"],
      failed: ["sysctl2"],
    });
    expect(
      await must("cd /proc/sys/net/ipv4; cat conf/all/accept_redirects tcp_retries2 /etc/sysctl.d/s.conf"),
    ).toBe("1\n15\nnet.ipv4.ip_forward = 1\nnet.ipv4.conf.all.accept_redirects = 1\n");
    expect(countRoundTrips(join(directory, "log"))).toBeLessThanOrEqual(6);
  });

  test("a unit that crashes fails only its own instance of a loop, and the others are recorded as created", async () => {
    const units = (keys: string) =>
      loop(
        "systemd_unit",
        keys,
        `name = "loop-\${each.key}.service"
running = true
enabled = true
content = "[Service]\\nExecStart=/bin/sleep \${each.key}\\nRestart=on-failure\\n[Install]\\nWantedBy=multi-user.target\\n"`,
      );
    const { done, failed, output } = await apply(units('["600", "6x", "700"]'));
    expect([done.length, failed.length]).toEqual([2, 1]);
    expect(output).toContain("loop-6x.service failed within a second");
    await must("systemctl is-active loop-600 && systemctl is-active loop-700");
    await apply(units("[]"));
    await must("! ls /etc/systemd/system/loop-* && ! systemctl is-active loop-700");
  });

  test("a warning in a batch of units belongs to the unit that caused it", async () => {
    const content = '"[Service]\\nExecStart=/bin/true\\n${each.key == "b" ? "Typo=1" : ""}\\n"';
    const { done, output } = await apply(
      loop("systemd_unit", '["a", "b", "c"]', `name = "warn-\${each.key}.service"\ncontent = ${content}`),
    );
    expect(done).toHaveLength(3);
    const warnings = output.split("\n").filter((line) => line.includes('"command-warning"'));
    expect(warnings.map((line) => JSON.parse(line).diagnostic)).toMatchObject([
      { address: expect.stringMatching(/b"\]$/), summary: expect.stringContaining("warn-b.service") },
    ]);
    await apply("");
  });

  test("guarded files share one login test, and a lockout fails only the step that causes it", async () => {
    const rules = (...contents: readonly string[]) =>
      steps("sudoers", ...contents.map((content, n) => ({ name: `zz${n}`, content: `${content}\n` })));
    const harmless = "plain ALL=(ALL) /bin/true";
    const all = rules(harmless, "deploy ALL=(ALL) !ALL", harmless);
    expect(await apply(all)).toMatchObject({ done: ["sudoers0"], failed: ["sudoers1"] });
    expect(await must("cd /etc/sudoers.d; ls zz*; runuser -u deploy -- sudo -n true")).toBe("zz0\n");
    const before = await countLogins();
    expect((await apply(rules(harmless, harmless, harmless, harmless))).done).toHaveLength(3);
    expect((await countLogins()) - before).toBe(2);
  });

  const numbers = (count: number) => `[for n in range(${count}) : tostring(n)]`;

  test("a lockout among removed sudo rules keeps only the rule that causes it", async () => {
    const rules = (count: number) =>
      loop(
        "sudoers",
        numbers(count),
        'name = "r${each.key}"\ncontent = "${each.key == "2" ? "deploy" : "plain"} ALL=(ALL) NOPASSWD: ALL\\n"',
      );
    await must("rm /etc/sudoers.d/zz*");
    await apply(rules(9));
    const before = await countLogins();
    expect((await apply(rules(5))).done).toHaveLength(4);
    expect((await countLogins()) - before).toBe(2);
    await must("mkdir /srv/rules; mv $(grep -l ^deploy /etc/sudoers.d/* | grep -v /r2) /srv/rules");
    const { done, failed, output } = await apply(rules(0));
    expect([done.length, failed.length, await must("cd /etc/sudoers.d; ls r?")], output).toEqual([
      4,
      1,
      "r2\n",
    ]);
    expect(output).toContain("login-lockout");
    await must("mv /srv/rules/* /etc/sudoers.d; rm /etc/sudoers.d/r2");
  });

  test("a removal that fails after it has deleted its object reports its error, and the others go on", async () => {
    const groups = (count: number) =>
      loop("group", numbers(count), 'name = "g${each.key}"\non_remove = "delete"');
    await apply(groups(4));
    await must(`printf '#!/bin/sh\n/sbin/groupdel "$@" && case $* in *g1) echo late >&2; exit 1; esac' |
install /dev/stdin /usr/local/sbin/groupdel`);
    const { done, failed, output } = await apply(groups(0));
    expect([done.length, failed.length], output).toEqual([3, 1]);
    expect(output).toMatch(/delete the group g1.*late/);
    await must("rm /usr/local/sbin/groupdel; ! grep '^g[0-9]' /etc/group");
  });

  /** Returns the number of times that a program runs on the host during `work`. */
  async function countRuns(program: string, work: () => Promise<unknown>): Promise<number> {
    const standIn = `/usr/local/sbin/${program}`;
    await must(`: >/run/runs; real=$(PATH=/usr/sbin:/usr/bin command -v ${program})
printf '#!/bin/sh\\necho >>/run/runs\\nexec %s "$@"\\n' "$real" | install /dev/stdin ${standIn}`);
    await work();
    return Number(await must(`rm ${standIn}; wc -l </run/runs`));
  }

  test("the removal of many accounts runs sshd as often as that of a few, and disables those with a key", async () => {
    const users = (count: number) => loop("user", numbers(count), 'name = "leaver${each.key}"');
    await apply(users(12));
    await must("cd /home/leaver1; mkdir .ssh; cp ~deploy/.ssh/authorized_keys .ssh/authorized_keys2");
    const few = await countRuns("sshd", () => apply(users(10)));
    expect(few).toBeGreaterThan(0);
    expect(await countRuns("sshd", () => apply(users(0)))).toBe(few);
    expect(await must("grep '^leaver[0-9]*:!' /etc/shadow | cut -d: -f1")).toBe("leaver1\n");
  });

  test("lines that are removed together are removed with one write", async () => {
    await must("echo kept >/srv/lines");
    const edits = (count: number) =>
      loop("line", numbers(count), 'path = "/srv/lines"\nline = "n${each.key}"');
    await apply(edits(6));
    expect(await countRuns("mv", () => apply(edits(0)))).toBe(1);
    expect(await must("cat /srv/lines")).toBe("kept\n");
  });

  test("the plan of a loop of guarded files warns only about the file that can block the login", async () => {
    const settings =
      'path = "/etc/security/limits.d/${each.key}.conf"\ncontent = "deploy hard nofile ${each.key}\\n"';
    configure(loop("file", '["1000", "2", "3000"]', settings));
    const { output } = await conn3x(directory, "plan", "-json");
    const warnings = output.split("\n").filter((line) => /"severity":"warning"/.test(line));
    expect(warnings, output).toEqual([expect.stringMatching(/a resource limit of deploy/)]);
    expect(warnings[0]).not.toMatch(/[13]000/);
  });

  test("edits of one file share their round trips, are restored together and are removed together", async () => {
    await must("mkdir -p /etc/lab-web; echo old >/etc/lab-web/config; systemctl start lab-web");
    const edits = (count: number, word: string) => `step "edit" {
for_each = toset(${numbers(count)})
line {\npath = "/etc/lab-web/config"\nregexp = " \${each.key}$"\nline = "${word} \${each.key}"\n}
notify = [handler.restart]
}
handler "restart" {\nservice {\nname = "lab-web"\naction = "restart"\n}\n}\n`;
    const readBoth = () => must("cmp /etc/lab-web/config /run/lab-web/served && cat /run/lab-web/served");
    const roundTrips = () => countRoundTrips(join(directory, "log"));
    expect((await apply(edits(20, "good"))).failed).toEqual([]);
    expect(roundTrips()).toBeLessThan(20);
    const good = await readBoth();
    expect(good.match(/^good/gm)).toHaveLength(20);
    const broken = await apply(edits(20, "broken"));
    expect(broken.failed, broken.output).toHaveLength(1);
    expect(await readBoth()).toBe(good);
    expect((await apply(edits(20, "good"))).failed).toEqual([]);
    expect((await apply(edits(0, "good"))).failed).toEqual([]);
    expect(roundTrips()).toBeLessThan(20);
    expect(await readBoth()).toBe("old\n");
    await must("systemctl stop lab-web");
  });

  test("rules that are added to ufw together are ordered by their precedence", async () => {
    await must("dpkg --purge conn3x-broken; apt-get install -qy ufw");
    const rules = [
      { port: "8000" },
      { port: "8001", source: "192.0.2.0/24", action: "deny" },
      { port: "8002", source: "2001:db8::/32" },
      { port: "8001", source: "192.0.2.1" },
      { port: "8003" },
    ].map((rule) => ({ backend: "ufw", ...rule }));
    expect((await apply(steps("firewall_rule", ...rules))).done).toHaveLength(5);
    const list = (file: string) => `awk '/^### tuple/ { printf "%s ", $6 $9 }' /etc/ufw/${file}.rules; echo`;
    expect(await must(`${list("user")}; ${list("user6")}`)).toBe(
      "8001192.0.2.1 8001192.0.2.0/24 80000.0.0.0/0 80030.0.0.0/0 \n80022001:db8::/32 8000::/0 8003::/0 \n",
    );
    await must("apt-get purge -qy ufw");
  });

  test("restarted services are watched together, and other handlers wait for the result", async () => {
    // The first service dies when the second starts. The fake `sleep` keeps monitoring the first service until then.
    await must(`cd /etc/systemd/system
printf '[Service]\\nExecStart=/bin/sleep 600\\n' >first.service
printf '[Service]\\nType=oneshot\\nExecStart=systemctl kill -s KILL first\\n' >second.service
printf '#!/bin/sh\\nfor i in $(seq 600); do systemctl is-failed -q first && break; /bin/sleep 0.1; done\\n' >/usr/local/bin/sleep
sed -i '1a[ "$1" = 1 ] || exec /bin/sleep "$1"' /usr/local/bin/sleep
chmod +x /usr/local/bin/sleep`);
    const restart = (name: string) =>
      `handler "${name}" {\nservice {\nname = "${name}"\naction = "restart"\n}\n}\n`;
    const applied = await apply(`step "s" {
command { run = "true" }
notify = [handler.first, handler.second, handler.third]
}
${restart("first")}${restart("second")}handler "third" {
command { run = "touch /run/third" }
}
`);
    await must("rm /usr/local/bin/sleep; test ! -e /run/third");
    expect(applied).toMatchObject({ done: ["s", "second"], failed: ["first"] });
  });

  test.each([
    ["one file", ["a"], "mv"],
    ["several files", ["a", "b", "c"], "perl"],
  ])("destroy removes files that the host wrote after losing the connection: %s", async (_, names, tool) => {
    const standIn = `/usr/local/bin/${tool}`;
    await must(`mkdir /srv/l
cat >${standIn} <<'END'
#!/bin/sh
kill -9 $(grep -ls '^sshd.*deploy@' /proc/[0-9]*/cmdline | cut -d/ -f3) 2>/dev/null
while ! [ -e /run/go-on ]; do sleep 0.1; done
exec /bin/${tool} "$@"
END
chmod +x ${standIn}`);
    configure(steps("file", ...names.map((name) => ({ path: `/srv/l/${name}`, content: "x" }))));
    expect(await conn3x(directory, "apply", "-auto-approve")).toMatchObject({
      status: 1,
      output: expect.stringContaining("Connection to the host was lost"),
    });
    await must(`sed -i /^kill/d ${standIn}; touch /run/go-on`);
    await expect.poll(() => must("ls -A /srv/l")).toBe(`${names.join("\n")}\n`);
    const { status, output } = await conn3x(directory, "destroy", "-auto-approve");
    expect(status, output).toBe(0);
    await must(`rmdir /srv/l && rm /run/go-on ${standIn}`);
  });

  test("after a kill in the middle of a batch, destroy removes the new files and keeps the pre-existing one", async () => {
    await must(`mkdir /srv/k; printf x >/srv/k/old
cat >/usr/local/bin/perl <<'END'
#!/bin/sh
touch /run/waits; while [ -e /run/waits ]; do sleep 0.1; done
exec /bin/perl "$@"
END
chmod +x /usr/local/bin/perl`);
    // Consecutive new files are sent in one request, which the host completes. The existing file `old` starts a new
    // request.
    const names = ["first", "second", "third", "old", "last"];
    configure(steps("file", ...names.map((name) => ({ path: `/srv/k/${name}`, content: "y" }))));
    const child = spawn(process.execPath, [cliFile, "apply", "-auto-approve"], {
      cwd: directory,
      stdio: "ignore",
    });
    await must("until [ -e /run/waits ]; do sleep 0.1; done");
    child.kill("SIGKILL");
    await once(child, "close");
    await must(
      "while grep -qs '^sshd.*deploy@' /proc/[0-9]*/cmdline; do sleep 0.1; done; rm /run/waits /usr/local/bin/perl",
    );
    await expect.poll(() => must("ls -A /srv/k")).toBe("first\nold\nsecond\nthird\n");
    const { status, output } = await conn3x(directory, "destroy", "-auto-approve");
    expect(status, output).toBe(0);
    expect(await must("ls -A /srv/k")).toBe("old\n");
  });
});
