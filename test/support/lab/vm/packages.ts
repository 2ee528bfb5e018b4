/** @module The first layer of the virtual machine: a directory with an unconfigured Debian 13 system. */
import { join } from "node:path";
import { configuredMirror } from "../base.ts";
import { online } from "../online.ts";
import { must } from "../run.ts";
import { ensureLayer, type Log } from "./cached-layer.ts";

const suite = "trixie";

/** The virtual machine has no internet access, and installing under emulation is slow, so everything is preinstalled. */
const packages = [
  "linux-image-cloud-amd64 initramfs-tools zstd kmod udev systemd systemd-sysv dbus",
  "openssh-server sudo procps iproute2 tzdata ca-certificates busybox-static acl attr git curl",
  "e2fsprogs xfsprogs btrfs-progs dosfstools fdisk lvm2 thin-provisioning-tools",
  "apparmor selinux-basics selinux-policy-default policycoreutils-python-utils",
  "nftables iptables ufw wireguard-tools",
  "podman crun netavark aardvark-dns catatonit docker.io docker-cli",
  // Rootless containers need these packages.
  "uidmap passt dbus-user-session libpam-systemd",
].flatMap((line) => line.split(" "));

/** Limits the initial RAM disk to the drivers of the root disk, which makes it faster to build and to unpack. */
const smallInitramfs = `cd "$1" && mkdir -p etc/initramfs-tools/conf.d usr/share/initramfs-tools/modules.d &&
printf '%s\\n' MODULES=list COMPRESS=zstd COMPRESSLEVEL=1 RESUME=none >etc/initramfs-tools/conf.d/lab &&
printf '%s\\n' virtio_pci virtio_blk ext4 crc32c_generic >usr/share/initramfs-tools/modules.d/lab`;

const options = [
  "--variant=apt",
  "--architectures=amd64",
  `--include=${packages.join(",")}`,
  "--dpkgopt=force-unsafe-io",
  ...["doc/*", "man/*", "locale/*/*"].map((path) => `--dpkgopt=path-exclude=/usr/share/${path}`),
  `--essential-hook=${smallInitramfs}`,
];

/** Returns the root directory of the installed system, and installs it first if it is not cached. */
export async function ensurePackages(log: Log): Promise<string> {
  const build = async (directory: string): Promise<void> => {
    const mirror = (await configuredMirror()) ?? "http://deb.debian.org/debian";
    const source = `deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] ${mirror} ${suite} main`;
    await must(online(["mmdebstrap", ...options, suite, join(directory, "root"), source]));
  };
  return join(await ensureLayer({ name: "packages", definition: { suite, options }, build }, log), "root");
}
