/** Checks that a loop of 30 instances needs no more round trips than a loop of 3. The host's programs judge the result. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { conn3x } from "./conn3x.ts";
import { renderHostBlocks } from "./faults/interrupted-circuit.ts";
import { countRoundTrips } from "./round-trips.ts";

/** An Ed25519 key whose last bytes depend on `each.key`. */
const key = `"ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIKe0s17v7W+RKtv3dBqOPq7xuxZyyolfTelsiPrxw\${each.key}"`;
const job = 'name = "job${each.key}"\nschedule = "1 1 * * *"\ncommand = "true ${each.key}"';

/** The settings of each step by its kind, and a command that prints one line for each finished instance. */
const loops: Record<string, readonly [steps: Record<string, string>, list: string]> = {
  accounts: [
    {
      group: 'name = "team${each.key}"',
      user: 'name = "person${each.key}"\ngroups = ["team${each.key}"]',
      sudoers: 'name = "person${each.key}"\nusers = ["%team${each.key}"]\ncommands = ["/bin/true"]',
      authorized_key: `user = "person\${each.key}"\nkey = ${key}`,
    },
    "for name in $(ls /home | grep person); do sudo -l -U $name /bin/true >/dev/null && ssh-keygen -lf /home/$name/.ssh/authorized_keys; done",
  ],
  "keys of one user": [
    { authorized_key: `user = "root"\nkey = ${key}\npath = "/root/keys"` },
    "ssh-keygen -lf /root/keys",
  ],
  databases: [
    {
      postgresql_role: 'name = "app${each.key}"',
      postgresql_database: 'name = "app${each.key}"\nowner = "app${each.key}"',
    },
    "runuser -u postgres -- psql -Atl | grep '^app.*|app'",
  ],
  "firewall rules": [
    { firewall_rule: 'source = "192.0.2.${each.key}"\naction = "deny"' },
    "nft list ruleset | grep 'saddr 192.0.2.* drop'",
  ],
  "cron files": [{ cron: job }, "grep -h true /etc/cron.d/job*"],
  crontabs: [{ cron: `${job}\ncrontab = "plain"` }, "crontab -l -u plain | grep true"],
  mounts: [
    { mount: 'path = "/srv/m${each.key}"\nsource = "tmpfs"\ntype = "tmpfs"' },
    "findmnt --fstab -no TARGET | xargs -n1 findmnt -n | grep ^/srv/m",
  ],
  "sshd settings": [
    { sshd: 'name = "m${each.key}"\nmatch = "User m${each.key}"\nsettings = { MaxSessions = 3 }' },
    "for n in $(seq 100 140); do sshd -T -C user=m$n | grep -ix 'maxsessions 3'; done",
  ],
  units: [
    {
      systemd_unit: `name = "worker\${each.key}.service"\nrunning = true\ncontent = "[Service]\\nExecStart=/bin/sleep 600\\n"`,
    },
    "systemctl list-units --no-legend --state=running 'worker*'",
  ],
};

describeLab("loops", () => {
  const lab = labHosts(1);
  beforeAll(() => lab.hosts[0].must("apt-get install -qy nftables postgresql"), 300_000);

  // A retry would find the objects of the first attempt.
  test.for(Object.keys(loops))("%s", { retry: 0, timeout: 300_000 }, async (name) => {
    const [steps, list] = loops[name]!;
    const directory = mkdtempSync(join(tmpdir(), "conn3x-loops-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    async function measure(command: string, argument: string): Promise<number> {
      const log = mkdtempSync(join(directory, "log-"));
      const { status, output } = await conn3x(directory, command, `-log=${log}`, argument);
      expect(status, output).toBe(0);
      return countRoundTrips(log);
    }
    async function growTo(count: number) {
      const blocks = Object.entries(steps).map(
        ([kind, settings]) =>
          `step "${kind}" {\nfor_each = toset(formatlist("%d", range(100, ${100 + count})))\n${kind} {\n${settings}\n}\n}\n`,
      );
      const hosts = renderHostBlocks(lab.lab, lab.hosts);
      writeFileSync(join(directory, "main.circuit.hcl"), `circuit "c" {\n${hosts}${blocks.join("")}}\n`);
      // A saved plan always has a preflight check. Otherwise, the duration of the plan would decide that (rule P5).
      const plan = await measure("plan", "-out=saved");
      const apply = await measure("apply", "saved");
      expect(Number(await lab.hosts[0].must(`${list} | wc -l`))).toBe(count);
      return { plan, apply };
    }
    const few = await growTo(3);
    const many = await growTo(33);
    expect(many.apply).toBeLessThanOrEqual(few.apply);
    // The refresh and the plan each need a query and its follow-up. Without latency, the host can respond to the queries of
    // one step before those of the next are sent.
    expect(many.plan).toBeLessThanOrEqual(3 + Object.keys(steps).length);
  });
});
