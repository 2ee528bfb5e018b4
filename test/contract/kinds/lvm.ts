import type { KindContract } from "../kind-contract.ts";
import { labOwnershipCases } from "../lab-ownership-cases.ts";

/** Without the device mapper, new volumes cannot be zeroed. */
const settings = {
  name: "ours",
  devices: ["/dev/lab/a", "/dev/lab/b"],
  volumes: { one: "8M" },
  lvcreate_options: ["-Zn"],
};
const prepare = "wipefs -a /dev/lab/*";

export const contract: KindContract = {
  type: "conn3x_lvm",
  labTest: "system/storage-contract.test.ts",
  valid: settings,
  invalid: [
    [{ name: "-f" }, "name"],
    [{ devices: ["sdb"] }, "devices"],
    [{ devices: ["/dev/a", "/dev/a"] }, "devices"],
    [{ volumes: { a: "77" } }, "volumes"],
    [{ volumes: { a: "+50%VG" } }, "volumes"],
    [{ lvcreate_options: [""] }, "lvcreate_options"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  labLife: [
    {
      prepare: () => prepare,
      settings: () => settings,
      known: "name",
      edited: () => ({ ...settings, volumes: { one: "12M" } }),
      another: () => ({ ...settings, name: "other", devices: ["/dev/lab/c"] }),
      drift: { script: () => "lvremove -y ours/one", paths: ['volumes["one"]'] },
      proof: () => "lvs ours/one | grep ' 8.00m'",
      vanish: () => "vgremove -y ours",
      staysWhenRemoved: true,
    },
  ],
  owned: labOwnershipCases(
    { prepare, settings },
    {
      devices: ["vgreduce ours /dev/lab/b", "! pvs /dev/lab/b | grep ours"],
      volumes: ["lvremove -y ours/one", "! lvs ours/one"],
    },
  ),
};
