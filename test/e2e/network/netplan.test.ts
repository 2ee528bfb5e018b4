import { describeLab } from "../../support/lab/for-tests.ts";
import { defineCloudInitTest, defineManagerTests } from "./manager-suite.ts";
import { replace } from "./network-fixture.ts";

describeLab("a change to netplan", () => {
  const fixture = defineManagerTests("netplan", {
    error: replace("addresses:", "adresses:"),
    isChecked: true,
  });
  defineCloudInitTest(fixture, {
    path: "/etc/netplan/50-cloud-init.yaml",
    content: "network:\n  version: 2\n  ethernets:\n    host0:\n      dhcp4: true\n",
    demote: replace("90-eth0", "10-eth0"),
    probe: "netplan get ethernets.host0.dhcp4 | sed s/true/cloud-init/",
  });
});
