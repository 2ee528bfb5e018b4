/**
 * Cuts the connection after each command of a step batch in turn, and puts data into the objects between the applies. The
 * host must end as it would without the cuts (rule X7). `contract/lost-connection.test.ts` covers the kinds for files.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { rollbackDirectory } from "../../../src/host/shell/unconfirmed-change.ts";
import { publicKey } from "../../contract/public-keys.ts";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3xJson } from "../conn3x.ts";
import { unpackScript } from "../software/software-fixture.ts";
import { renderHostBlocks } from "./interrupted-circuit.ts";

/** Runs the real tool. The first time that it changes an object, it kills its ancestors up to the login's sshd. */
const cuttingTool = `#!/bin/sh
"/opt/real/\${0##*/}" "$@" || exit
for last; do :; done
case "\${0##*/} $*" in
  "useradd -D" | apt-get*--simulate* | apt-get*" -s "* | crontab*" -l"*) exit ;;
  useradd* | groupadd* | userdel* | groupdel* | groupmod* | "nft -f"* | systemctl*enable\\ * | apt-get*install* | crontab*) ;;
  mv* | rm* | perl*rename*) case $last in *authorized_keys | *cut[0-9] | *.conf) ;; *) exit ;; esac ;;
  *) exit 0 ;;
esac
key="\${0##*/} $PWD $last"
[ "$(id -u)" = 0 ] || exit 0
# A rollback ignores the loss of its connection.
[ ! -d ${rollbackDirectory} ] || ls -d ${rollbackDirectory}/pending-* >/dev/null 2>&1 || exit 0
grep -qxF -- "$key" /opt/cuts && exit
echo "$key" >>/opt/cuts
pid=$$ all=
until grep -q ^sshd /proc/$pid/comm; do pid=$(sed -n 's/^PPid:\\s*//p' /proc/$pid/status); all="$pid $all"; done
kill -9 $all`;

const wrapTools = (names: string) => `mkdir /opt/real /opt/handled; : >/opt/cuts
cat >/opt/cut <<'END'\n${cuttingTool}\nEND
for tool in ${names}; do
  path=$(command -v $tool); cp -p $path /opt/real/; unlink $path; install /opt/cut $path
done`;

const loops = {
  user: 'name = "cut${each.key}"\nremove_home = true',
  group: 'name = "cut-team${each.key}"',
  authorized_key: `user = "cut\${each.key}"\nkey = "${publicKey(1)}"`,
  sudoers: 'name = "cut${each.key}"\nusers = ["cut${each.key}"]\ncommands = ["/usr/bin/id"]',
  cron: 'name = "cut${each.key}"\nschedule = "0 3 29 2 *"\ncommand = "true"\ncrontab = "root"',
  sysctl: 'name = "net.ipv4.tcp_keepalive_${["time", "intvl"][each.key]}"\nvalue = "60"',
  package: 'name = ["conn3x-lib", "conn3x-demo"][each.key]',
  systemd_unit: `name = "cut\${each.key}.service"\nenabled = true
content = "[Service]\\nExecStart=/bin/true\\n[Install]\\nWantedBy=multi-user.target\\n"`,
};

const renderLoop = ([kind, settings]: readonly [string, string], keys = ["0", "1"]) => `step "${kind}" {
for_each = toset(${JSON.stringify(keys)})
${kind} {\n${settings}\non_remove = "delete"\n}
notify = [handler.${kind}]
}
handler "${kind}" {\ncommand { run = "touch /opt/handled/${kind}" }\n}\n`;

const external = findEngines().map(({ program }) => ({
  engine: program,
  kinds: Object.entries(loops).slice(0, 1),
}));

for (const { engine, kinds } of [{ engine: undefined, kinds: Object.entries(loops) }, ...external]) {
  describeLab(`an unknown result under ${engine ?? "the embedded engine"}`, () => {
    const lab = labHosts(1);
    const must = (script: string) => lab.hosts[0].must(script);
    function createProject() {
      const directory = mkdtempSync(join(tmpdir(), "conn3x-lost-"));
      onTestFinished(() => rmSync(directory, { recursive: true }));
      return (steps: string) => {
        const text = `circuit "c" {\n${renderHostBlocks(lab.lab, lab.hosts)}${steps}}\n`;
        writeFileSync(join(directory, "main.circuit.hcl"), text);
        return conn3xJson(directory, "apply", "-auto-approve", ...(engine ? [`-engine=${engine}`] : []));
      };
    }

    test("an account that useradd adds before it fails is removed with its step", async () => {
      const apply = createProject();
      // The step would delete the incomplete account at once.
      await must("chmod 0 /usr/sbin/userdel");
      const failed = await apply(
        'step "u" {\nuser {\nname = "half"\nhome = "/proc/no/x"\non_remove = "delete"\n}\n}\n',
      );
      expect([failed.status, await must("grep -c ^half: /etc/passwd; :")], failed.output).toEqual([1, "1\n"]);
      await must("chmod 755 /usr/sbin/userdel");
      const removed = await apply("");
      expect([removed.status, await must("grep -c ^half: /etc/passwd; :")], removed.output).toEqual([
        0,
        "0\n",
      ]);
    });

    test("an account whose home could not be created gets it in a later apply, and keeps its group", async () => {
      const apply = createProject();
      // useradd creates the first home, and Conn3x creates the one in a user's directory.
      const step = `step "u" {\nfor_each = { early = "root", late = "plain" }
user {\nname = each.key\nhome = "/srv/\${each.value}/\${each.key}"\n}\n}\n`;
      await must(`groupadd -g 4321 early; cd /srv; mkdir root plain
for owner in root plain; do mount -t tmpfs -o ro,mode=755,uid=$(id -u $owner) none $owner; done`);
      const causes = { root: "/srv/root/early", plain: "'./late': Read-only file system" };
      for (const [owner, cause] of Object.entries(causes)) {
        expect(await apply(step)).toMatchObject({
          status: 1,
          output: expect.stringContaining(cause),
        });
        await must(`mount -o remount,rw /srv/${owner}`);
      }
      const { status, output } = await apply(step);
      const homes = await must("stat -c %U:%g /srv/root/early; stat -c %U /srv/plain/late; :");
      expect([status, homes], output).toEqual([0, "early:4321\nlate\n"]);
    });

    test("lost connections replace nothing, and lose no data and no handler", {
      timeout: 400_000,
    }, async () => {
      await must(wrapTools("useradd groupadd mv perl systemctl apt-get crontab"));
      const apply = createProject();
      const steps = kinds.map((loop) => renderLoop(loop)).join("");
      const listData = "find /home -name data | sort";
      let [applies, data] = [0, ""];
      for (;;) {
        const { status, output, diagnostics } = await apply(steps);
        const replacements = output.split("\n").filter((line) => /"action":"(replace|delete)"/.test(line));
        expect(replacements.filter((line) => !line.includes("handler"))).toEqual([]);
        expect(await must(listData)).toBe(data);
        if (status === 0) break;
        expect(
          diagnostics.map(({ code }) => code),
          output,
        ).toContain("connection-lost");
        expect(++applies).toBeLessThan(30);
        data = await must(`for home in /home/cut*; do [ ! -d $home ] || touch $home/data; done; ${listData}`);
      }
      const names = kinds.map(([kind]) => kind);
      // An external engine reconnects for the next instance, so one apply can be cut several times.
      expect(Number(await must("wc -l </opt/cuts"))).toBeGreaterThan(names.length);
      expect(data).toBe("/home/cut0/data\n/home/cut1/data\n");
      expect(await must("ls /opt/handled")).toBe(`${names.sort().join("\n")}\n`);
      expect((await apply(steps)).output).not.toContain('"type":"planned_change"');
    });

    test("lost connections leave no replaced or removed object, and lose no handler", {
      timeout: 600_000,
    }, async () => {
      await lab.hosts[0].reset();
      await must(unpackScript("nftables"));
      const apply = createProject();
      const getLoops = (version: number) => ({
        user: loops.user,
        sudoers: loops.sudoers,
        group: `name = "cut-team\${each.key}"\ngid = 4${version}00 + each.key`,
        ...(engine === undefined && {
          line: 'path = "/srv/lines.conf"\nline = "cut${each.key}"\ncreate = true',
          cron: loops.cron,
          firewall_rule: `port = 4${version}00 + each.key`,
        }),
      });
      const render = (version: number, keys: string[]) =>
        Object.entries(getLoops(version))
          .map((loop) => renderLoop(loop, keys))
          .join("");
      /** Applies until a run succeeds, and returns the handlers that have run. */
      async function converge(steps: string): Promise<string[]> {
        await must("rm -f /opt/handled/*");
        for (let applies = 0; ; applies++) {
          const { status, diagnostics } = await apply(steps);
          if (status === 0) break;
          expect(
            diagnostics.map(({ code }) => code),
            JSON.stringify(diagnostics),
          ).toContain("connection-lost");
          expect(applies).toBeLessThan(25);
        }
        expect((await apply(steps)).output).not.toContain('"type":"planned_change"');
        return (await must("ls /opt/handled")).split("\n").slice(0, -1);
      }
      const listObjects = () =>
        must(`{ cat /etc/passwd /etc/group /etc/sudoers.d/* /srv/lines.conf; crontab -l; nft list ruleset; } |
grep -oE 'cut[0-9]|\\b4[01]0[0-9]\\b' | sort -u | paste -sd' '`);
      await must("mkdir /opt/handled");
      await converge(render(0, ["0", "1", "2"]));
      await must(`rm -r /opt/handled; ${wrapTools("userdel groupdel groupmod mv rm perl crontab nft")}`);

      expect(await converge(render(1, ["0", "1", "2"]))).toEqual([
        ...(engine ? [] : ["firewall_rule"]),
        "group",
      ]);
      expect(await listObjects()).toBe("4100 4101 4102 cut0 cut1 cut2\n");
      await must("touch /home/cut2/data");
      expect(await converge(render(1, ["2"]))).toEqual(Object.keys(getLoops(1)).sort());
      expect(await listObjects()).toBe("4102 cut2\n");
      // No timer is left that could bring an object back.
      expect(await must(`ls -d /home/cut*/* ${rollbackDirectory} 2>/dev/null; :`)).toBe("/home/cut2/data\n");
      expect(Number(await must("wc -l </opt/cuts"))).toBeGreaterThan(6);
    });
  });
}
