import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { defineFirewallTests } from "./firewall-suite.ts";
import { readExample, removeFirstStep, replace } from "./network-fixture.ts";

describeLab("a change to nftables", () => {
  const { apply, expectRecovery } = defineFirewallTests({
    service: "nftables",
    packages: "nftables netbase",
    example: readExample("nftables"),
    wrongSource: replace("tcp dport", "ip saddr 192.0.2.99 $&"),
  });

  test("restores a removed ruleset file, which the service cannot load", () =>
    expectRecovery(async () =>
      expect(await apply(1, removeFirstStep)).toContain("has rolled the change back"),
    ));
});
