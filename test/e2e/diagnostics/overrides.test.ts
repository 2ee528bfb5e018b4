/** Triggers the warnings about values that the owning program does not use. */
import { expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { unpackScript } from "../software/software-fixture.ts";
import { defineDiagnosticCases } from "./diagnostic-cases.ts";

/** Applies the settings, and plans them again after the change on the host. */
const unchanged = (settings: string) => ({ earlier: settings, settings });

describeLab("diagnostic codes of overridden values", () => {
  const lab = labHosts(1);
  const triggers = defineDiagnosticCases(lab);

  test.for([{ name: "embedded", program: undefined }, ...findEngines().slice(0, 1)])(
    "a unit warns only about a drop-in that no step declares, with the $name engine",
    { timeout: 120_000 },
    async ({ name, program }) => {
      const unit = `own-${name}.service`;
      const { run } = createCircuitFixture(
        lab,
        `step "unit" {\nsystemd_unit {\nname = "${unit}"\ncontent = "[Service]\\nExecStart=/bin/true\\nNice=1\\nUMask=077\\n"\n}\n}
step "nice" {\nsystemd_unit {\nname = "${unit}"\ndrop_in = "a"\ncontent = "[Service]\\nNice=2\\n"\n}\n}`,
      );
      const option = program === undefined ? "" : ` -engine=${program}`;
      await run(`apply -auto-approve${option}`);
      await lab.hosts[0]!.must(
        `printf '[Service]\\nUMask=022\\n' >/etc/systemd/system/${unit}.d/b.conf; systemctl daemon-reload`,
      );
      expect((await run(`plan${option}`)).match(/\w\.conf overrides/g)).toEqual(["b.conf overrides"]);
    },
  );

  triggers("hosts_entry", "host-alias-overridden", {
    when: "in the first plan",
    setUp: "echo '127.0.1.1 shop' >>/etc/hosts",
    settings: 'name = "shop.test"; addresses = ["192.0.2.1"]; aliases = ["shop"]',
    detail: "maps shop to 127.0.1.1",
  });
  const mail = 'name = "mail.test"; addresses = ["192.0.2.2"]; aliases = ["mail"]';
  triggers("hosts_entry", "host-alias-overridden", {
    when: "in a refresh",
    earlier: mail,
    drift: "sed -i '1i 127.0.1.1 mail' /etc/hosts; getent hosts mail | head -n 1 | grep ^127.0.1.1",
    settings: mail,
    detail: "Line 1 of /etc/hosts maps mail to 127.0.1.1",
  });

  triggers("hosts_entry", "hosts-file-rewritten", {
    setUp: `echo "# Your system has configured 'manage_etc_hosts' as True." >>/etc/hosts`,
    settings: 'name = "cloud.test"; addresses = ["192.0.2.3"]',
    detail: "cloud-init rewrites /etc/hosts",
  });

  triggers("limits", "limit-overridden", {
    ...unchanged('name = "50-a"; domain = "plain"; soft = { nofile = 2000 }'),
    drift: `echo 'plain - nofile 3000' >/etc/security/limits.d/60-b.conf; [ "$(su - plain -c 'ulimit -n')" = 3000 ]`,
    detail: "/etc/security/limits.d/60-b.conf sets another soft limit for nofile",
  });
  triggers("sudoers", "sudoers-rule-overridden", {
    ...unchanged('name = "50-a"; users = ["plain"]; commands = ["/usr/bin/id"]; nopasswd = true'),
    drift: `echo '%plain ALL=(ALL) ALL' >/etc/sudoers.d/60-b; if su plain -c 'sudo -n id'; then exit 1; fi`,
    detail: "allows one of its commands with password. Check /etc/sudoers.d/60-b",
  });
  triggers("systemd_unit", "unit-overridden", {
    ...unchanged('name = "lab-web.service"; drop_in = "a"; content = "[Service]\\nNice=1\\n"'),
    drift: `systemctl set-property lab-web CPUWeight=5; printf '[Service]\\nNice=2\\n' >/etc/systemd/system/lab-web.service.d/b.conf`,
    detail: "lab-web.service.d/b.conf overrides the setting Nice",
  });
  triggers("timer", "unit-overridden", {
    ...unchanged('name = "job"; command = "true"; on_calendar = "2099-01-01"'),
    drift: `cd /etc/systemd/system; mkdir job.timer.d; printf '[Timer]\\nOnCalendar=\\nOnCalendar=2098-01-01\\n' >job.timer.d/a.conf`,
    detail: "job.timer.d/a.conf overrides the setting OnCalendar",
  });
  triggers("cron", "cron-not-running", {
    ...unchanged('name = "a"; schedule = "@daily"; command = "true"'),
    drift: "systemctl stop cron",
    detail: "is not running",
    cleanUp: "systemctl start cron",
  });
  triggers("file", "file-name-ignored", {
    settings: 'path = "/etc/sudoers.d/app.conf"; content = ""',
    detail: "sudo skips files",
  });
  triggers("file", "network-file-overridden", {
    ...unchanged('path = "/etc/systemd/network/20-late.network"; content = "[Match]\\nName=host0\\n"'),
    detail: "/etc/systemd/network/10-host0.network configures the interface instead",
    cleanUp: "rm /etc/systemd/network/20-late.network",
  });
  triggers("git", "git-ref-moved", {
    setUp: `${unpackScript("git")}
git config --system user.name Test; git config --system user.email test@localhost
git init -q /srv/origin; cd /srv/origin; git commit -qm 1 --allow-empty; git tag -am 1 v1`,
    ...unchanged('url = "/srv/origin"; path = "/opt/tag"; ref = "v1"'),
    drift: "cd /srv/origin; git commit -qm 2 --allow-empty; git tag -fam 2 v1",
    detail: "The reference now points to commit",
  });
});
