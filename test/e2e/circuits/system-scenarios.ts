/** @module The lifecycle scenarios of the ready-made circuits that configure the operating system. */
import type { Socket } from "node:dgram";
import type { LabHost } from "../../support/lab/host.ts";
import type { CircuitScenario } from "./circuit-scenarios.ts";
import { type LabProject, readLabScript } from "./lab-project.ts";

const login = (user: string, command: string, key = user) =>
  `ssh -i /root/${key} -o BatchMode=yes -o StrictHostKeyChecking=no -o LogLevel=error ${user}@127.0.0.1 '${command}'`;
const refused = /Permission denied \(publickey\)/;

/**
 * Returns a script that connects to the port from a separate network namespace, which the firewall treats as another
 * machine.
 */
export const connectFromOutside = (port: number) =>
  `ip netns exec outside busybox nc -w 1 198.51.100.1 ${port} -e true && echo open`;

const preparation = `set -e
for name in alice bob; do ssh-keygen -q -t ed25519 -N '' -C $name -f /root/$name; done
cat /root/alice.pub >>/root/.ssh/authorized_keys
ip netns add outside
ip link add inner type veth peer outer netns outside
ip address add 198.51.100.1/24 dev inner && ip link set inner up
ip -n outside address add 198.51.100.2/24 dev outer && ip -n outside link set outer up
apt-get install -y kmod conn3x-lib=1.0
# No timer is to upgrade or reboot the host in the middle of a test, whatever the time of day.
for unit in apt-daily apt-daily-upgrade reboot-window; do
  mkdir /run/systemd/system/$unit.service.d
  printf '[Unit]\\nConditionPathExists=/run/allow-%s\\n' $unit >/run/systemd/system/$unit.service.d/test.conf
done`;

const calendar = "systemctl show reboot-window.timer --value -p TimersCalendar";
const upgradedVersion = "unattended-upgrade >/dev/null 2>&1; dpkg-query -W conn3x-lib";

/** The scenario for each circuit name, in call order. */
export const systemScenarios: Readonly<Record<string, CircuitScenario>> = {
  users_baseline: {
    packages: ["shadow", "pam", "cron"],
    works: {
      [login("bob", 'bash -lc "umask; ulimit -Hu; echo \\$TMOUT; stat -c %a ."')]: "0027\n4096\n1800\n700",
      "runuser -u bob -- crontab -l": /not allowed/,
      "runuser -u bob -- su alice </dev/null": "su: Permission denied",
    },
    keepsSettings: true,
    removed: { "runuser -l plain -c 'umask; crontab -l'": "0022\nno crontab for plain" },
  },
  accounts: {
    packages: ["sudo"],
    works: {
      [login("alice", "sudo -n whoami")]: /root$/,
      [login("bob", "groups; sudo -n true")]: /^bob developers\n.*password is required/s,
      [login("alice", "true", "bob")]: refused,
    },
    removed: { "id alice; ls -d /home/alice": /no such user\n\/home\/alice$/ },
  },
  overrides: {
    packages: [],
    works: { "apt-config dump Acquire::Retries": 'Acquire::Retries "5";' },
    removed: { "apt-config dump Acquire::Retries": "" },
  },
  firewall: {
    packages: ["nftables"],
    works: { [connectFromOutside(80)]: "open", [connectFromOutside(9100)]: /timed out/ },
    drift: "nft flush ruleset",
    upgrade: { "80, ": "", "192.0.2.0/24": "198.51.100.0/24" },
    upgraded: { [connectFromOutside(80)]: /timed out/, [connectFromOutside(9100)]: "open" },
    keepsSettings: true,
    removed: { [connectFromOutside(80)]: "open" },
  },
  sshd: {
    packages: ["openssh"],
    works: { [login("root", "true", "alice")]: refused, "sshd -T | grep -ci '^macs.*sha1'": "0" },
    keepsSettings: true,
    removed: { [login("root", "whoami", "alice")]: "root" },
  },
  kernel: {
    packages: ["procps", "kmod"],
    works: {
      "sysctl -n net.core.somaxconn": "8192",
      "modprobe -c | grep 'install dccp'": /false/,
      "cat /boot/grub/grub.cfg /run/reboot-required":
        "linux /vmlinuz ro console=tty0 transparent_hugepage=never quiet",
    },
    drift: "sysctl -w net.core.somaxconn=128; echo linux >/boot/grub/grub.cfg",
    upgrade: { "8192": "2048", "=never": "=madvise" },
    upgraded: { "sysctl -n net.core.somaxconn; cat /boot/grub/grub.cfg": /^2048\n.*tty0 \w+=madvise quiet$/ },
    keepsSettings: true,
    removed: { "grep -rE 'somaxconn|dccp|hugepage' /etc/sysctl.d /etc/modprobe.d /boot/grub": "" },
  },
  chrony: {
    packages: ["chrony"],
    works: { "chronyc -n tracking": /Stratum +: 2\n.*Leap status +: Normal/s, "pgrep -ao chronyd": / -x$/ },
    removed: { "systemctl is-active chrony": "active" },
  },
  unattended_upgrades: {
    packages: ["unattended-upgrades"],
    works: {
      "systemctl show apt-daily-upgrade.timer --value -p TimersCalendar -p ActiveState":
        /^.* 02:00:00 .*\nactive$/,
      [calendar]: /OnCalendar=Thu /,
      [upgradedVersion]: "conn3x-lib\t1.0",
    },
    keepsSettings: true,
    removed: { [calendar]: "", "apt-config dump | grep postgresql-": "" },
  },
};

/** Creates the keys, the second network and the boot loader that the scenarios use. */
export async function prepareForSystem(host: LabHost, project: LabProject): Promise<void> {
  await host.must(preparation);
  await host.must(readLabScript("grub.sh"));
  for (const name of ["alice", "bob"])
    project.write(`keys/${name}.pub`, await host.must(`cat /root/${name}.pub`));
}

/** Makes the call of `chrony` use the test's time server. The host shares this machine's clock, so chrony must not set it. */
export function withTimeServer(calls: string, timeServer: Socket): string {
  const { address, port } = timeServer.address();
  return calls.replace(
    'ntp.example.org"]',
    `${address} port ${port} minpoll -2 maxpoll -2"]\nset_clock = false`,
  );
}
