import { describeLab } from "../../support/lab/for-tests.ts";
import { defineFirewallTests } from "./firewall-suite.ts";
import { readExample, replace } from "./network-fixture.ts";

const rules = `<<-END
      *filter
      :INPUT DROP
      :FORWARD DROP
      :OUTPUT ACCEPT
      -A INPUT -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT
      -A INPUT -p tcp --dport 22 -j ACCEPT
      -A INPUT -p tcp --dport 443 -j ACCEPT
      COMMIT
    END`;

describeLab("a change to netfilter-persistent", () => {
  defineFirewallTests({
    service: "netfilter-persistent",
    // The tests read the live rules with nft, because iptables uses the same kernel interface.
    packages: "iptables-persistent nftables",
    example: readExample("nftables")
      .replace("/etc/nftables.conf", "/etc/iptables/rules.v4")
      .replace(/<<-END.*END/s, rules)
      .replaceAll('"nftables"', '"netfilter-persistent"')
      .replace('"reload"', '"restart"'),
    wrongSource: replace("-p tcp", "-s 192.0.2.99 $&"),
  });
});
