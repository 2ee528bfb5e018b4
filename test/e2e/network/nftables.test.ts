import { describeLab } from "../../support/lab/for-tests.ts";
import { defineFirewallTests } from "./firewall-suite.ts";
import { readExample, replace } from "./network-fixture.ts";

describeLab("a change to nftables", () => {
  defineFirewallTests({
    service: "nftables",
    packages: "nftables netbase",
    example: readExample("nftables"),
    wrongSource: replace("tcp dport", "ip saddr 192.0.2.99 $&"),
  });
});
