/** Tests swap space and active logical volumes on virtual disks. */
import { beforeEach, describe, expect, test } from "vitest";
import { labContractSuite } from "../e2e/lab-contract.ts";
import { setUpSystemTestsOn } from "../e2e/system/system-fixture.ts";
import { describeVm, reserveVm } from "../support/lab/vm/for-tests.ts";

describeVm("storage", () => {
  const { lab, must, cat, settled, again, planText, applyText, removed, imported } = setUpSystemTestsOn(
    reserveVm(),
  );
  const [a, b] = ["/dev/lab/a", "/dev/lab/b"];

  describe("on blank disks", () => {
    beforeEach(async () => void (await must(`swapoff -a; wipefs -af ${a} ${b}; : >/etc/fstab`)));

    describe("swap", () => {
      test.each([
        [{ path: "/etc/passwd", size: "1M" }, "not a swap file"],
        [{ path: a }, "already contains data (ext2)"],
      ])("%j is not formatted", async (settings, text) => {
        await must(`mkfs.ext2 ${a} 4M`);
        expect(await planText("swap", settings)).toContain(text);
      });

      test("writes one fstab entry per swap area and keeps the existing source name", async () => {
        await must(`mkswap -L old ${a}; echo 'LABEL=old swap swap discard 0 0' >/etc/fstab`);
        await settled("swap", { path: a, active: false });
        await settled("swap", { path: b, priority: 0 });
        expect(await cat("/etc/fstab")).toBe(
          `LABEL=old swap swap discard,noauto 0 0\n${b} none swap sw,pri=0 0 0\n`,
        );
        expect(await imported("swap", b)).toMatchObject({ priority: 0 });
      });

      test("keeps the old swap file in use if the new size does not fit", async () => {
        await must(`mkdir /small; mkfs.ext4 -b 4096 ${a} 16M && mount ${a} /small`);
        const small = { path: "/small/swap", size: "1M" };
        const made = await settled("swap", small);
        expect(await applyText("swap", { ...small, size: "32M" }, made)).toMatch(/has only \d+ MiB free/);
        expect(await again("swap", small, made)).toBe("none");
        await removed("swap", made);
        expect(await must("ls -A /small && umount /small")).toBe("lost+found\n");
      });
    });

    test.each([
      ["sync", "async"],
      ["lazytime", "nolazytime"],
      ["nosymfollow", "symfollow"],
      ["errors=remount-ro", "errors=panic"],
      ["commit=20", "commit=60"],
    ])("restores the mount option %s after a remount with %s", async (option, byHand) => {
      const settings = { path: "/mnt/data", source: a, type: "ext4", options: [option] };
      await must(`mkfs.ext4 ${a} 16M`);
      const made = await settled("mount", settings);
      await must(`mount -o remount,${byHand} /mnt/data && ! findmnt -O +${option} /mnt/data`);
      expect(await again("mount", settings, made)).toBe("update");
      const repaired = await settled("mount", settings, made);
      await must(`findmnt -O +${option} /mnt/data`);
      await removed("mount", repaired);
    });

    test("activates an inactive volume before it grows the volume and its file system", async () => {
      const group = { name: "data", devices: [a], volumes: { one: "16M" }, on_remove: "delete" };
      const made = await settled("lvm", group);
      await must("mkfs.ext4 -b 4096 /dev/data/one && lvchange -an data/one");
      expect(await again("lvm", group, made)).toBe("update");
      const active = await settled("lvm", group, made);
      await must("test -b /dev/data/one && lvchange -an data/one");
      const grown = await settled("lvm", { ...group, volumes: { one: "32M" } }, active);
      await must("dumpe2fs -h /dev/data/one | grep 'Block count: *8192$'");
      await removed("lvm", grown);
      await must(`! blkid -p ${a}`);
    });
  });

  labContractSuite(lab, import.meta.filename);
});
