import type { KindContract } from "../kind-contract.ts";
import { labOwnershipCases } from "../lab-ownership-cases.ts";

const settings = { device: "/srv/a.img", type: "ext4", label: "one" };
const prepare = "rm -f /srv/a.img; truncate -s 8M /srv/a.img";

export const contract: KindContract = {
  type: "conn3x_filesystem",
  labTest: "system/storage-contract.test.ts",
  valid: settings,
  invalid: [
    [{ device: "sdb" }, "device"],
    [{ type: "ext5" }, "type"],
    [{ label: "a b" }, "label"],
    [{ label: "thirteen-char", type: "xfs" }, "label"],
    [{ grow: true, type: "vfat" }, "grow"],
    [{ mkfs_options: [""] }, "mkfs_options"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  labLife: [
    {
      prepare: () => `${prepare} /srv/b.img`,
      settings: () => settings,
      known: "device",
      edited: () => ({ ...settings, label: "two" }),
      another: () => ({ ...settings, device: "/srv/b.img" }),
      drift: { script: () => "e2label /srv/a.img theirs", paths: ["label"] },
      proof: () => '[ "$(e2label /srv/a.img)" = one ]',
      vanish: () => "wipefs -a /srv/a.img",
      staysWhenRemoved: true,
    },
  ],
  owned: labOwnershipCases(
    { prepare, settings: { ...settings, grow: true } },
    {
      type: [
        'mkfs.ext2 -F -L one -U "$(blkid -p -o value -s UUID /srv/a.img)" /srv/a.img',
        "blkid -p /srv/a.img | grep ext2",
      ],
      label: ["e2label /srv/a.img theirs", "e2label /srv/a.img | grep theirs"],
      grow: ["truncate -s 100M /srv/a.img", "dumpe2fs -h /srv/a.img | grep 'Block count: *8192$'"],
    },
  ),
};
