/** Triggers the diagnostic codes of users, groups and sudoers rules. */
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { defineDiagnosticCases } from "./diagnostic-cases.ts";

describeLab("diagnostic codes of accounts", () => {
  const triggers = defineDiagnosticCases(labHosts(1));

  triggers("group", "gid-in-use", {
    settings: 'name = "team"; gid = 1001',
    detail: "The group plain already has the GID 1001",
  });
  triggers("group", "group-in-use", {
    settings: 'name = "plain"; state = "absent"',
    detail: "it is the primary group of plain",
  });
  triggers("group", "account-needed-by-dpkg", {
    settings: 'name = "crontab"; state = "absent"',
    detail: "statoverride for crontab on /usr/bin/crontab",
  });
  triggers("user", "account-needed-by-dpkg", {
    setUp: "useradd spooler; dpkg-statoverride --add root spooler 2755 /opt/spool",
    settings: 'name = "spooler"; state = "absent"',
    detail: "statoverride for spooler on /opt/spool",
  });
  triggers("user", "cron-file-needs-user", {
    setUp: "useradd reports; printf '@daily reports true\\n0 1 * * * root true\\n' >/etc/cron.d/nightly",
    settings: 'name = "reports"; state = "absent"',
    detail: "/etc/cron.d/nightly has a job of reports",
  });
  triggers("group", "login-access-removed", {
    setUp: "groupadd -U deploy admins",
    settings: 'name = "admins"; members = []',
    detail: "removes that user from the group admins",
  });

  const rule = 'name = "rule"; users = ["plain"]; commands = ["/bin/true"]';
  triggers("sudoers", "conflicting-settings", {
    settings: `${rule}; content = "plain ALL = /bin/true"`,
    detail: 'The settings "content" and',
  });
  triggers("sudoers", "missing-argument", {
    settings: 'name = "rule"; users = ["plain"]',
    detail: '"commands" is missing',
  });
  triggers("sudoers", "sudoers-rule-rejected", {
    settings: 'name = "rule"; content = "plain ALL /bin/true\\n"',
    detail: "visudo rejected /etc/sudoers.d/rule",
  });
  triggers("sudoers", "sudoers-rule-ineffective", {
    setUp: "sed -i.saved 's,^@includedir.*,@include /etc/sudoers.d/deploy,' /etc/sudoers",
    settings: rule,
    detail: "so sudo ignores this rule",
    cleanUp: "mv /etc/sudoers.saved /etc/sudoers",
  });
  triggers("sudoers", "login-access-removed", {
    settings: 'name = "deploy"; state = "absent"',
    detail: "Conn3x logs in as deploy",
  });

  triggers("user", "uid-in-use", {
    settings: 'name = "alice"; uid = 1001',
    detail: "The user plain already has the UID 1001",
  });
  triggers("user", "user-in-use", {
    setUp: "useradd busy; systemd-run -q -u busy -p Type=exec --uid busy sleep infinity",
    settings: 'name = "busy"; uid = 2000',
    detail: "cannot change the UID of the user busy while it has running processes",
  });
  triggers("user", "missing-argument", {
    settings: 'name = "alice"; force_password_change = true',
    detail: "the hash of a temporary password",
  });
  triggers("user", "unknown-group", {
    settings: 'name = "alice"; groups = ["stafff"]',
    detail: 'Did you mean "staff"',
  });
  triggers("user", "login-shell-not-found", {
    settings: 'name = "alice"; shell = "/bin/bahs"',
    detail: 'Did you mean "/bin/bash"',
  });
  // The lab has no NSS module for a directory service, so a wrapper of getent adds the user.
  triggers("user", "user-not-local", {
    setUp: `cat >/usr/local/sbin/getent <<'END'
#!/bin/sh
case "$*" in passwd*remote*) echo remote:x:5000:100::/home/remote:/bin/sh ;; esac
exec /usr/bin/getent "$@"
END
chmod +x /usr/local/sbin/getent`,
    settings: 'name = "remote"; comment = "Remote"',
    detail: "comes from a directory service",
    cleanUp: "rm /usr/local/sbin/getent",
  });
  triggers("user", "login-access-removed", {
    settings: 'name = "deploy"; shell = "/usr/sbin/nologin"',
    detail: "Conn3x logs in as deploy",
  });
});
