/**
 * @module Resolves the route to a host: direct, through a proxy command, or through jump hosts that each have their own
 * configuration.
 */
import type { EffectiveLoginSettings } from "../config/effective-login-settings.ts";
import { loadEffectiveLogin } from "../config/effective-login-settings.ts";
import { HostError } from "../host-error.ts";
import { parseJumpHosts } from "../login/jump-hosts.ts";
import type { Bastion, SshLoginSettings } from "../login/login.ts";

/**
 * A host's resolved SSH connection settings, and how it is reached: directly, through a proxy command or through a jump
 * host.
 */
export interface JumpHostRoute {
  readonly login: EffectiveLoginSettings;
  readonly via: "network" | { readonly command: string } | { readonly jumpHost: JumpHostRoute };
}

/**
 * The maximum length of a jump host chain. A `ProxyJump` value with a token such as `%h` could otherwise recurse
 * forever.
 */
const maxPathLength = 10;

/**
 * Resolves the SSH connection settings of a host and of each jump host on the way to it.
 * @throws HostError with code `login_settings` if a setting is invalid or the jump hosts form a loop
 */
export function resolveJumpPath(login: SshLoginSettings): Promise<JumpHostRoute> {
  return resolveHop(login, []);
}

/**
 * Resolves the SSH settings of one host and, recursively, of the jump hosts that lead to it.
 * @param trail the `user@address:port` of each host resolved so far, starting with the target. It is used to detect
 *   loops.
 * @param declaringLogin the settings of the host that listed these jump hosts. The jump hosts inherit their defaults
 *   from it.
 */
async function resolveHop(
  login: SshLoginSettings,
  trail: readonly string[],
  declaringLogin = login,
): Promise<JumpHostRoute> {
  const reached = await loadEffectiveLogin(login);
  const here = `${reached.user}@${reached.address}:${reached.port}`;
  const visited = [...trail, here];
  if (trail.includes(here) || visited.length > maxPathLength) {
    throw new HostError(
      "login_settings",
      login.host,
      `The jump hosts for ${login.host} form a loop: ${visited.join(" via ")}`,
      'Set "ProxyJump none" in ssh_config for the jump host that is directly reachable.',
    );
  }
  const jumpHosts = listJumpHosts(reached);
  const last = jumpHosts.at(-1);
  if (last) {
    // With `ProxyJump a,b,c`, the jump host `c` is reached through `a` and `b`. Only the first jump host in the list
    // uses its own proxy settings.
    const before = jumpHosts.slice(0, -1);
    const jumpHost = jumpHostLogin(declaringLogin, last, before);
    return {
      login: reached,
      via: { jumpHost: await resolveHop(jumpHost, visited, before.length > 0 ? declaringLogin : jumpHost) },
    };
  }
  const { proxyCommand } = reached;
  const isCommand = proxyCommand !== undefined && proxyCommand.toLowerCase() !== "none";
  return { login: reached, via: isCommand ? { command: proxyCommand } : "network" };
}

/**
 * Returns the jump hosts from a host's SSH settings, in the order in which they are connected.
 * @throws HostError with code `login_settings` if `proxyJump` is invalid
 */
export function listJumpHosts(login: SshLoginSettings): readonly Bastion[] {
  const { bastions, proxyJump } = login;
  return bastions && bastions.length > 0 ? bastions : parseJumpHosts(login, proxyJump);
}

/**
 * Builds the SSH connection settings for a jump host. Its own settings override the ones inherited from the target host.
 * @param before the jump hosts that come before this one in the chain
 */
export function jumpHostLogin(
  target: SshLoginSettings,
  jumpHost: Bastion,
  before: readonly Bastion[],
): SshLoginSettings {
  const outer = withHostKeyVerification(target);
  const {
    password: _password,
    hostKey: _hostKey,
    bastions: _bastions,
    proxyJump: _jump,
    proxyCommand: _command,
    becomePassword: _become,
    logName: _logName,
    hostKeyAlgorithms: _hostKeyAlgorithms,
    kexAlgorithms: _kexAlgorithms,
    ciphers: _ciphers,
    macs: _macs,
    pubkeyAcceptedAlgorithms: _pubkeyAcceptedAlgorithms,
    requiredRsaSize: _requiredRsaSize,
    movedAddress: _movedAddress,
    ...inherited
  } = outer;
  const ownKey = jumpHost.privateKey !== undefined || jumpHost.privateKeyFile !== undefined;
  const { privateKey, privateKeyFile, passphrase, certificateFile, ...rest } = inherited;
  const key = {
    ...(privateKey === undefined ? {} : { privateKey }),
    ...(privateKeyFile === undefined ? {} : { privateKeyFile }),
    ...(passphrase === undefined ? {} : { passphrase }),
    ...(certificateFile === undefined ? {} : { certificateFile }),
  };
  const explicit = Object.fromEntries(Object.entries(jumpHost).filter(([, value]) => value !== undefined));
  const isOwn = (name: keyof SshLoginSettings): boolean => explicit[name] !== undefined;
  return {
    ...rest,
    ...(ownKey ? {} : key),
    port: 22,
    ...(explicit as Partial<SshLoginSettings>),
    address: jumpHost.address,
    host: jumpHost.address,
    become: false,
    ...(before.length > 0 ? { bastions: before } : {}),
    inheritsHostKeyChecking: !isOwn("hostKeyChecking"),
    // Flag these settings as defaults, so that the jump host's ssh_config entry can override them: the port, the user,
    // and any setting that was not set explicitly for the target host.
    defaulted: (
      ["port", "user", "hostKeyChecking", "knownHostsFile", "connectTimeout", "keepalive"] as const
    ).filter((name) => !isOwn(name) && (["port", "user"].includes(name) || outer.defaulted?.includes(name))),
  };
}

/**
 * Resets the settings that turn off host key verification to their defaults. As with `ssh -o … -J`, they apply only to
 * the target host, whose only protection is then the verified connection to the jump host.
 */
function withHostKeyVerification(login: SshLoginSettings): SshLoginSettings {
  const { knownHostsFile = "", ...withoutFile } = login;
  const discardsKeys = /^(?:\/dev\/null|none)$/i.test(knownHostsFile);
  const isUnverified =
    login.hostKeyChecking === "off" || (login.hostKeyChecking === "accept-new" && discardsKeys);
  if (!isUnverified) return login;
  const defaulted = [...(login.defaulted ?? []), "hostKeyChecking" as const];
  return discardsKeys
    ? { ...withoutFile, hostKeyChecking: "strict", defaulted: [...defaulted, "knownHostsFile"] }
    : { ...login, hostKeyChecking: "strict", defaulted };
}
