import type { KindContract } from "../kind-contract.ts";
import { labOwnershipCases } from "../lab-ownership-cases.ts";

const settings = { name: "dummy", options: { numdummies: "2" } };

export const contract: KindContract = {
  type: "conn3x_kernel_module",
  labTest: "../vm/kernel.test.ts",
  valid: settings,
  invalid: [
    [{ name: "dummy.ko" }, "name"],
    [{ state: "absent" }, "state"],
    [{ options: { a: "1\ninstall x y" } }, "options"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  labLife: [
    {
      settings: () => settings,
      known: "name",
      edited: () => ({ ...settings, state: "blocked" }),
      another: () => ({ name: "nbd" }),
      drift: { script: () => "rmmod dummy", paths: ["state"] },
      proof: () =>
        "[ -d /sys/module/dummy ] && grep -rx dummy /etc/modules-load.d && modprobe -c | grep numdummies | tail -n 1 | grep =2",
      vanish: () => "rm -f /etc/mod*.d/*conn3x-dummy.conf",
    },
  ],
  owned: labOwnershipCases(
    {
      settings: { ...settings, state: "loaded" },
      // The previous case may leave the module loaded with other parameters, which the first apply would warn about.
      prepare: "modprobe -r dummy && rm -f /etc/mod*.d/*conn3x-dummy.conf",
    },
    {
      state: ["rmmod dummy", "! [ -d /sys/module/dummy ]"],
      options: ["sed -i s/=2/=3/ /etc/modprobe.d/zz-conn3x-dummy.conf", "modprobe -c | grep numdummies=3"],
    },
  ),
};
