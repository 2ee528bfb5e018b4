/** Triggers the diagnostic codes of firewall rules. */
import { beforeAll, describe } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { installScript } from "../software/software-fixture.ts";
import { defineDiagnosticCases } from "./diagnostic-cases.ts";

describeLab("diagnostic codes of firewall rules", () => {
  const lab = labHosts(1);
  const triggers = defineDiagnosticCases(lab);

  triggers("firewall_rule", "missing-argument", {
    settings: 'protocol = "udp"; source = "10.0.0.0/8"',
    detail: 'This protocol requires "port"',
  });
  triggers("firewall_rule", "conflicting-settings", {
    settings: 'protocol = "vrrp"; port = "112"',
    detail: '"vrrp" has no ports',
  });
  triggers("firewall_rule", "firewall-rule-allows-everything", {
    settings: 'action = "allow"',
    detail: "neither a port nor a source",
  });
  triggers("firewall_rule", "conflicting-settings", {
    settings: 'port = "80"; backend = "ufw"; zone = "public"',
    detail: "Only firewalld has zones",
  });
  triggers("firewall_rule", "firewall-not-found", {
    settings: 'port = "80"; backend = "firewalld"',
    detail: "firewalld is not running",
  });
  triggers("firewall_rule", "host-read-failed", {
    login: "plain",
    settings: 'port = "80"',
    detail: "only root can read the firewall",
  });

  triggers("firewall_rules", "conflicting-settings", {
    settings: 'rules = ["allow 80/tcp"]; backend = "ufw"; zone = "public"',
    detail: "Only firewalld has zones",
  });
  triggers("firewall_rules", "firewall-not-found", {
    settings: 'rules = ["allow 80/tcp"]; backend = "firewalld"',
    detail: "firewalld is not running",
  });

  describe("with nftables and ufw", () => {
    beforeAll(() => lab.hosts[0].must(installScript("nftables ufw")), 300_000);
    const nftables = 'backend = "nftables"';

    triggers("firewall_rule", "firewall-rule-ineffective", {
      settings: 'port = "80"; backend = "ufw"',
      detail: "ufw is disabled on the host",
    });
    triggers("firewall_rule", "port-remains-open", {
      when: "a port range contains the port",
      setUp: "ufw allow 8000:8100/tcp",
      settings: 'port = "8080"; backend = "ufw"; state = "absent"',
      detail: "ufw also allows",
    });
    triggers("firewall_rule", "port-remains-open", {
      when: "a rate limit for both protocols allows the port",
      setUp: "ufw limit 2222",
      settings: 'port = "2222"; backend = "ufw"; state = "absent"',
      detail: "ufw also allows 2222/tcp",
    });
    triggers("firewall_rule", "login-access-removed", {
      settings: `port = "22"; action = "deny"; ${nftables}`,
      detail: "Conn3x logs in on port 22",
    });
    const forwarding = {
      setUp:
        "nft 'table ip published { chain in { type nat hook prerouting priority -100; tcp dport 8081 dnat to 192.0.2.9:80; }; }'",
      detail: "The host forwards port 8081",
      cleanUp: "nft delete table ip published",
    };
    triggers("firewall_rule", "port-bypasses-firewall", {
      ...forwarding,
      settings: `port = "8081"; action = "deny"; ${nftables}`,
    });
    triggers("firewall_rules", "port-bypasses-firewall", {
      ...forwarding,
      settings: `rules = ["deny 8081/tcp"]; ${nftables}`,
    });
    const closing = {
      setUp:
        "echo 'table inet a { chain b { type filter hook input priority 0; policy drop; }; }' >/etc/nftables.conf",
      detail: "do not accept connections to port 22",
      cleanUp: ": >/etc/nftables.conf",
    };
    triggers("service", "guarded-file-rejected", {
      ...closing,
      settings: 'name = "nftables"; running = true',
    });
    triggers("systemd_unit", "guarded-file-rejected", {
      ...closing,
      settings: 'name = "nftables.service"; drop_in = "a"; content = "[Unit]"; running = true',
    });
    triggers("firewall_rules", "firewall-rule-ineffective", {
      settings: 'rules = ["allow 81/tcp"]; backend = "ufw"',
      detail: "ufw is disabled on the host",
    });
    triggers("firewall_rules", "login-access-removed", {
      settings: `rules = ["deny 22/tcp", "allow 22/tcp from 192.0.2.0/24"]; ${nftables}`,
      detail: "Conn3x logs in on port 22",
    });
  });

  describe("with firewalld", () => {
    beforeAll(
      () =>
        lab.hosts[0].must(`set -e; systemctl mask firewalld; ${installScript("firewalld")}
          systemctl reload dbus; systemctl unmask firewalld; systemctl start firewalld
          until firewall-cmd --state; do sleep 1; done
          firewall-cmd --zone=work --change-interface=host0`),
      300_000,
    );

    triggers("firewall_rule", "firewall-zone-unused", { settings: 'port = "80"', detail: 'zone = "work"' });
    triggers("firewall_rules", "firewall-zone-unused", {
      settings: 'rules = ["allow 80/tcp"]',
      detail: 'zone = "work"',
    });
  });
});
