/** Starts nftables with stored rules that no step manages, so that no handler is involved. */
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { installPackages } from "../../support/lab/network-managers.ts";
import { createManagerFixture } from "./manager-suite.ts";
import { type Edit, readExample } from "./network-fixture.ts";

const start: Edit = () => /^step "firewall".*?^}\n/ms.exec(readExample("nftables"))![0];

describeLab("a step that starts nftables", () => {
  const fixture = createManagerFixture("systemd-networkd", "", installPackages("nftables"));
  const { sh, apply, expectRecovery, expectKept, expectNoLateRollback } = fixture;
  const storeRule = (rule: string) =>
    sh(
      `echo 'flush ruleset; table inet filter { chain input { type filter hook input priority 0; ${rule}; }; }' >/etc/nftables.conf`,
    );

  test.each(["the embedded engine", "plain OpenTofu"] as const)(
    "is rolled back with %s if the rules block the controller",
    async (runner) => {
      await storeRule("ip saddr 10.0.0.0/8 drop");
      await expectRecovery(async () => expect(await apply(1, start, runner)).toContain("The host is back"), {
        reboots: true,
      });
    },
  );

  test("is kept if the rules accept the controller", async () => {
    await storeRule("tcp dport 8443 drop");
    expect(await expectKept(start, "ActiveState=active")).not.toContain("Warning");
    await expectNoLateRollback();
  });

  test("writes the drop-in of a systemd_unit step before it starts the service", async () => {
    await sh("systemctl stop nftables");
    await storeRule("tcp dport 8443 drop");
    const settings = 'name = "nftables.service"\ndrop_in = "a"\ncontent = "[Unit]\\nDescription=Edited\\n"';
    await apply(0, () => `step "unit" {\nsystemd_unit {\n${settings}\nrunning = true\n}\n}\n`);
    expect(await sh("systemctl show nftables -p Description -p ActiveState --value")).toBe("Edited\nactive");
  });
});
