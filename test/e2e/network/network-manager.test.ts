import { describeLab } from "../../support/lab/for-tests.ts";
import { defineCloudInitTest, defineManagerTests } from "./manager-suite.ts";
import { replace } from "./network-fixture.ts";

describeLab("a change to NetworkManager", () => {
  const fixture = defineManagerTests("NetworkManager", {
    error: replace("[ipv4]", "[ipv4"),
    isChecked: false,
  });
  defineCloudInitTest(fixture, {
    path: "/etc/NetworkManager/system-connections/cloud-init-host0.nmconnection",
    content: `[connection]
id=cloud-init host0
type=ethernet
autoconnect-priority=120

[ipv4]
method=manual
address1=ADDRESS/25
gateway=GATEWAY
`,
    demote: replace("autoconnect-priority=999", ""),
    probe: "nmcli -g NAME connection show --active",
  });
});
