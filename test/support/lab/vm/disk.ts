/** @module The second layer of the virtual machine: the configured root disk, its kernel and its SSH keys. */
import { must } from "../run.ts";
import { ensureLayer, type Log } from "./cached-layer.ts";
import { ensurePackages } from "./packages.ts";

/** The host name of the virtual machine. */
export const vmName = "vm1";

const files: Readonly<Record<string, string>> = {
  "etc/hostname": vmName,
  "etc/hosts": `127.0.0.1 localhost\n127.0.1.1 ${vmName}`,
  "etc/resolv.conf": "",
  "etc/fstab": "LABEL=root / ext4 errors=remount-ro 0 1",
  "etc/apt/sources.list": "",
  "etc/sudoers.d/deploy": "deploy ALL=(ALL) NOPASSWD:ALL",
  // These are the fixed addresses of QEMU's user networking.
  "etc/systemd/network/10-lab.network":
    "[Match]\nDriver=virtio_net\n[Network]\nAddress=10.0.2.15/24\nGateway=10.0.2.2",
  // Under emulation on a busy machine, udev needs more than the default of 90 seconds.
  "etc/systemd/system.conf.d/lab.conf": "[Manager]\nDefaultDeviceTimeoutSec=400\nDefaultTimeoutStartSec=400",
  "etc/udev/rules.d/61-lab.rules": 'KERNEL=="vd[b-z]", SYMLINK+="lab/$attr{serial}"',
  "etc/ssh/sshd_config.d/10-lab.conf": "HostKey /etc/ssh/ssh_host_ed25519_key\nLoginGraceTime 0",
};

/** Runs inside the image. Everything that it disables or deletes would only make boots and logins slower. */
const finishScript = `set -e
chmod 440 /etc/sudoers.d/deploy
useradd -m -s /bin/bash deploy
useradd -m -s /bin/bash plain
for user in root deploy plain; do
  home=$(getent passwd $user | cut -d: -f6)
  install -d -m 700 -o $user -g $user $home/.ssh
  install -m 600 -o $user -g $user /tmp/key.pub $home/.ssh/authorized_keys
done
rm /tmp/key.pub

systemctl -q enable ssh systemd-networkd
systemctl -q disable docker.service docker.socket containerd ufw
for unit in podman.service podman.socket podman-auto-update.service podman-restart.service podman-clean-transient.service \\
  netavark-dhcp-proxy.service netavark-dhcp-proxy.socket netavark-firewalld-reload.service; do
  systemctl -q disable $unit || :
done
rm -f /etc/systemd/system/timers.target.wants/*
systemctl -q mask systemd-networkd-wait-online e2scrub_reap modprobe@drm modprobe@efi_pstore modprobe@configfs \\
  getty.target serial-getty@ttyS0
mkdir -p /etc/systemd/system-generators
ln -s /dev/null /etc/systemd/system-generators/systemd-ssh-generator
sed -i /pam_motd/d /etc/pam.d/sshd
sed -i 's/^@include common-session$/&-noninteractive/' /etc/pam.d/sshd
find /etc/apparmor.d -maxdepth 1 -type f ! -name lsb_release ! -name crun ! -name podman -delete
systemd-id128 new >/etc/machine-id
touch /etc/.updated /var/.updated

mkdir /srv/lab
tar -cf /srv/lab/busybox.tar -C /usr bin/busybox

# Every call of semanage writes and loads the whole policy, and most of its modules are for programs that are not installed.
used='apache|base|clock|cron|ftp|getty|hostname|iptables|lvm|mta|shutdown|ssh|staff|su|sudo|unconfined|unprivuser|xdg|xserver'
semodule -N -X 100 -r $(semodule -l | grep -vxE "$used")
policy=/etc/selinux/default
setfiles -F -c $policy/policy/policy.* $policy/contexts/files/file_contexts /
rm -f /.autorelabel
`;

/** Runs in the layer's directory. The first argument is the installed system, and the second is the finish script. */
const buildScript = `set -e
chmod 700 .
cp -a "$1" root
${Object.entries(files)
  .map(
    ([path, text]) =>
      `mkdir -p "$(dirname root/${path})"; rm -f root/${path}; cat >root/${path} <<'END'\n${text}\nEND`,
  )
  .join("\n")}
ssh-keygen -q -t ed25519 -N '' -C conn3x-lab -f key
cp key.pub root/tmp/
cp root/etc/ssh/ssh_host_ed25519_key.pub host_key.pub
chroot root /bin/sh -c "$2"
cp root/boot/vmlinuz-* vmlinuz
cp root/boot/initrd.img-* initrd
mke2fs -q -t ext4 -L root -d root root.img 5G
rm -r root
`;

/**
 * Returns the directory with `root.img`, `vmlinuz`, `initrd`, the login `key` and `host_key.pub`. It is built first if
 * it is not cached.
 */
export async function ensureDisk(log: Log): Promise<string> {
  const packages = await ensurePackages(log);
  const build = async (directory: string): Promise<void> => {
    await must(["env", `--chdir=${directory}`, "sh", "-s", packages, finishScript], { input: buildScript });
  };
  return ensureLayer({ name: "disk", definition: { packages, buildScript, finishScript }, build }, log);
}
