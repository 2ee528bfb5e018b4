/**
 * @module The host profiles of the lab. A profile is a Debian release together with the implementations of the shell,
 * the utilities, sudo and the SSH server that a login uses.
 */
import type { Suite } from "./base.ts";
import { enableServerPackages } from "./base-files.ts";
import { LabError } from "./run.ts";

/** The implementations that a login uses, as they are named in the documentation. */
export interface HostPrograms {
  readonly system: "Debian 12" | "Debian 13" | "Debian unstable";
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

const addLocalPath = `sed -i 's,secure_path=",&/usr/local/sbin:/usr/local/bin:,' /etc/sudoers`;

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

/** Installs packages into a disk that has not booted. */
const install = (packages: string) => `${enableServerPackages} >/dev/null
printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d
DEBIAN_FRONTEND=noninteractive PATH=$PATH:/sbin:/bin apt-get install -qy --no-install-recommends -o DPkg::Options::=--force-unsafe-io ${packages}
rm /usr/sbin/policy-rc.d`;

/** Like an image of a cloud provider, except that cloud-init leaves the lab's network, users and host keys alone. */
const useCloud = `${install("cloud-init needrestart")}
mkdir -p /var/lib/cloud/seed/nocloud
echo "instance-id: lab" >/var/lib/cloud/seed/nocloud/meta-data
echo '#cloud-config' >/var/lib/cloud/seed/nocloud/user-data
cat >/etc/cloud/cloud.cfg.d/90-lab.cfg <<'END'
datasource_list: [NoCloud]
manage_etc_hosts: true
preserve_hostname: true
network: { config: disabled }
cloud_init_modules: [update_etc_hosts]
cloud_config_modules: []
cloud_final_modules: []
END
echo '$nrconf{restart} = "a";' >/etc/needrestart/conf.d/automatic.conf
systemctl disable ssh.service
systemctl enable ssh.socket`;

const useHardening = `${install("firewalld")}
cat >/etc/ssh/sshd_config.d/50-policy.conf <<'END'
KexAlgorithms curve25519-sha256,diffie-hellman-group14-sha256
MACs hmac-sha2-512-etm@openssh.com
Ciphers aes256-gcm@openssh.com
END
printf 'readonly TMOUT=600\\nexport TMOUT\\numask 077\\n' >/etc/profile.d/00-policy.sh
echo '* hard nproc 2000' >/etc/security/limits.d/05-policy.conf
echo 'UMASK 077' >>/etc/login.defs
echo 'session optional pam_umask.so umask=077' >>/etc/pam.d/common-session
echo 'session optional pam_umask.so umask=077' >>/etc/pam.d/common-session-noninteractive
# The kernel of a test machine may lack the module for this filter.
sed -i 's/^IPv6_rpfilter=.*/IPv6_rpfilter=no/' /etc/firewalld/firewalld.conf`;

const debian12: HostPrograms = {
  system: "Debian 12",
  shell: "dash",
  utilities: "GNU",
  sudo: "sudo",
  sshServer: "OpenSSH",
};
const debian13: HostPrograms = { ...debian12, system: "Debian 13" };

/** The profiles that differ in their programs. The contract suite runs on each of them. */
export const programProfiles = [
  "debian-12",
  "debian-13",
  "uutils",
  "sudo-rs",
  "busybox",
  "unstable",
] as const;

/** The profiles that already have a policy, on which the ready-made circuits are tested together. */
export const policyProfiles = ["cloud", "hardened"] as const;

export const profileNames = [...programProfiles, ...policyProfiles] as const;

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
  // Ubuntu uses uutils and sudo-rs by default.
  unstable: {
    suite: "sid",
    programs: { ...debian13, system: "Debian unstable", utilities: "uutils", sudo: "sudo-rs" },
    setUp: `${useSudoRs}\n${addLocalPath}\n${useUutils}`,
  },
  cloud: { suite: "trixie", programs: debian13, setUp: useCloud },
  hardened: { suite: "trixie", programs: debian13, setUp: useHardening },
};
