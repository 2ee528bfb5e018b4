/**
 * @module The host profiles of the lab. A profile is a Debian release together with the implementations of the shell,
 * the utilities, sudo and the SSH server that a login uses.
 */
import type { Suite } from "./base.ts";
import { LabError } from "./run.ts";

/** The implementations that a login uses, as they are named in the documentation. */
export interface HostPrograms {
  readonly system: "Debian 12" | "Debian 13";
  readonly shell: "dash" | "BusyBox";
  readonly utilities: "GNU" | "uutils" | "BusyBox";
  readonly sudo: "sudo" | "sudo-rs";
  readonly sshServer: "OpenSSH" | "Dropbear";
}

export interface HostProfile {
  readonly suite: Suite;
  readonly programs: HostPrograms;
  /** A script that runs as root on a new disk, before the first boot. */
  readonly setUp?: string;
}

// The replacements are installed in /usr/local/bin, so that maintainer scripts keep the programs that Debian requires.
const useUutils = "ln -s /usr/lib/cargo/bin/coreutils/* /usr/local/bin";

const useSudoRs = `for path in /usr/bin/sudo /usr/sbin/visudo; do
  dpkg-divert --quiet --local --no-rename --add $path
  ln -sf /usr/lib/cargo/bin/\${path##*/} $path
done
rm /usr/bin/sudoedit /usr/bin/cvtsudoers`;

/** The applets that would bypass Debian's package database, its init system or its cron daemon. */
const unusedApplets = "dpkg dpkg-deb rpm init halt poweroff reboot crond crontab";

const useBusybox = `/usr/bin/busybox --install -s /usr/local/bin
(cd /usr/local/bin && /bin/rm ${unusedApplets})
/bin/ln -sf busybox /bin/sh`;

const useDropbear = `mkdir -p /etc/dropbear
dropbearconvert openssh dropbear /etc/ssh/ssh_host_ed25519_key /etc/dropbear/dropbear_ed25519_host_key
dpkg --force-unsafe-io --purge openssh-server openssh-sftp-server
cat >/etc/systemd/system/dropbear.service <<'END'
[Unit]
Description=Dropbear SSH server

[Service]
ExecStart=/usr/sbin/dropbear -F -E -r /etc/dropbear/dropbear_ed25519_host_key
KillMode=process

[Install]
WantedBy=multi-user.target
END
systemctl enable dropbear.service`;

const debian12: HostPrograms = {
  system: "Debian 12",
  shell: "dash",
  utilities: "GNU",
  sudo: "sudo",
  sshServer: "OpenSSH",
};
const debian13: HostPrograms = { ...debian12, system: "Debian 13" };

export const profileNames = ["debian-12", "debian-13", "uutils", "sudo-rs", "busybox"] as const;

export type ProfileName = (typeof profileNames)[number];

/** The profile of a host for which none was requested. */
export const defaultProfile: ProfileName = "debian-12";

/**
 * Returns the profile of the hosts in this test run, which `CONN3X_TEST_PROFILE` selects.
 * @throws LabError if the variable names no profile
 */
export function selectedProfile(): ProfileName {
  const requested = process.env.CONN3X_TEST_PROFILE ?? defaultProfile;
  const profile = profileNames.find((name) => name === requested);
  if (profile === undefined)
    throw new LabError(
      `CONN3X_TEST_PROFILE is "${requested}", but it must be one of ${profileNames.join(", ")}`,
    );
  return profile;
}

export const hostProfiles: Readonly<Record<ProfileName, HostProfile>> = {
  "debian-12": { suite: "bookworm", programs: debian12 },
  "debian-13": { suite: "trixie", programs: debian13 },
  uutils: { suite: "trixie", programs: { ...debian13, utilities: "uutils" }, setUp: useUutils },
  "sudo-rs": { suite: "trixie", programs: { ...debian13, sudo: "sudo-rs" }, setUp: useSudoRs },
  busybox: {
    suite: "trixie",
    programs: { ...debian13, shell: "BusyBox", utilities: "BusyBox", sshServer: "Dropbear" },
    setUp: `${useDropbear}\n${useBusybox}`,
  },
};
