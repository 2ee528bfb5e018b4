import { describeLab } from "../../support/lab/for-tests.ts";
import { defineCloudInitTest, defineManagerTests } from "./manager-suite.ts";
import { replace } from "./network-fixture.ts";

describeLab("a change to systemd-networkd", () => {
  const fixture = defineManagerTests("systemd-networkd", {
    error: replace("[Network]", "[Network"),
    isChecked: false,
  });
  defineCloudInitTest(fixture, {
    path: "/etc/systemd/network/10-cloud-init-host0.network",
    content: "[Match]\nName=host0\n[Network]\nAddress=ADDRESS/25\nGateway=GATEWAY\n",
    demote: replace("05-eth0", "10-eth0"),
    probe: "networkctl status --lines=0 host0",
  });
});
