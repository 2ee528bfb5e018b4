import type { KindContract } from "../kind-contract.ts";
import { labOwnershipCases } from "../lab-ownership-cases.ts";

const settings = { path: "/var/swap1", size: "1M", priority: 5 };

export const contract: KindContract = {
  type: "conn3x_swap",
  labTest: "../vm/storage.test.ts",
  valid: settings,
  invalid: [
    [{ path: "swap" }, "path"],
    [{ size: "768" }, "size"],
    [{ size: "1G", path: "/dev/sdb" }, "size"],
    [{ priority: 40000 }, "priority"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  labLife: [
    {
      settings: () => settings,
      known: "path",
      edited: () => ({ ...settings, size: "2M" }),
      another: () => ({ ...settings, path: "/var/swap2" }),
      drift: { script: () => "swapoff /var/swap1", paths: ["active"] },
      proof: () =>
        `[ "$(stat -c '%a %s' /var/swap1)" = '600 1048576' ] && grep /var/swap1 /proc/swaps && grep -x '/var/swap1 none swap sw,pri=5 0 0' /etc/fstab`,
      vanish: () => "swapoff /var/swap1; rm -f /var/swap1",
    },
  ],
  owned: labOwnershipCases(
    { settings: { ...settings, active: true } },
    {
      size: ["truncate -s 3M /var/swap1", "[ $(stat -c %s /var/swap1) = 3145728 ]"],
      priority: ["sed -i s/pri=5/pri=7/ /etc/fstab", "grep pri=7 /etc/fstab"],
      active: ["swapoff /var/swap1", "! grep /var/swap1 /proc/swaps"],
    },
  ),
};
