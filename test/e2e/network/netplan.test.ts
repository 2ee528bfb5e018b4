import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { defineCloudInitTest, defineManagerTests } from "./manager-suite.ts";
import { replace } from "./network-fixture.ts";

describeLab("a change to netplan", () => {
  const fixture = defineManagerTests("netplan", {
    error: replace("addresses:", "adresses:"),
    isChecked: true,
  });

  test.each([
    {
      path: "/etc/netplan/50-cloud-init.yaml",
      content:
        "network: {ethernets: {all-en: {match: {name: 'host*'}, addresses: [ADDRESS], gateway4: GATEWAY}}}\n",
      winner: "/run/systemd/network/10-netplan-all-en.network",
    },
    {
      path: "/etc/systemd/network/05-early.network",
      content: "[Match]\nName=host0\n[Network]\nAddress=ADDRESS\nGateway=GATEWAY\n",
      winner: "/etc/systemd/network/05-early.network",
    },
  ])("names $winner while systemd-networkd prefers it", async ({ path, content, winner }) => {
    const { host, sh, runCommand } = fixture;
    const { address } = host();
    const text = content.replace("ADDRESS", `${address}/25`).replace("GATEWAY", address.replace(/\d+$/, "1"));
    const readStatus = () => sh("networkctl status --lines 0 host0");
    await host().must(`cat >${path} && netplan apply`, text);
    await expect.poll(readStatus, { timeout: 30_000 }).toContain(winner);
    expect(await runCommand(0, ["plan"])).toContain(`${winner} configures the interface instead`);

    await host().must(`rm ${path} && netplan apply`);
    await expect.poll(readStatus, { timeout: 30_000 }).toContain("10-netplan-host0.network");
    expect(await runCommand(0, ["plan"])).not.toContain("Warning");
  });

  defineCloudInitTest(fixture, {
    path: "/etc/netplan/50-cloud-init.yaml",
    content: "network:\n  version: 2\n  ethernets:\n    host0:\n      dhcp4: true\n",
    demote: replace("90-eth0", "10-eth0"),
    probe: "netplan get ethernets.host0.dhcp4 | sed s/true/cloud-init/",
  });
});
