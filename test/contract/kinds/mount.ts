import type { KindContract } from "../kind-contract.ts";
import { labOwnershipCases } from "../lab-ownership-cases.ts";

const settings = { path: "/mnt/contract", source: "tmpfs", type: "tmpfs", options: ["size=1M", "noexec"] };

export const contract: KindContract = {
  type: "conn3x_mount",
  labTest: "system/storage-contract.test.ts",
  valid: settings,
  invalid: [
    [{ path: "~/data" }, "path"],
    [{ source: "-o" }, "source"],
    [{ source: "relative", options: ["bind"] }, "source"],
    [{ type: "x y" }, "type"],
    [{ options: ["ro,nodev"] }, "options"],
    [{ options: ["password=x"] }, "options"],
    [{ options: ["move"] }, "options"],
    [{ pass: 1.5 }, "pass"],
    [{ path: "/", mounted: false }, "path"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  labLife: [
    {
      settings: () => settings,
      known: "path",
      edited: () => ({ ...settings, options: ["size=2M"] }),
      another: () => ({ ...settings, path: "/mnt/another" }),
      drift: { script: () => "mount -o remount,exec /mnt/contract", paths: ["options[1]"] },
      proof: () => "findmnt -O noexec,size=1024k /mnt/contract && findmnt --fstab -O noexec /mnt/contract",
      vanish: () => "umount /mnt/contract; sed -i /contract/d /etc/fstab",
    },
  ],
  owned: labOwnershipCases(
    { settings: { ...settings, pass: 0, mounted: true } },
    {
      source: ["sed -i '/contract/s/^tmpfs/theirs/' /etc/fstab", "grep ^theirs /etc/fstab"],
      type: [
        "sed -i '/contract/s/ tmpfs / ramfs /' /etc/fstab",
        "grep ramfs /etc/fstab && findmnt -t tmpfs /mnt/contract",
      ],
      options: ["mount -o remount,ro /mnt/contract", "findmnt -O ro /mnt/contract"],
      pass: ["sed -i '/contract/s/0$/2/' /etc/fstab", "grep 'contract.*2$' /etc/fstab"],
      mounted: ["umount /mnt/contract", "! findmnt /mnt/contract"],
    },
  ),
};
