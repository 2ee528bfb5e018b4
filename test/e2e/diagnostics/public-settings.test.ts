/** Triggers the refusal of a secret in a setting that every user of the host can read. */
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { defineDiagnosticCases, step } from "./diagnostic-cases.ts";

describeLab("diagnostic codes of public settings", () => {
  const triggers = defineDiagnosticCases(labHosts(1));
  const detail = "every user of the host can read";

  triggers("replace", "secret-exposed", {
    setUp: "echo a >/srv/open",
    settings: 'path = "/srv/open"; regexp = "^a$"; replacement = sensitive("hush")',
    detail,
  });
  triggers("fragments", "secret-exposed", {
    settings: 'path = "/srv/new"; parts = { a = sensitive("hush") }',
    detail,
  });
  triggers("hosts_entry", "secret-exposed", {
    settings: 'name = sensitive("hush"); addresses = ["192.0.2.1"]',
    detail,
  });
  triggers("limits", "secret-exposed", {
    settings: 'name = "a"; domain = sensitive("plain"); soft = { nofile = 1024 }',
    detail,
  });
  triggers("link", "secret-exposed", { settings: 'path = "/srv/new"; target = sensitive("hush")', detail });
  triggers("repository", "secret-exposed", {
    settings: 'name = "a"; url = "https://localhost"; suites = [sensitive("hush")]',
    detail,
  });
  triggers("debconf", "secret-exposed", { settings: 'question = "a/b"; value = sensitive("hush")', detail });
  triggers("flatpak", "secret-exposed", {
    settings: 'name = "com.example.A"; remote = "a"; remote_url = sensitive("/srv/hush")',
    detail,
  });
  triggers("python_environment", "secret-exposed", {
    settings: 'path = "/srv/new"; packages = ["a"]; index_url = sensitive("https://localhost/hush")',
    detail,
  });
  triggers("git", "secret-exposed", {
    settings: 'path = "/srv/new"; url = sensitive("https://localhost/hush")',
    detail,
  });
  triggers("certificate", "secret-exposed", {
    settings: 'path = "/srv/a.crt"; key_path = "/srv/a.key"; common_name = sensitive("hush")',
    detail,
  });
  triggers("sysctl", "secret-exposed", {
    settings: 'name = "kernel.domainname"; live = false; value = sensitive("hush")',
    detail,
  });
  triggers("mount", "secret-exposed", {
    settings: 'path = "/srv/new"; type = "tmpfs"; live = false; source = sensitive("hush")',
    detail,
  });
  triggers("hostname", "secret-exposed", { settings: 'live = false; name = sensitive("hush")', detail });
  triggers("kernel_module", "secret-exposed", {
    settings: 'name = "dummy"; live = false; options = { a = sensitive("hush") }',
    detail,
  });
  triggers("apparmor_profile", "secret-exposed", {
    settings: 'name = "a"; live = false; content = sensitive("profile a {}")',
    detail,
  });
  triggers("user", "secret-exposed", { settings: 'name = "a"; comment = sensitive("hush")', detail });
  triggers("sshd", "secret-exposed", {
    settings: 'name = "a"; settings = { SetEnv = sensitive("A=hush") }',
    detail,
  });
  triggers("ssh_config_option", "secret-exposed", {
    settings: 'host = "a"; name = "User"; value = sensitive("hush")',
    detail,
  });
  triggers("known_host", "secret-exposed", {
    settings:
      'key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGV4YW1wbGUgZXhhbXBsZSBleGFtcGxlIGV4YW1wbGUh"; name = sensitive("hush")',
    detail,
  });
  triggers("cron", "secret-exposed", {
    settings: 'name = "a"; schedule = "@daily"; command = sensitive("hush")',
    detail,
  });
  triggers("timer", "secret-exposed", {
    settings: 'name = "a"; on_calendar = "daily"; command = sensitive("hush")',
    detail,
  });
  triggers("systemd_unit", "secret-exposed", {
    settings: 'name = "a.service"; content = sensitive("[Service]\\nExecStart=/bin/true\\n")',
    detail,
  });
  triggers("download", "secret-exposed", {
    settings: 'path = "/srv/new"; url = "https://localhost/a"',
    after: step("edit", "line", 'path = "/srv/new"; line = sensitive("hush")'),
    detail: "A later edit has a secret",
  });
});
