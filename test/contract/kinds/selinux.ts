import type { KindContract } from "../kind-contract.ts";
import { labOwnershipCases } from "../lab-ownership-cases.ts";

const settings = { port: "8090/tcp", type: "http_port_t" };
const ports = "/var/lib/selinux/default/active/ports.local";
const retype = "semanage port -m -t ftp_port_t -p tcp 8090";

export const contract: KindContract = {
  type: "conn3x_selinux",
  labTest: "../vm/selinux.test.ts",
  valid: settings,
  invalid: [
    [{ port: "9999" }, "port"],
    [{ port: "70000/tcp" }, "port"],
    [{ type: "a b" }, "type"],
    [{ type: null }, "type"],
    [{ enabled: true }, "enabled"],
    [{ mode: "strict", port: null, type: null }, "mode"],
    [{ boolean: "x y", port: null }, "boolean"],
    [{ files: "relative", port: null }, "files"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  labLife: [
    {
      settings: () => settings,
      known: "port",
      edited: () => ({ ...settings, type: "ssh_port_t" }),
      another: () => ({ ...settings, port: "6000-6010/udp" }),
      drift: { script: () => retype, paths: ["type"] },
      proof: () => `grep 'tcp 8090 .*:http_port_t:' ${ports}`,
      vanish: () => "semanage port -d -p tcp 8090",
    },
  ],
  owned: [
    ...labOwnershipCases({ settings }, { type: [retype, `grep ftp_port_t ${ports}`] }),
    ...labOwnershipCases(
      { settings: { mode: "enforcing" } },
      { mode: ["setenforce 0", "grep 0 /sys/fs/selinux/enforce"] },
    ),
    ...labOwnershipCases(
      { settings: { boolean: "httpd_use_nfs", enabled: true } },
      { enabled: ["setsebool httpd_use_nfs off", "grep 0 /sys/fs/selinux/booleans/httpd_use_nfs"] },
    ),
  ],
};
