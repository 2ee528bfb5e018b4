/** Triggers the diagnostic codes of the storage kinds on loop devices. Logical volumes are not activated. */
import { afterAll, beforeAll, beforeEach, describe } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { attachDevice } from "../../support/lab/loop-devices.ts";
import { installScript } from "../software/software-fixture.ts";
import { defineDiagnosticCases, step } from "./diagnostic-cases.ts";

describeLab("diagnostic codes of storage", () => {
  const lab = labHosts(1);
  const triggers = defineDiagnosticCases(lab);
  const disk = "/dev/lab/a";
  const format = `mkfs.ext4 -qF -L data ${disk}`;
  let release: (() => void) | undefined;
  beforeAll(async () => {
    release = await attachDevice(lab.hosts[0], "a", "36M");
  });
  afterAll(() => release?.());
  beforeEach(async () => void (await lab.hosts[0].must(`wipefs -af ${disk}; : >/etc/fstab`)));

  const ext4 = `device = "${disk}"; type = "ext4"`;
  triggers("filesystem", "label-too-long", {
    settings: `${ext4}; label = "seventeen-letters"`,
    detail: "limited to 16 characters",
  });
  triggers("filesystem", "filesystem-resize-unsupported", {
    settings: `device = "${disk}"; type = "vfat"; grow = true`,
    detail: "cannot grow this type",
  });
  triggers("filesystem", "program-not-installed", {
    settings: `device = "${disk}"; type = "vfat"`,
    detail: "mkfs.vfat is not installed",
  });
  triggers("filesystem", "device-not-found", {
    settings: 'device = "/dev/lab/z"; type = "ext4"',
    detail: "/dev/lab/z does not exist",
  });
  triggers("filesystem", "device-in-use", {
    setUp: `mkswap ${disk}`,
    settings: ext4,
    detail: "already contains data (swap)",
  });
  triggers("filesystem", "device-changed-since-plan", {
    setUp: `mkswap ${disk} && mkdir -p /dev/disk/by-id && ln -sf ${disk} /dev/disk/by-id/lab`,
    before: step("reformat", "command", `run = "mkswap ${disk}"`),
    settings: 'device = "/dev/disk/by-id/lab"; type = "ext4"; overwrite = "swap"',
    phase: "apply",
    detail: "the plan expected to overwrite",
  });
  triggers("filesystem", "fstab-entry-broken", {
    setUp: `${format}; echo 'LABEL=data /srv/data ext4 defaults 0 0' >/etc/fstab`,
    settings: `${ext4}; label = "other"`,
    detail: 'mounts "LABEL=data"',
  });
  triggers("filesystem", "device-identity-mismatch", {
    earlier: ext4,
    drift: format,
    settings: ext4,
    detail: "The state has UUID",
  });

  const tmpfs = 'source = "tmpfs"; type = "tmpfs"';
  const mount = `path = "/srv/data"; source = "${disk}"`;
  triggers("mount", "root-unmount-refused", {
    settings: `path = "/"; ${tmpfs}; mounted = false`,
    detail: "must stay mounted",
  });
  triggers("mount", "relative-mount-source", {
    settings: 'path = "/srv/data"; source = "data"; type = "none"; options = ["bind"]',
    detail: "must be an absolute path",
  });
  triggers("mount", "mount-source-not-found", {
    settings: 'path = "/srv/data"; source = "LABEL=missing"; type = "ext4"',
    detail: "LABEL=missing does not exist",
  });
  triggers("mount", "filesystem-type-mismatch", {
    setUp: format,
    settings: `${mount}; type = "xfs"`,
    detail: "contains ext4, but the configured type is xfs",
  });
  triggers("mount", "mount-point-in-use", {
    setUp: `${format}; mkdir /srv/used; mount ${disk} /srv/used`,
    settings: `path = "/srv/used"; ${tmpfs}`,
    detail: "(ext4) is already mounted on /srv/used",
    cleanUp: "umount /srv/used",
  });
  triggers("mount", "source-already-mounted", {
    setUp: `${format}; mkdir /srv/first; mount ${disk} /srv/first`,
    settings: `${mount}; type = "ext4"`,
    detail: "already mounted on /srv/first",
    cleanUp: "umount /srv/first",
  });
  triggers("mount", "unknown-mount-option", {
    settings: `path = "/srv/data"; ${tmpfs}; options = ["noatmie"]`,
    detail: 'Did you mean "noatime"',
  });
  triggers("mount", "unknown-filesystem-type", {
    settings: 'path = "/srv/data"; source = "tmpfs"; type = "tmpsf"',
    detail: 'Did you mean "tmpfs"',
  });
  triggers("mount", "device-identity-mismatch", {
    setUp: format,
    earlier: `${mount}; type = "ext4"`,
    drift: `umount /srv/data; ${format}`,
    settings: `${mount}; type = "ext4"`,
    detail: "The state has UUID",
  });

  triggers("swap", "device-identity-mismatch", {
    earlier: `path = "${disk}"; active = false`,
    drift: `mkswap ${disk}`,
    settings: `path = "${disk}"; active = false`,
    detail: "The state has UUID",
  });
  triggers("swap", "swap-size-on-device", {
    settings: `path = "${disk}"; size = "1M"`,
    detail: "applies only to swap files",
  });
  triggers("swap", "unusable-swap-space", {
    setUp: format,
    settings: `path = "${disk}"`,
    detail: "already contains data (ext4)",
  });

  describe("with LVM", () => {
    beforeAll(() =>
      lab.hosts[0].must(
        `${installScript("lvm2")} && printf 'global/activation=0\\nglobal/use_aio=0\\n' >/etc/lvm/lvm.conf`,
      ),
    );

    triggers("lvm", "unusable-physical-volume", {
      setUp: format,
      settings: `name = "pool"; devices = ["${disk}"]`,
      detail: "already contains data (ext4)",
    });
    triggers("lvm", "device-identity-mismatch", {
      earlier: `name = "pool"; devices = ["${disk}"]`,
      drift: `wipefs -af ${disk}; vgcreate pool ${disk}`,
      settings: `name = "pool"; devices = ["${disk}"]`,
      detail: "but the UUID recorded in the state is",
    });
    triggers("lvm", "volume-group-not-found", {
      settings: 'name = "pool"; volumes = { data = "4M" }',
      detail: "The volume group pool does not exist",
    });
    triggers("lvm", "insufficient-space", {
      setUp: `vgcreate pool ${disk}`,
      settings: 'name = "pool"; volumes = { data = "1G" }',
      detail: "has only 32M free",
    });
    triggers("lvm", "volume-shrink-refused", {
      setUp: `vgcreate pool ${disk}; lvcreate -an -Zn -L 16M -n data pool`,
      settings: 'name = "pool"; volumes = { data = "4M" }',
      detail: "larger than the configured 4M",
    });
  });
});
