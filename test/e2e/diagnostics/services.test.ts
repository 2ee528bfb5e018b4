/** Triggers the diagnostic codes of the kinds that manage services and scheduled jobs. */
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { defineDiagnosticCases } from "./diagnostic-cases.ts";

const unit = "[Service]\\nExecStart=/bin/sleep infinity\\n";

/** Returns a script that installs a unit in the directory that packages use. */
const installUnit = (name: string) =>
  `printf '${unit}' >/lib/systemd/system/${name}.service; systemctl daemon-reload`;

/** Hides the directory by which programs detect systemd, so that the host appears to use SysV init. */
const withoutSystemd = { setUp: "mount -t tmpfs none /run/systemd", cleanUp: "umount /run/systemd" };

describeLab("diagnostic codes of services", () => {
  const triggers = defineDiagnosticCases(labHosts(1));

  const job = 'name = "job"; schedule = "@daily"';
  triggers("cron", "cron-variables-require-file", {
    settings: `${job}; command = "true"; crontab = "root"; environment = { A = "1" }`,
    detail: '"environment" cannot be used with "crontab"',
  });
  triggers("cron", "percent-sign-in-cron-command", {
    settings: `${job}; command = "date +%F"`,
    detail: "first unescaped %",
  });
  const extendsPath = 'command = "true"; environment = { PATH = "/opt/bin:$PATH" }';
  triggers("cron", "unexpanded-variable", { settings: `${job}; ${extendsPath}`, detail: "literally" });
  triggers("timer", "unexpanded-variable", {
    settings: `name = "job"; on_calendar = "daily"; ${extendsPath}`,
    detail: "literally",
  });
  triggers("cron", "unknown-user", {
    settings: `${job}; command = "true"; user = "nosuch"`,
    detail: "The user nosuch does not exist",
  });
  triggers("cron", "cron-directory-not-found", {
    setUp: "mv /etc/cron.d /etc/cron.moved",
    settings: `${job}; command = "true"`,
    detail: "/etc/cron.d does not exist",
    cleanUp: "mv /etc/cron.moved /etc/cron.d",
  });

  triggers("service", "missing-argument", {
    settings: 'name = "lab-web"',
    detail: 'Set at least one of "running"',
  });
  triggers("service", "conflicting-settings", {
    settings: 'name = "lab-web"; masked = true; running = true',
    detail: "A masked service cannot be running",
  });
  triggers("service", "service-not-found", {
    settings: 'name = "lab-wbe"; running = true',
    detail: 'Did you mean "lab-web',
  });
  triggers("service", "service-trigger-active", {
    setUp: "systemd-run --unit=nightly --on-calendar=2099-01-01 sleep 600",
    settings: 'name = "nightly"; running = false',
    detail: "nightly.timer is active",
  });
  triggers("service", "service-masked", {
    setUp: `${installUnit("masked")}; systemctl mask masked`,
    settings: 'name = "masked"; running = true',
    detail: "masked is masked on the host",
  });
  triggers("service", "service-runtime-masked", {
    setUp: `${installUnit("paused")}; systemctl mask --runtime paused`,
    settings: 'name = "paused"; running = true',
    detail: "systemctl unmask --runtime paused",
  });
  triggers("service", "service-enable-unsupported", {
    setUp: "systemd-run --unit=passing sleep 600",
    settings: 'name = "passing"; enabled = true',
    detail: "it is a transient unit",
  });
  triggers("service", "service-alias-not-disableable", {
    settings: 'name = "sshd"; enabled = false',
    detail: "sshd is an alias of ssh.service",
  });
  triggers("service", "service-masking-unsupported", {
    ...withoutSystemd,
    settings: 'name = "cron"; masked = true',
    detail: "only systemd can mask services",
  });
  triggers("service", "service-management-unavailable", {
    setUp: `${withoutSystemd.setUp}; mv /etc/init.d /etc/init.moved`,
    settings: 'name = "lab-web"; running = true',
    detail: /no supported init system was found.* when = host\.facts\.init_system != "none"/s,
    cleanUp: `${withoutSystemd.cleanUp}; mv /etc/init.moved /etc/init.d`,
  });

  triggers("service_action", "service-reload-unsupported", {
    setUp: "systemctl start lab-worker",
    settings: 'name = "lab-worker"; action = "reload"',
    detail: "lab-worker does not support reloading",
  });

  triggers("service_action", "missing-argument", {
    files: {
      "written.tf": `resource "conn3x_service_action" "written" {
  name               = "lab-web"
  action             = "restart"
  restore_on_failure = true
  ssh                = { address = "127.0.0.1" }
}`,
    },
    detail: "Set restore_name",
  });

  triggers("systemd_unit", "systemd-not-running", {
    ...withoutSystemd,
    settings: `name = "new.service"; content = "${unit}"`,
    detail: "new.service requires systemd",
  });
  triggers("systemd_unit", "unit-is-alias-or-link", {
    settings: `name = "sshd.service"; content = "${unit}"`,
    detail: "sshd.service in /etc/systemd/system is a symbolic link",
  });
  triggers("systemd_unit", "template-unit-requires-instance", {
    settings: `name = "new@.service"; content = "${unit}"; running = true`,
    detail: "without an instance name",
  });
  triggers("systemd_unit", "unit-enable-unsupported", {
    settings: `name = "new.service"; content = "${unit}"; enabled = true`,
    detail: "Add an [Install] section",
  });
  triggers("systemd_unit", "drop-in-unit-not-found", {
    settings: 'name = "lab-wbe.service"; drop_in = "nice"; content = "[Service]\\nNice=1\\n"',
    detail: 'Did you mean "lab-web',
  });

  triggers("systemd_unit", "home-directory-not-found", {
    settings: `name = "new.service"; content = "${unit}"; user_scope = "nobody"`,
    detail: "the user nobody or its home directory does not exist",
  });

  triggers("timer", "home-directory-not-found", {
    settings: 'name = "job"; command = "true"; on_calendar = "daily"; user_scope = "nobody"',
    detail: "the user nobody or its home directory does not exist",
  });
  triggers("timer", "conflicting-settings", {
    settings: 'name = "job"; command = "true"; on_calendar = "daily"; user = "root"; user_scope = "plain"',
    detail: "always runs as that user",
  });
  triggers("timer", "missing-argument", {
    settings: 'name = "job"; command = "true"',
    detail: "A timer requires a schedule",
  });
});
