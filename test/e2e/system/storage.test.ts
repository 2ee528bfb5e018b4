/**
 * Tests mounts, file systems and LVM on loop devices. Volumes are not activated, because that would affect the test
 * machine. The tests in `test/vm` cover active volumes and swap.
 */

import { beforeEach, describe, expect, test } from "vitest";
import type { AppliedInstance } from "../../../src/sdk/testing/engine-simulator.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { setUpStorageDevices, setUpSystemTests } from "./system-fixture.ts";

describeLab("storage kinds", () => {
  const fixture = setUpSystemTests();
  const {
    must,
    settled,
    object,
    driver,
    problem,
    planText,
    refreshedPlanErrors,
    applyText,
    forcedApplyErrors,
    removed,
    imported,
  } = fixture;
  const [a, b] = ["/dev/lab/a", "/dev/lab/b"];
  const blank = setUpStorageDevices(fixture, "lvm2 xfsprogs dosfstools");

  describe("mount", () => {
    beforeEach(async () => void (await blank()));
    const tmpfs = { source: "tmpfs", type: "tmpfs" };
    const bind = { type: "none", options: ["bind"] };

    test("recognizes a device by any of its names, and restores the old mount if a new one fails", async () => {
      const { uuid } = object(await settled("filesystem", { device: a, type: "ext4" }));
      const data = {
        path: "/mnt/data",
        source: `UUID=${uuid}`,
        type: "ext4",
        options: ["noatime", "nofail"],
        pass: 2,
      };
      const made = await settled("mount", data);
      expect(await imported("mount", data.path)).toMatchObject({
        source: data.source,
        options: data.options,
      });
      expect(await planText("mount", { ...data, path: "/mnt/twice" })).toContain(
        "is already mounted on /mnt/data",
      );
      const id = await must("touch /mnt/data/kept; findmnt -no ID /mnt/data");
      const renamed = await settled("mount", { ...data, source: a, options: ["ro"] }, made);
      expect(await must("findmnt -no ID -O ro,relatime /mnt/data")).toBe(id);
      expect(await applyText("mount", { ...data, source: b }, renamed)).toContain(
        "previous file system was mounted again",
      );
      expect(await must("ls /mnt/data/kept; cat /etc/fstab")).toBe(
        `/mnt/data/kept\n# theirs\n${a} /mnt/data ext4 ro 0 2\n`,
      );
      await removed("mount", renamed);
      await must("! [ -e /mnt/data ]");
    });

    test("reports a misspelled option and creates neither an fstab entry nor a mount point", async () => {
      const wrong = { ...tmpfs, path: "/mnt/new/deep", options: ["noexce", "nofail"] };
      expect(await planText("mount", wrong)).toContain('Did you mean "noexec"?');
      expect(await applyText("mount", wrong)).toContain("could not mount");
      expect(await must("cat /etc/fstab; ! [ -e /mnt/new ]")).toBe("# theirs\n");
    });

    test("creates a bind mount only once and does not apply its flags to the source", async () => {
      await must("mkdir -p /srv/from/sub; mount -t tmpfs none /srv/from/sub");
      const bound = { ...bind, path: "/mnt/to", source: "/srv/from" };
      const readOnly = await settled(
        "mount",
        { ...bound, options: ["bind", "ro"] },
        await settled("mount", bound),
      );
      await must("touch /srv/from/a && ! touch /mnt/to/a && [ $(grep -c /mnt/to /proc/mounts) = 1 ]");
      const recursive = await settled("mount", { ...bound, options: ["rbind"] }, readOnly);
      await must("findmnt /mnt/to/sub");
      await removed("mount", recursive);
      await must("! findmnt /mnt/to && findmnt /srv/from/sub");
    });

    test.each([
      ["a tmpfs", tmpfs, "foreign"],
      ["a tmpfs with the same source", tmpfs, "tmpfs"],
      ["a bind mount", { ...bind, source: "/usr/share" }, "foreign"],
    ])("does not unmount or remount a file system that covers %s", async (_, source, name) => {
      const settings = { options: [], ...source, path: "/mnt/stacked" };
      const made = await settled("mount", settings);
      await must(`mount -t tmpfs ${name} /mnt/stacked; echo precious >/mnt/stacked/data`);
      const inspect = () => must("grep /mnt/stacked /proc/mounts /etc/fstab; cat /mnt/stacked/data");
      const before = await inspect();
      const advice = 'run "umount /mnt/stacked"';
      for (const change of [{ options: [...settings.options, "ro"] }, { mounted: false }])
        expect(await forcedApplyErrors("mount", { ...settings, ...change }, made)).toContain(advice);
      expect(await forcedApplyErrors("mount", undefined, made)).toContain(advice);
      expect(await inspect()).toBe(before);
      await must("umount /mnt/stacked");
      await removed("mount", made);
      await must("! grep /mnt/stacked /proc/mounts /etc/fstab");
    });

    test("the plan reports the limits that a tmpfs keeps when their options are removed", async () => {
      const withOptions = (...options: string[]) => ({ ...tmpfs, path: "/mnt/limited", options });
      const describePlan = ({ decision }: AppliedInstance) => JSON.stringify(decision);
      const made = await settled("mount", withOptions("size=4M", "nr_inodes=99"));
      const resized = await settled("mount", withOptions("size=8M", "nr_inodes=99"), made);
      expect(describePlan(resized)).not.toContain("next boot");
      const unlimited = await settled("mount", withOptions(), resized);
      expect(describePlan(unlimited)).toContain("keeps size=8192k until the next boot");
      expect(describePlan(unlimited)).toContain("keeps nr_inodes=99 until the next boot");
      expect(await must("findmnt -no OPTIONS /mnt/limited")).toContain("size=8192k,nr_inodes=99");
      await removed("mount", unlimited);
    });

    test("keeps an existing mount and its data", async () => {
      await must("touch /dev/shm/kept");
      expect(await planText("mount", { path: "/dev/shm", source: a, type: "ext4" })).toContain(
        "error: tmpfs (tmpfs) is already mounted on",
      );
      await removed(
        "mount",
        await settled("mount", { ...tmpfs, path: "/dev/shm", options: ["noexec", "nosuid", "nodev"] }),
      );
      await must("findmnt -O noexec /dev/shm && ls /dev/shm/kept");
    });

    test("paths that a user could redirect at boot are refused", async () => {
      await must("install -d -o plain /srv/theirs /srv/theirs/data");
      for (const settings of [
        { ...tmpfs, path: "/srv/theirs/new/deep" },
        { ...tmpfs, path: "/srv/theirs/data", mounted: false },
        { ...bind, path: "/mnt/view", source: "/srv/theirs/data" },
        { path: "/mnt/view", source: "/srv/theirs/data", type: "fuse.bindfs", options: ["noauto"] },
        { path: "/mnt/view", source: "/usr:/srv/theirs/data", type: "fuse.mergerfs", options: ["noauto"] },
        {
          path: "/mnt/view",
          source: "overlay",
          type: "overlay",
          options: ['lowerdir="/srv/theirs/data:/usr"'],
        },
        {
          path: "/mnt/view",
          source: "//files/share",
          type: "cifs",
          options: ["noauto", "credentials=/srv/theirs/login"],
        },
        ...[
          { source: "srv/theirs/disk.img", type: "ext4" },
          { source: "srv/theirs/data", type: "fuse.bindfs" },
          { source: "bindfs#/srv/theirs/data", type: "fuse" },
          { source: "/usr:/srv/*/later=RW", type: "fuse.mergerfs" },
          { source: "/sr?/th*/*", type: "mergerfs" },
          { source: "overlay", type: "overlay", options: ["noauto", "lowerdir=srv/theirs/data:/usr"] },
          { source: "files:/a", type: "fuse.sshfs", options: ["noauto", "ssh_command=/srv/theirs/ssh"] },
        ].map((entry) => ({ path: "/mnt/view", options: ["noauto"], ...entry })),
      ]) {
        // The apply expands patterns. It also decides about a missing path, which another planned step may create.
        const planned = settings.source.includes("*") ? "" : await planText("mount", settings);
        expect(planned || (await applyText("mount", settings))).toMatch(
          /the user plain can modify \/srv\/theirs.*trusted_users/s,
        );
      }
      expect(await must("cat /etc/fstab; ls /srv/theirs; ! findmnt /mnt/view")).toBe("# theirs\ndata\n");
    });

    test("a FUSE program that a user can modify is refused", async () => {
      await must("install -o plain /bin/true /srv/their-fs");
      for (const source of ["/srv/their-fs#/usr", "srv/their-fs#data"])
        expect(
          await planText("mount", {
            path: "/mnt/view",
            source,
            type: "fuse",
            mounted: false,
            options: ["noauto"],
          }),
        ).toContain("the user plain can modify /srv/their-fs");
      expect(await must("cat /etc/fstab")).toBe("# theirs\n");
    });

    test("a swap file that belongs to a user is not activated", async () => {
      await must(
        "install -o plain -m 600 /dev/null /srv/swap; truncate -s 1M /srv/swap; mkswap -q /srv/swap",
      );
      expect(await planText("swap", { path: "/srv/swap" })).toContain("the user plain can modify /srv/swap");
      expect(await must("cat /etc/fstab; stat -c %U /srv/swap")).toBe("# theirs\nplain\n");
    });

    test("remote paths and patterns that match only root's directories are accepted", async () => {
      for (const entry of [
        { source: "/usr/*/misc:/etc/pass*/a", type: "fuse.mergerfs", options: ["noauto"] },
        {
          source: "files:/tmp/a",
          type: "fuse.sshfs",
          options: ["noauto", "subdir=/tmp/a", "IdentityFile=/root/key"],
        },
        { source: "tmp/data", type: "zfs", options: ["noauto"] },
      ])
        expect(await applyText("mount", { path: "/mnt/view", ...entry })).not.toContain("can modify");
      expect(await must("grep -c /mnt/view /etc/fstab; sed -i /view/d /etc/fstab")).toBe("1\n");
    });

    test("an image that a user can modify needs nosuid and nodev", async () => {
      await must("install -o plain /dev/null /srv/theirs.img; install -o plain /dev/null /dev/shm/any.img");
      const image = { path: "/mnt/image", source: "/srv/theirs.img", type: "ext4" };
      for (const options of [["noauto"], ["noauto", "nosuid"], ["noauto", "user", "suid"]])
        expect(await planText("mount", { ...image, options })).toContain(
          "the user plain can modify /srv/theirs.img",
        );
      for (const source of ["//srv/theirs.img", "/dev/../srv/theirs.img"])
        expect(await planText("mount", { ...image, source, options: ["noauto"] })).toContain(
          "the user plain can modify",
        );
      expect(
        await planText("mount", { ...image, source: "/dev/shm/any.img", options: ["noauto"] }),
      ).toContain("plain may have created /dev/shm/any.img");
      expect(await must("cat /etc/fstab")).toBe("# theirs\n");
      await removed("mount", await settled("mount", { ...image, options: ["noauto", "nosuid", "nodev"] }));
    });

    test("mounts a user's directories but does not follow that user's links", async () => {
      await must("install -d -o plain /srv/plain; su plain -c 'cd; touch file; ln -s /root link'");
      const home = { ...bind, path: "/srv/plain", source: "/home/plain" };
      const made = await settled("mount", { ...home, options: ["bind", "ro"] });
      await must("ls /srv/plain/file && ! touch /srv/plain/file");
      const writable = await settled("mount", home, made);
      await must("touch /srv/plain/file");
      await removed("mount", writable);
      for (const setting of ["path", "source"])
        expect(await applyText("mount", { ...home, [setting]: "/home/plain/link" })).toContain(
          "which is not followed",
        );
      await must("! grep -e /root -e plain /proc/mounts /etc/fstab");
    });
  });

  describe("filesystem", () => {
    beforeEach(async () => void (await blank()));
    const ext4 = { device: a, type: "ext4" };

    test.each([
      ["dos partition table", `head -c 510 /dev/zero >${a}; printf '\\125\\252' | dd of=${a} bs=1 seek=510`],
      ["LVM2_member", `pvcreate ${a}`],
    ])("overwrites %s only if overwrite names it, and only once", async (overwrite, prepare) => {
      await must(prepare);
      // A run remembers its first plan of each device name, so this plan uses another name.
      const [device, other] = ["one", "two"].map((name) => `/dev/disk/by-id/${name}-${overwrite[0]}`) as [
        string,
        string,
      ];
      await must(`mkdir -p /dev/disk/by-id && ln -s ${a} ${device} && ln -s ${a} ${other}`);
      expect(await planText("filesystem", { ...ext4, device: other, overwrite: "xfs" })).toContain(
        `set overwrite = "${overwrite}"`,
      );
      const { uuid } = object(await settled("filesystem", { ...ext4, device, overwrite }));
      await settled("filesystem", { ...ext4, overwrite: "ext4" });
      expect(await imported("filesystem", a)).toMatchObject({ type: "ext4", uuid });
    });

    test("does not treat empty blkid output as a blank device", async () => {
      await must("ln -s /bin/true /usr/local/sbin/blkid");
      const text = await planText("filesystem", ext4);
      await must("rm /usr/local/sbin/blkid");
      expect(text).toContain("error: The device cannot be probed");
    });

    test("refuses to format a regular file that contains data", async () => {
      await must("cp /bin/bash /srv/program");
      expect(await applyText("filesystem", { ...ext4, device: "/srv/program" })).toContain(
        "not a blank image",
      );
      await must("cmp /bin/bash /srv/program");
    });

    test.each(["xfs", "vfat"])("%s is created, labelled and erased", async (type) => {
      const settings = { device: a, type, label: "ONE", on_remove: "delete" };
      const labelled = await settled(
        "filesystem",
        { ...settings, label: "TWO" },
        await settled("filesystem", settings),
      );
      expect(await must(`blkid -p -o value -s LABEL -s TYPE ${a}`)).toBe(`TWO\n${type}\n`);
      await removed("filesystem", labelled);
      await must(`! blkid -p ${a}`);
    });

    test("grows a file system, and does not erase a different one on the same device", async () => {
      await must(`mkfs.ext4 -b 4096 ${a} 100M`);
      const grown = await settled("filesystem", { ...ext4, grow: true, on_remove: "delete" });
      await must(`dumpe2fs -h ${a} | grep 'Block count: *${404 * 256}' && mkfs.ext4 -F ${a}`);
      expect(await refreshedPlanErrors("filesystem", undefined, grown)).toContain("Nothing was removed");
      await must(`blkid -p ${a}`);
    });
  });

  describe("lvm", () => {
    beforeEach(async () => void (await blank()));
    const group = { name: "data", devices: [a], lvcreate_options: ["-Zn"], on_remove: "delete" };
    const sizes = () => must("lvs --noheadings -o lv_name,lv_size data | xargs");

    test("rounded and percentage sizes converge, grow with the group and never shrink", async () => {
      const volumes = { all: "100%FREE", half: "50%VG", odd: "10M" };
      const made = await settled("lvm", { ...group, volumes });
      expect(await sizes()).toBe("all 188.00m half 200.00m odd 12.00m\n");
      expect(await planText("lvm", { ...group, volumes: { odd: "1G" } })).toContain(
        "need an additional 1012M, but the volume group data has only 0 free",
      );
      const larger = { ...group, devices: [a, b], volumes: { half: "50%VG", odd: "4M" } };
      expect(await planText("lvm", larger)).toContain(
        "odd is 12M, which is larger than the configured 4M. Conn3x does not shrink",
      );
      const grown = await settled("lvm", larger, made);
      expect(await sizes()).toBe("all 188.00m half 400.00m odd 12.00m\n");
      expect(problem(await driver("lvm").apply(grown, undefined))).toContain("still had other content");
      expect(await sizes()).toBe("all 188.00m\n");
    });

    test("refuses to add a device that contains data, and wipes the devices of a removed group", async () => {
      await must(`mkfs.ext2 ${b} 4M`);
      expect(await planText("lvm", { ...group, devices: [a, b] })).toContain(
        `error: ${b} already contains data (ext2)`,
      );
      await removed("lvm", await settled("lvm", { ...group, volumes: { one: "4M" } }));
      await must(`! blkid -p ${a}`);
    });
  });
});
