/** Triggers the diagnostic codes of the system settings. The codes that depend on the kernel are in `test/vm`. */
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { unpackScript } from "../software/software-fixture.ts";
import { defineDiagnosticCases } from "./diagnostic-cases.ts";

describeLab("diagnostic codes of system settings", () => {
  const triggers = defineDiagnosticCases(labHosts(1));

  // A container has no access to AppArmor, even if the kernel supports it.
  triggers("apparmor_profile", "apparmor-disabled", {
    setUp: unpackScript("apparmor"),
    settings: 'name = "app"; content = "profile app {\\n}\\n"',
    detail: "cannot load AppArmor profiles",
  });

  triggers("locale", "unknown-locale", {
    settings: 'name = "de_ED.UTF-8"',
    detail: 'Did you mean "de_DE.UTF-8"',
  });
  triggers("locale", "unknown-locale", {
    when: "only the character map is misspelled",
    settings: 'name = "de_DE.UFT-8"',
    detail: 'Did you mean "de_DE.UTF-8"',
  });

  triggers("selinux", "conflicting-settings", {
    settings: 'boolean = "httpd_use_nfs"',
    detail: 'Set both "boolean" and "enabled"',
  });
  triggers("selinux", "selinux-not-found", {
    settings: 'mode = "enforcing"',
    detail: "/etc/selinux/config does not exist",
  });
  const withDisabledSelinux = {
    setUp: "mkdir -p /etc/selinux; echo SELINUX=disabled >/etc/selinux/config",
    cleanUp: "rm /etc/selinux/config",
  };
  triggers("selinux", "selinux-disabled", {
    ...withDisabledSelinux,
    settings: 'mode = "enforcing"',
    detail: 'First apply mode = "permissive"',
  });
  triggers("selinux", "program-not-installed", {
    ...withDisabledSelinux,
    settings: 'files = "/srv/web"; type = "httpd_sys_content_t"',
    detail: "semanage is not installed",
  });
  triggers("selinux", "selinux-mode-requires-reboot", {
    ...withDisabledSelinux,
    settings: 'mode = "permissive"',
    detail: "disabled until the host is rebooted",
  });

  triggers("sysctl", "unknown-kernel-parameter", {
    settings: 'name = "net.ipv4.ip_foward"; value = "1"',
    detail: 'Did you mean "net.ipv4.ip_forward"',
  });
  triggers("sysctl", "kernel-parameter-overridden", {
    setUp: "echo net.ipv4.tcp_sack=1 >>/etc/sysctl.conf",
    settings: 'name = "net.ipv4.tcp_sack"; value = "0"',
    detail: "/etc/sysctl.conf sets net.ipv4.tcp_sack",
  });

  triggers("timezone", "unknown-time-zone", {
    settings: 'name = "Europe/Berln"',
    detail: 'Did you mean "Europe/Berlin"',
  });
});
