/** @module Defines the result of a survey: the objects in which a host differs from a fresh installation. */

/** The paths that a survey covers in addition to the standard ones, and the paths that it leaves out. */
export interface SurveyScope {
  /** Absolute paths of files or directories. */
  readonly include: readonly string[];
  /** Absolute paths, which may contain the wildcards `*` and `?`. A directory is excluded with its contents. */
  readonly exclude: readonly string[];
}

/**
 * A read-only inventory of one host. Every string in it comes from the host, and must be escaped before it is shown or
 * written. It contains secrets, so it must never be logged or stored.
 */
export interface Survey {
  readonly packageManager: "dpkg" | "rpm" | "apk";
  /** The value of `/etc/machine-id`, which keys the fingerprints of secrets. It is empty if the host has none. */
  readonly machineId: string;
  /** The objects that a fresh installation lacks or has in another form, and that no step claims. */
  readonly objects: readonly HostObject[];
  /** All installed packages, by name. */
  readonly packages: ReadonlyMap<string, InstalledPackage>;
  /** The services that are running, by unit name such as `nginx.service`, each with the package that ships it. */
  readonly runningUnits: ReadonlyMap<string, string | undefined>;
  /** The running services that are enabled as their packages have left them, and that no step claims. They are not objects. */
  readonly stockServices: readonly SurveyedUnit[];
  /**
   * The unclaimed directories that are in the scope or that an object names, and that are empty or not plain directories of
   * root. They are not objects, because they have no effect of their own. This list and the next two are empty unless the contents are read.
   */
  readonly directories: readonly PathMetadata[];
  /** The files outside the scope that an object names, and that no package owns. */
  readonly outsideFiles: readonly string[];
  /** The objects in the running database servers, such as `PostgreSQL role shop`. */
  readonly databases: readonly string[];
  /** The packages of the initial installation that are no longer installed, except for libraries. */
  readonly removedPackages: readonly string[];
  /** The directories outside the scope that hold data or software, such as `/var/lib/mysql` and `/opt/shop`. */
  readonly dataDirectories: readonly PathMetadata[];
}

export interface InstalledPackage {
  readonly name: string;
  /** The installed version. It is read only from dpkg. */
  readonly version: string;
  /** The name of the source package, which related packages share. */
  readonly source: string;
  /** The installed packages that satisfy its dependencies. */
  readonly depends: readonly string[];
  /** The installed packages that satisfy its recommendations. */
  readonly recommends: readonly string[];
  /** Whether it was requested by name, rather than installed as a dependency. */
  readonly isManual: boolean;
  /** Whether it belongs to the base system. */
  readonly isBase: boolean;
  readonly isHeld: boolean;
}

export interface PathMetadata {
  readonly path: string;
  /** The permission bits, such as `0o4755`. */
  readonly mode: number;
  /** The name of the owner, or the UID if it has no name. */
  readonly owner: string;
  readonly group: string;
}

export type HostObject =
  | SurveyedPackage
  | SurveyedDiversion
  | SurveyedFile
  | SurveyedUnit
  | SurveyedUser
  | SurveyedGroup
  | SurveyedMembership
  | SurveyedPassword
  | SurveyedKey
  | SurveyedSuperuser
  | SurveyedCronJob
  | SurveyedCronVariable
  | SurveyedMount
  | SurveyedFirewallRule
  | UnreadFile;

/** A file that could not be read, parsed or hashed completely, and may therefore hide a change. */
export interface UnreadFile {
  readonly type: "unread";
  readonly path: string;
  /** The inode and the time of its last change, a hash of its invalid lines, or an empty string if it is unknown. */
  readonly version: string;
}

/** A manually installed package outside the base system. */
export interface SurveyedPackage {
  readonly type: "package";
  readonly name: string;
}

/** A local diversion, which makes the packages install a file under another name (dpkg-divert(1)). */
export interface SurveyedDiversion {
  readonly type: "diversion";
  readonly path: string;
  readonly to: string;
}

/**
 * A regular file or a symbolic link. Repositories, sudo rules, unit files, drop-ins, system cron jobs and stored kernel
 * parameters are all files.
 */
export interface SurveyedFile extends PathMetadata {
  readonly type: "file";
  /**
   * - `new`: no package owns or generates it.
   * - `changed`: it differs from the version that its package has installed or generated.
   * - `permissions`: it has its stock content, but an unusual mode or capabilities.
   * - `deleted`: it is a configuration file of a package, and is missing. Its metadata is then meaningless.
   */
  readonly status: "new" | "changed" | "permissions" | "deleted";
  /** The package that owns the file, or else the nearest directory that belongs to only one source package. */
  readonly package: string | undefined;
  /** The target of a symbolic link. */
  readonly target?: string | undefined;
  /** The group that a link in `/etc/alternatives` selects from: its generic link, the priority of the target, and its mode. */
  readonly alternative?:
    | { readonly link: string; readonly priority: number | undefined; readonly isManual: boolean }
    | undefined;
  /** The path of the lookup table that Postfix has compiled from the file. */
  readonly table?: string | undefined;
  /** The file capabilities as `getcap` prints them. */
  readonly capabilities?: string | undefined;
  /** A digest of the content, in the package manager's algorithm. It is undefined for a link or a very large file. */
  readonly digest?: string | undefined;
  /** The size in bytes. */
  readonly size: number;
  /** Whether its mode, or that of a directory above it, keeps other users from reading it. */
  readonly isPrivate: boolean;
  /** Whether every user can read it although it has password hashes, a host key or sudo rules. */
  readonly isExposedSecret?: boolean;
  /** Whether it describes this machine and must not be copied to another one, as the network configuration does. */
  readonly isMachineSpecific: boolean;
  /** Whether steps edit parts of it, which do not account for all of its differences. */
  readonly isPartlyManaged?: boolean | undefined;
  /** The content, if it was requested and is not larger than 1 MiB. */
  readonly content?: Buffer | undefined;
  /**
   * The stock content of a changed file, if its content was requested and the stock content is available. For a partly
   * managed file, it includes the edits of the steps, and is set only if the other changes are added lines.
   */
  readonly original?: Buffer | undefined;
}

/** A service or other unit that is not enabled in the way in which its package has left it. */
export interface SurveyedUnit {
  readonly type: "unit";
  /** The full name, such as `shop.service` or `backup.timer`. */
  readonly name: string;
  readonly status: "enabled" | "disabled" | "masked";
  readonly isRunning: boolean;
  /** Whether its unit file was removed, so that only a link or a package's record of one remains. */
  readonly isOrphaned?: boolean;
}

/** An account that no package has created, or a stock account with another shell. */
export interface SurveyedUser {
  readonly type: "user";
  readonly name: string;
  readonly status: "new" | "changed";
  readonly uid: number;
  /** The name of the primary group. */
  readonly group: string;
  readonly comment: string;
  readonly home: string;
  /** Whether the home directory exists and belongs to the user. */
  readonly hasHome: boolean;
  /** The date on which the account expires, such as `2030-12-31`. */
  readonly expires?: string | undefined;
  readonly shell: string;
  /** Whether the UID is below `UID_MIN`. */
  readonly isSystem: boolean;
}

/** A group that no package has created, and that is not the private group of a user with the same name. */
export interface SurveyedGroup {
  readonly type: "group";
  readonly name: string;
  readonly gid: number;
  readonly isSystem: boolean;
}

/** A supplementary group of a user. */
export interface SurveyedMembership {
  readonly type: "membership";
  readonly user: string;
  readonly group: string;
  /** Whether the user has no local account. */
  readonly isOrphaned?: boolean;
}

/** The password of an account that is not locked. */
export interface SurveyedPassword {
  readonly type: "password";
  readonly user: string;
  /** The secret field of `/etc/shadow`. It is empty if the account needs no password. */
  readonly hash: string;
}

/** A key in a file that sshd reads for a user. */
export interface SurveyedKey {
  readonly type: "key";
  readonly user: string;
  /** The absolute path of the file. */
  readonly file: string;
  /** The same path, or undefined for `~/.ssh/authorized_keys`. */
  readonly path: string | undefined;
  /** The type, the key and the comment, without the options. */
  readonly key: string;
  /** The options that precede the key, or an empty string. */
  readonly options: string;
}

/** A superuser of a running database server. */
export interface SurveyedSuperuser {
  readonly type: "superuser";
  readonly product: "PostgreSQL" | "MySQL";
  /** The port of a PostgreSQL server, or an empty string. */
  readonly port: string;
  /** The role, or the account as `USER@HOST`. It is undefined if the server could not be queried. */
  readonly name?: string;
  /** The role whose membership makes it a superuser, or an empty string if it is one itself. */
  readonly role?: string;
}

/** A job in a user's crontab. */
export interface SurveyedCronJob {
  readonly type: "cron";
  readonly user: string;
  /** The comment line above the job, such as `#Ansible: backup`, if there is one. */
  readonly comment: string | undefined;
  readonly schedule: string;
  readonly command: string;
  /** Whether the user has no local account. userdel(8) keeps the crontab. */
  readonly isOrphaned?: boolean;
}

/** An assignment in a user's crontab, such as `SHELL=/bin/bash`. It affects the jobs below it, and no step can claim it. */
export interface SurveyedCronVariable {
  readonly type: "cron variable";
  readonly user: string;
  readonly name: string;
  readonly value: string;
  /** Whether the user has no local account. */
  readonly isOrphaned?: boolean;
}

/** An entry of `/etc/fstab`, other than those for the root, boot and swap volumes. */
export interface SurveyedMount {
  readonly type: "mount";
  readonly path: string;
  readonly source: string;
  readonly fileSystem: string;
  readonly options: readonly string[];
  readonly pass: number;
  readonly isMounted?: boolean;
}

/** A rule of the firewall. The rules of one backend are listed in their order of evaluation. */
export interface SurveyedFirewallRule {
  readonly type: "firewall";
  /** The program that holds the rule. */
  readonly backend: "ufw" | "firewalld" | "nftables" | "iptables";
  /** The rule as an item of `firewall_rules.rules` if `isSupported` is set, and otherwise as the backend prints it. */
  readonly rule: string;
  /** Whether the firewall kinds can manage the rule. */
  readonly isSupported: boolean;
  /** Whether the rule is in the ordered list of a `firewall_rules` step. */
  readonly isListed?: boolean;
}
