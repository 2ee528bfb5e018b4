/** Tests that a refresh warns exactly if the owning program does not use a declared value. */
import { beforeAll, expect, test } from "vitest";
import type { PlainObject } from "../../../src/values/plain-data.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { setUpSoftwareTests, unpackScript } from "../software/software-fixture.ts";

/** A change on the host, and whether it overrides the step. */
type Change = readonly [script: string, overrides: boolean];

interface Scenario {
  readonly kind: string;
  readonly settings: PlainObject;
  /** A command that succeeds if the owning program uses the declared value. */
  readonly oracle: string;
  /** A script that undoes any of the changes. */
  readonly reset: string;
  readonly changes: readonly Change[];
}

const limit = (name: string, line: string) => `echo '${line}' >/etc/security/limits.d/${name}`;
const rule = (name: string, lines: string) => `printf '%b\\n' '${lines}' >/etc/sudoers.d/${name}`;
const dropIn = (path: string, lines: string, root = "/etc") =>
  `f=${root}/systemd/system/${path}; mkdir -p "\${f%/*}"; printf '%b\\n' '${lines}' >"$f"; systemctl daemon-reload`;
const resetUnits =
  "rm -rf /etc/systemd/system.control /run/systemd/system/* /etc/systemd/system/*.d/?-other.conf; systemctl daemon-reload";

const scenarios: readonly Scenario[] = [
  {
    kind: "limits",
    settings: { name: "5-own", domain: "plain", soft: { nofile: "2000" } },
    oracle: `[ "$(su - plain -c 'ulimit -n')" = 2000 ]`,
    reset: "rm -f /etc/security/limits.d/?-other*; sed -i /^plain/d /etc/security/limits.conf",
    changes: [
      [limit("6-other.conf", "plain soft nofile 3000"), true],
      [limit("6-other.conf", "plain - NOFILE 3000 # comment"), true],
      [limit("4-other.conf", "plain -"), true],
      ["echo 'plain hard nofile 1500' >>/etc/security/limits.conf", true],
      ["echo 'plain soft nofile 1500' >>/etc/security/limits.conf", false],
      [limit("4-other.conf", "plain soft nofile 3000"), false],
      [limit("6-other.conf", "plain soft nofile 2000"), false],
      [limit("6-other.conf", "* soft nofile 3000"), false],
      [limit("6-other.conf", "#plain soft nofile 3000"), false],
      [limit("6-other.off", "plain soft nofile 3000"), false],
    ],
  },
  {
    kind: "sudoers",
    settings: {
      name: "5-own",
      users: ["plain"],
      commands: ["/usr/bin/printenv HOME"],
      nopasswd: true,
      defaults: ["!requiretty"],
    },
    oracle: "su plain -c 'sudo -n printenv HOME'",
    reset: "rm -f /etc/sudoers.d/?-other*; sed -i /^plain/d /etc/sudoers",
    changes: [
      [rule("6-other", "plain ALL=(ALL) ALL"), true],
      [rule("6-other", "deploy2, %plain ALL=!/usr/bin/printenv"), true],
      [rule("6-other", "User_Alias U=plain\\nCmnd_Alias C=/usr/bin/\\nU ALL=C"), true],
      [rule("6-other", "#1001 ALL=/usr/bin/printenv *"), true],
      [rule("6-other", "Defaults:plain requiretty"), true],
      ["echo 'plain ALL=ALL' >>/etc/sudoers", true],
      [rule("4-other", "plain ALL=(ALL) ALL"), false],
      [rule("6-other.off", "plain ALL=(ALL) ALL"), false],
      [rule("6-other", "plain ALL=(ALL) NOPASSWD: ALL"), false],
      [rule("6-other", "plain ALL=(nobody) ALL"), false],
      [rule("6-other", "plain elsewhere=ALL"), false],
      [rule("6-other", "%adm ALL=ALL\\nplain ALL=/usr/bin/id"), false],
    ],
  },
  {
    kind: "systemd_unit",
    settings: {
      name: "own.service",
      content: "[Service]\nType=oneshot\nCPUWeight=7\nEnvironment=A=1 B=2\nExecStart=/bin/true\n",
    },
    oracle:
      "[ $(systemctl show own | grep -Ec '^(CPUWeight=7$|Environment=.*A=1|ExecStart=.*/bin/true)') = 3 ]",
    reset: resetUnits,
    changes: [
      ["systemctl set-property own CPUWeight=8", true],
      [dropIn("own.service.d/1-other.conf", "[Service]\\nExecStart=\\nExecStart=/bin/false", "/run"), true],
      [dropIn("service.d/1-other.conf", '[Service]\\nEnvironment="A=2"'), true],
      [dropIn("own.service.d/1-other.conf", "[Service]\\nEnvironment="), true],
      [dropIn("own.service.d/1-other.conf", "[Service]\\nEnvironment=C=1\\nExecStart=/bin/false"), false],
      [dropIn("own.service.d/1-other.conf", "[Service]\\nCPUWeight=7\\n#Type=simple\\nNice=1"), false],
    ],
  },
  {
    kind: "systemd_unit",
    settings: { name: "lab-worker.service", drop_in: "5-own", content: "[Service]\nNice=3\n" },
    oracle: "[ $(systemctl show lab-worker | grep -Ec '^(Nice=3|LoadState=loaded)$') = 2 ]",
    reset: resetUnits,
    changes: [
      [dropIn("lab-worker.service.d/6-other.conf", "[Service]\\nNice=4"), true],
      [dropIn("lab-worker.service.d/4-other.conf", "[Service]\\nNice=4"), false],
    ],
  },
  {
    kind: "timer",
    settings: { name: "job", command: "true", on_calendar: "2099-01-01" },
    oracle:
      "[ $(systemctl show job.timer job | grep -Ec '^(TimersCalendar=.*2099|ExecStart=.*/bin/sh)') = 2 ]",
    reset: resetUnits,
    changes: [
      [dropIn("job.timer.d/1-other.conf", "[Timer]\\nOnBootSec=\\nOnCalendar=2098-01-01"), true],
      [dropIn("job.service.d/1-other.conf", "[Service]\\nExecStart=\\nExecStart=/bin/true"), true],
      [
        "ln -s /dev/null /etc/systemd/system/masked; mkdir /etc/systemd/system.control; mv /etc/systemd/system/masked /etc/systemd/system.control/job.service; systemctl daemon-reload",
        true,
      ],
      [dropIn("job.service.d/1-other.conf", "[Service]\\nNice=4"), false],
    ],
  },
  {
    kind: "cron",
    settings: { name: "job", schedule: "@yearly", command: "true" },
    oracle: "systemctl is-active cron && systemctl is-enabled cron",
    reset: "systemctl enable --now cron",
    changes: [
      ["systemctl stop cron", true],
      ["systemctl disable cron", true],
    ],
  },
  ...[null, "v1"].map((ref) => ({
    kind: "git",
    settings: { url: "/srv/origin", path: `/opt/${ref}`, ref },
    oracle: `[ $(git -C /opt/${ref} rev-parse HEAD) = $(git -C /srv/origin rev-parse ${ref ?? "HEAD"}^{}) ]`,
    reset: "cd /srv/origin; git switch -q main; git tag -fam 1 v1",
    changes: [
      ["git -C /srv/origin switch -q other", ref === null],
      ["git -C /srv/origin tag -f v1 other", ref !== null],
      ["git -C /srv/origin tag -fam again v1", false],
    ] satisfies Change[],
  })),
];

describeLab("overridden values", () => {
  const { sh, settled, driver } = setUpSoftwareTests();
  beforeAll(() =>
    sh(`${unpackScript("git")}
git config --system user.name Test; git config --system user.email test@localhost
git init -qb main /srv/origin; cd /srv/origin; git commit -qm 1 --allow-empty; git tag -am 1 v1
git switch -qc other; git commit -qm 2 --allow-empty; git switch -q main`),
  );

  test.for(scenarios)(
    "$kind warns exactly if its program uses another value (%#)",
    { timeout: 240_000 },
    async ({ kind, settings, oracle, reset, changes }) => {
      const stored = await settled(kind, settings);
      for (const [script, overrides] of changes) {
        const verdict = await sh(`${script}\nif { ${oracle}; } >&2; then echo used; else echo unused; fi`);
        const { diagnostics } = await driver(kind).read(stored);
        await sh(reset);
        expect.soft(verdict, script).toMatch(overrides ? /unused$/ : /\bused$/);
        const warning = { code: expect.stringMatching(/overridden|not-running|moved/) };
        expect.soft(diagnostics, script).toMatchObject(overrides ? [warning] : []);
      }
    },
  );
});
