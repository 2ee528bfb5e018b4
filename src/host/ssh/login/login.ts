/**
 * @module Defines `Login`, the SSH connection settings of a host. It corresponds to an `ssh` block with all defaults
 * filled in.
 */
import type { HostKeyAdvice } from "../host-error.ts";

export type HostKeyChecking = "strict" | "accept-new" | "off";

export type BecomeMethod = "sudo" | "doas" | "su";

export type TransportName = "ssh2" | "openssh" | "local";

/**
 * The SSH connection settings of one host. If two hosts have the same settings apart from the display name (`host`),
 * they share a connection.
 */
export interface SshLoginSettings {
  /**
   * The name to show for the host in messages. This is its name in the configuration, or its address if it is unnamed.
   */
  readonly host: string;
  /**
   * The name to show for the host in logs. This is its name in the configuration, if known. Defaults to {@link host}.
   */
  readonly logName?: string;
  /** The host name, the IP address, or an alias from `ssh_config`. */
  readonly address: string;
  /** The address to which this run has moved the host. It takes the place of `HostName`, so an alias keeps its settings. */
  readonly movedAddress?: string | undefined;
  readonly port: number;
  readonly user: string;
  /** The content of the private key in OpenSSH or PEM format. This value is secret. */
  readonly privateKey?: string;
  /** The path of the private key on the controller. A leading `~` is expanded. */
  readonly privateKeyFile?: string;
  /** The passphrase of the private key. This value is secret. */
  readonly passphrase?: string;
  /** The password for SSH password authentication. This value is secret. */
  readonly password?: string;
  /** The path of the key's certificate (`…-cert.pub`). Only the `openssh` transport supports certificates. */
  readonly certificateFile?: string;
  /** Whether to use the SSH agent at `SSH_AUTH_SOCK`. */
  readonly agent: boolean;
  /** Whether to offer only the configured keys, even if the agent has others. */
  readonly identitiesOnly?: boolean;
  /**
   * The expected host key, as a public key (`ssh-ed25519 AAAA…`) or a fingerprint (`SHA256:…`). Any other key is
   * rejected.
   */
  readonly hostKey?: string;
  readonly knownHostsFile?: string;
  readonly hostKeyChecking: HostKeyChecking;
  /**
   * The allowed host key algorithms, in the syntax of ssh_config(5). Jump hosts do not inherit this or any other
   * algorithm setting.
   */
  readonly hostKeyAlgorithms?: string;
  readonly kexAlgorithms?: string;
  readonly ciphers?: string;
  readonly macs?: string;
  /** The allowed signature algorithms for public key authentication. */
  readonly pubkeyAcceptedAlgorithms?: string;
  /** The minimum size in bits of RSA host keys and user keys. */
  readonly requiredRsaSize?: number;
  /**
   * The path of the `ssh_config` file, or `none`. By default, the user's file and the system-wide file are read, as in
   * `ssh`.
   */
  readonly sshConfigFile?: string;
  /**
   * The jump hosts, in connection order. Conn3x connects to the first one, and the last one connects to the target
   * host.
   */
  readonly bastions?: readonly Bastion[];
  /** A comma-separated list of `[user@]host[:port]`, as for `ssh -J`. The value `none` forces a direct connection. */
  readonly proxyJump?: string;
  /**
   * A local command that tunnels the SSH connection through its stdin and stdout, like `ProxyCommand` in ssh_config(5).
   * The value `none` disables it.
   */
  readonly proxyCommand?: string;
  /** A local program and its arguments that run a shell on the host, in place of SSH. It takes precedence over `transport`. */
  readonly execCommand?: readonly string[];
  /** The timeout in seconds for connecting, exchanging keys and authenticating. */
  readonly connectTimeout: number;
  /**
   * The number of additional connection attempts within `connectTimeout`. If unset, only connections that were dropped
   * before the key exchange are retried, until the timeout expires.
   */
  readonly retries?: number;
  /** The timeout in seconds for one command on the host. 0 means no limit. */
  readonly commandTimeout: number;
  /** The time limit of a command in seconds if `commandTimeout` is 0. Unlike that setting, it does not extend other limits. */
  readonly fallbackTimeout?: number;
  /**
   * The interval in seconds between keep-alive messages, or 0 to disable them. The connection is closed after three
   * missed responses, which takes four intervals.
   */
  readonly keepalive: number;
  readonly become: boolean;
  readonly becomeUser: string;
  readonly becomeMethod: BecomeMethod;
  /** The password for sudo, doas or su. This value is secret. */
  readonly becomePassword?: string;
  /** The names or UIDs of the users who may control the paths that are used. `*` stands for every user. */
  readonly trustedUsers?: readonly string[];
  /** The names or GIDs of the groups whose members are trusted like {@link trustedUsers}. */
  readonly trustedGroups?: readonly string[];
  /** Whether the host is an image that is being built, so that its kernel and its init system must not be changed. */
  readonly isImage?: boolean;
  /** The transport to use. The default is `ssh2`, or `openssh` if the key has a certificate. */
  readonly transport?: TransportName;
  /**
   * A hint to add to the error message if SSH authentication fails. It explains which credential may be missing and how
   * to provide it.
   */
  readonly refusalAdvice?: string;
  /** The advice about an unknown host key, if no circuit defines the host. */
  readonly hostKeyAdvice?: HostKeyAdvice | undefined;
  /** The settings that were filled in with defaults, and that `ssh_config` can therefore override. */
  readonly defaulted?: readonly (keyof SshLoginSettings)[];
  /**
   * Whether this jump host inherited `hostKeyChecking` from the target host. If so, a stricter value in `ssh_config`
   * takes precedence.
   */
  readonly inheritsHostKeyChecking?: boolean;
}

/**
 * The SSH settings of a jump host. Omitted settings are taken from `ssh_config`, and then from the target host.
 * `password`, `hostKey` and the algorithm lists are never inherited from the target host.
 */
export type Bastion = Partial<
  Pick<
    SshLoginSettings,
    | "port"
    | "user"
    | "privateKey"
    | "privateKeyFile"
    | "passphrase"
    | "password"
    | "certificateFile"
    | "agent"
    | "identitiesOnly"
    | "hostKey"
    | "knownHostsFile"
    | "hostKeyChecking"
    | "hostKeyAlgorithms"
    | "kexAlgorithms"
    | "ciphers"
    | "macs"
    | "pubkeyAcceptedAlgorithms"
    | "requiredRsaSize"
  >
> &
  Pick<SshLoginSettings, "address">;

/**
 * Returns a cache key for sharing SSH connections. It includes every connection setting except the host's display name.
 */
export function connectionKey(login: Partial<SshLoginSettings>): string {
  const { host: _label, ...settings } = login;
  return JSON.stringify(Object.entries(settings).sort(([a], [b]) => (a < b ? -1 : 1)));
}
