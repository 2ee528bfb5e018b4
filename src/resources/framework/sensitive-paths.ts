/**
 * @module Lists the paths on a host that decide who can use it, and whether it stays reachable. Plans, restores, guards,
 * the rollback of the network and the revocation of access all use this table.
 */
import { isWithin } from "../../values/host-path.ts";

/** The syntax of a file in which the removal of a step revokes the grants that the step declared. */
export type GrantFormat = "authorized_keys" | "sudoers" | "doas";

/** The files that serve one purpose. A path belongs to an area if it is within `paths` or matches `pattern`. */
interface SensitiveArea {
  /** The files, and the directories whose entries all belong to the area. A guard or a network service checks them. */
  readonly paths?: readonly string[];
  /** Matches the paths whose location varies. */
  readonly pattern?: RegExp;
  /** Matches the paths for which a guard queries the host, because the host's configuration may name them. */
  readonly hint?: RegExp;
  /** Set if the files determine who can use the host or a database, which a plan highlights. */
  readonly grantsAccess?: true;
  /** Set if a handler never restores the files, because that could give back revoked access. */
  readonly isUnrestorable?: true;
  readonly grantFormat?: GrantFormat;
}

const access = { grantsAccess: true, isUnrestorable: true } as const;

const inDirectory = (directory: string, names: string): readonly string[] =>
  names.split(" ").map((name) => `${directory}/${name}`);

const withDropIns = (files: readonly string[]): readonly string[] =>
  files.flatMap((file) => [file, `${file}.d`]);

const listUnitFiles = (names: string): readonly string[] =>
  withDropIns(inDirectory("/etc/systemd/system", names));

/** The drop-ins in `service.d` and `socket.d` apply to all units of that type. See systemd.unit(5). */
const sshUnitFiles = ["/etc", "/usr/local/lib", "/usr/lib", "/lib"].flatMap((root) =>
  inDirectory(`${root}/systemd/system`, "ssh.service sshd.service ssh.socket sshd.socket service socket"),
);

// biome-ignore format: One line for each area.
const areas = {
  keyFiles: { ...access, grantFormat: "authorized_keys", pattern: /\/\.ssh\/authorized_keys2?$|^\/etc\/(?:ssh|dropbear)\/(?:.*\/)?authorized_keys(?:2?$|(?:\.d)?\/)/ },
  // sudo skips the names in a directory that contain a dot or end with a tilde.
  sudoRules: { ...access, grantFormat: "sudoers", pattern: /^(?:\/usr\/local)?\/etc\/sudoers(?:-rs|\.d\/[^./]*[^./~])?$/ },
  doasRules: { ...access, grantFormat: "doas", pattern: /^\/etc\/doas\.(?:conf|d\/[^/]+\.conf)$/ },
  otherKeysAndRules: { ...access, pattern: /\/(?:\.ssh\/|authorized_keys|sudoers|doas\.)/, hint: /sudo|keys\b/i },
  otherAccessFiles: { grantsAccess: true, pattern: /\/(?:pam\.d\/|pg_hba\.conf|sshd_config)/ },
  escalation: { paths: ["/etc/sudoers", "/etc/sudoers.d", "/etc/sudo.conf", "/etc/doas.conf", "/usr/bin/sudo"] },

  accounts: { ...access, paths: ["/etc/passwd", "/etc/shadow", "/etc/group"], pattern: /^\/etc\/gshadow$/ },
  accountPolicy: { paths: ["/etc/nsswitch.conf", "/etc/nologin", "/run/nologin"] },
  // bash(1) and zsh(1) read these files for a command from sshd.
  shells: { paths: ["/bin/sh", "/bin/bash", "/usr/bin/sh", "/usr/bin/bash", "/etc/bash.bashrc", "/etc/zsh/zshenv"], hint: /\.bashrc|\.zshenv/i },

  openssh: { isUnrestorable: true, pattern: /^\/etc\/ssh\//, hint: /ssh/i },
  sshdConfiguration: { paths: inDirectory("/etc/ssh", "sshd_config sshd_config.d sshrc") },
  // sshd refuses logins unless only root can write to its directory for privilege separation.
  sshdSeparation: { paths: ["/run/sshd", "/var/run/sshd", "/var/empty", "/usr/share/empty.sshd"] },
  sshUnits: { paths: sshUnitFiles },
  sshUnitDropIns: { paths: sshUnitFiles.map((file) => `${file}.d`) },
  sshOptions: { paths: ["/etc/default/ssh", "/etc/sysconfig/sshd", "/etc/conf.d/sshd"] },
  sshBootLinks: { paths: [...inDirectory("/etc/systemd/system/multi-user.target.wants", "ssh.service sshd.service"), ...inDirectory("/etc/systemd/system/sockets.target.wants", "ssh.socket sshd.socket")] },
  // Debian's unit does not start sshd while this file exists.
  sshDisablingFile: { paths: ["/etc/ssh/sshd_not_to_be_run"] },
  sshProgram: { paths: ["/usr/sbin/sshd"] },
  dropbear: { paths: ["/etc/dropbear", "/etc/default/dropbear", "/etc/conf.d/dropbear"] },

  pam: { isUnrestorable: true, pattern: /^\/etc\/(?:pam\.d\/|security\/(?!limits))/ },
  // The PAM services of sshd and sudo, and the files that Debian, Red Hat and SUSE include in them.
  loginPam: { paths: inDirectory("/etc/pam.d", "sshd sudo common-auth common-account common-session common-session-noninteractive system-auth password-auth postlogin") },
  // These services matter only to a login that escalates its privileges without sudo.
  otherPam: { paths: ["/etc/pam.d/su", "/etc/pam.d/doas"] },
  clientLists: { paths: ["/etc/hosts.allow", "/etc/hosts.deny", "/etc/security/access.conf"] },
  // pam_env(8) does not expand variables in /etc/environment, so `PATH=/opt/bin:$PATH` hides sudo and the shell's tools.
  environment: { paths: ["/etc/security/pam_env.conf", "/etc/environment"], hint: /\.pam_environment/i },
  limits: { paths: ["/etc/security/limits.conf", "/etc/security/limits.d"] },

  fstab: { paths: ["/etc/fstab"], hint: /fstab/i },
  boot: { paths: ["/etc/crypttab", "/etc/default/grub", "/etc/default/grub.d", "/etc/kernel/cmdline", "/etc/inittab"] },
  bootTargets: { paths: inDirectory("/etc/systemd/system", "default.target sysinit.target basic.target local-fs.target sockets.target network.target multi-user.target") },
  bootPrograms: { paths: ["/sbin/init", "/usr/sbin/init", "/etc/ld.so.preload", "/boot"] },

  networkd: { paths: ["/etc/systemd/network", "/etc/systemd/networkd.conf", ...listUnitFiles("systemd-networkd.service")] },
  netplan: { paths: ["/etc/netplan"] },
  ifupdown: { paths: ["/etc/network/interfaces", "/etc/network/interfaces.d", ...listUnitFiles("networking.service")] },
  NetworkManager: { paths: [...inDirectory("/etc/NetworkManager", "system-connections conf.d NetworkManager.conf"), ...listUnitFiles("NetworkManager.service")] },
  ifcfg: { paths: ["/etc/sysconfig/network-scripts", "/etc/sysconfig/network", ...listUnitFiles("network.service wicked.service")] },
  dhcpcd: { paths: ["/etc/dhcpcd.conf", ...listUnitFiles("dhcpcd.service")] },
  nftablesRules: { paths: ["/etc/nftables.conf", "/etc/sysconfig/nftables.conf", "/etc/nftables.nft"] },
  nftablesIncludes: { paths: ["/etc/nftables", "/etc/nftables.d"] },
  iptablesRules: { paths: ["/etc/iptables/rules.v4", "/etc/iptables/rules-save", "/etc/sysconfig/iptables"] },
  ip6tablesRules: { paths: ["/etc/iptables/rules.v6", "/etc/sysconfig/ip6tables"] },
  ufw: { paths: ["/etc/ufw", "/etc/default/ufw"] },
  firewalld: { paths: ["/etc/firewalld"] },
} satisfies Record<string, SensitiveArea>;

export type SensitiveAreaName = keyof typeof areas;

const allAreas: readonly SensitiveArea[] = Object.values(areas);

/** Returns the fixed paths of some areas. */
export const listSensitivePaths = (...names: readonly SensitiveAreaName[]): readonly string[] =>
  names.flatMap((name) => (areas[name] as SensitiveArea).paths ?? []);

const contains = ({ paths = [], pattern }: SensitiveArea, path: string): boolean =>
  pattern?.test(path) || paths.some((own) => isWithin(path, own));

/** Checks whether the file at a path determines who can use a host or a database. */
export const isAccessPath = (path: string): boolean =>
  allAreas.some((area) => area.grantsAccess && contains(area, path));

/** Checks whether restoring a file could give back access that a step has revoked. */
export const isUnrestorablePath = (path: string): boolean =>
  allAreas.some((area) => area.isUnrestorable && contains(area, path));

/** Returns the syntax of the grants in the file at a normalised path, or undefined if Conn3x parses none there. */
export const findGrantFormat = (path: string): GrantFormat | undefined =>
  allAreas.find((area) => area.grantFormat && contains(area, path))?.grantFormat;

/** Checks whether a normalised path can belong to a guarded object or contain one, whichever user logs in. */
export const isGuardCandidate = (path: string): boolean =>
  allAreas.some(
    ({ hint, paths = [] }) =>
      hint?.test(path) || paths.some((own) => isWithin(own, path) || isWithin(path, own)),
  );
