import type { KindContract } from "../kind-contract.ts";
import { labOwnershipCases } from "../lab-ownership-cases.ts";

const settings = { name: "net.core.somaxconn", value: "500" };
const file = "/etc/sysctl.d/zz-conn3x.conf";

export const contract: KindContract = {
  type: "conn3x_sysctl",
  labTest: "system/kernel.test.ts",
  valid: settings,
  invalid: [
    [{ name: "../etc/passwd" }, "name"],
    [{ name: "net.ipv4.conf.*.rp_filter" }, "name"],
    [{ value: "true" }, "value"],
    [{ value: "1\nkernel.sysrq = 1" }, "value"],
    [{ file: "/etc/sysctl.conf" }, "file"],
    [{ path: "/etc/passwd" }, "path"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  labLife: [
    {
      settings: () => settings,
      known: "name",
      edited: () => ({ ...settings, value: "600" }),
      another: () => ({ ...settings, name: "net.ipv4.tcp_keepalive_time" }),
      drift: { script: () => "sysctl -w net.core.somaxconn=77", paths: ["value"] },
      proof: () => `[ $(sysctl -n net.core.somaxconn) = 500 ] && grep -x 'net.core.somaxconn = 500' ${file}`,
      vanish: () => `rm -f ${file}`,
    },
  ],
  owned: labOwnershipCases(
    { settings, beside: { ignore_missing: true } },
    { value: ["sysctl -w net.core.somaxconn=77", "[ $(sysctl -n net.core.somaxconn) = 77 ]"] },
  ),
};
