/**
 * @module Builds the `ssh` invocations for a host and its jump hosts. Each jump host has a small wrapper script that
 * the next hop runs as its ProxyCommand, so that every hop can have its own settings.
 */
import { join } from "node:path";
import { writeFile } from "../../../platform/files/write.ts";
import { quote } from "../../shell/script.ts";
import type { PassphraseProvider } from "../auth/passphrase-provider.ts";
import { loadEffectiveLogin } from "../config/effective-login-settings.ts";
import { HostError } from "../host-error.ts";
import type { Bastion, SshLoginSettings } from "../login/login.ts";
import type { DedicatedSshAgentPool, SshAgentLease } from "./dedicated-ssh-agent.ts";
import { jumpHostLogin, listJumpHosts } from "./jump-host-route.ts";
import { weakAlgorithmWarnings } from "./offered-algorithms.ts";
import { opensshArguments } from "./openssh-arguments.ts";
import { askpassEnvironment, hasAskpassSecret, writeAskpass, writeProxyShell } from "./openssh-secrets.ts";

export interface OpensshCommand {
  /** The arguments of the `ssh` process for the target host, excluding the address. */
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  /** Releases the temporary ssh-agent processes that hold the keys for this command. */
  release(): void;
}

/** The prefix of the line that a jump host's wrapper script prints if its `ssh` fails. */
export const jumpHostFailurePrefix = "conn3x: on the way: ";

/** The helpers that supply keys and passphrases, and report warnings, while an `ssh` command is prepared. */
export interface OpensshCredentialHelpers {
  readonly agents: DedicatedSshAgentPool;
  readonly passphrases: PassphraseProvider | undefined;
  /** Called with a warning if the target host or a jump host is configured to allow weak algorithms. */
  warn?(text: string): void;
  /** Whether a person reads the output of `ssh` and can respond to its prompts. Defaults to false. */
  readonly isInteractive?: boolean;
}

/**
 * Prepares the arguments, environment and helper scripts for running `ssh`.
 * @param directory a private directory for the helper files, which contain no secrets
 * @throws HostError with code `login_settings` if a setting is invalid
 */
export async function prepareOpensshCommand(
  login: SshLoginSettings,
  directory: string,
  { agents, passphrases, warn, isInteractive = false }: OpensshCredentialHelpers,
): Promise<OpensshCommand> {
  const logins: SshLoginSettings[] = [];
  const leases: SshAgentLease[] = [];
  const release = (): void => {
    for (const agent of leases) agent.release();
  };
  const argumentsFor = async (hop: SshLoginSettings, declaringLogin: SshLoginSettings): Promise<string[]> => {
    const effective = await loadEffectiveLogin(hop);
    for (const text of weakAlgorithmWarnings(effective)) warn?.(text);
    const passphrase = await passphrases?.(effective);
    const own = passphrase === undefined ? hop : { ...hop, passphrase };
    const index = logins.push(own) - 1;
    const hostKey = await hostKeyOptions(own, directory, index);
    const agent = own.privateKey === undefined ? undefined : await agents.acquire(own);
    if (agent !== undefined) leases.push(agent);
    const files = { agentSocket: agent?.socket, hostKey };
    return [
      // The first value of an option wins.
      ...(isInteractive ? ["-o", "LogLevel=INFO"] : []),
      ...opensshArguments(own, effective, files, isInteractive),
      "-o",
      `BatchMode=${isInteractive || needsAskpass(own) ? "no" : "yes"}`,
      ...(await jumpArguments(own, declaringLogin)),
    ];
  };
  const jumpArguments = async (
    own: SshLoginSettings,
    declaringLogin: SshLoginSettings,
  ): Promise<string[]> => {
    const jumpHosts = listJumpHosts(own);
    const last = jumpHosts.at(-1);
    if (last !== undefined) {
      const program = join(directory, `p${logins.length}`);
      await writeJumpHost(program, declaringLogin, last, jumpHosts.slice(0, -1));
      return ["-o", `ProxyCommand=sh ${quote(program).replaceAll("%", "%%")} %h %p`];
    }
    if (own.proxyJump !== undefined) return ["-o", "ProxyJump=none"];
    return own.proxyCommand === undefined ? [] : ["-o", `ProxyCommand=${own.proxyCommand}`];
  };
  const writeJumpHost = async (
    program: string,
    declaringLogin: SshLoginSettings,
    last: Bastion,
    before: readonly Bastion[],
  ): Promise<void> => {
    const jumpHost = jumpHostLogin(declaringLogin, last, before);
    const index = logins.length;
    const args = await argumentsFor(jumpHost, before.length > 0 ? declaringLogin : jumpHost);
    await writeFile(program, jumpHostProgram(jumpHost, index, args), { mode: 0o600 });
  };

  try {
    const args = await argumentsFor(login, login);
    if (!logins.some(hasAskpassSecret)) return { args, env: process.env, release };
    const program = join(directory, "a");
    await writeAskpass(program);
    const hasPassword = logins.some(({ password }) => password !== undefined);
    const shell = hasPassword ? await writeProxyShell(join(directory, "sh")) : {};
    const prompts = { CONN3X_INTERACTIVE: isInteractive ? "1" : "" };
    const env = { ...process.env, ...askpassEnvironment(program, logins), ...shell, ...prompts };
    return { args, env, release };
  } catch (error) {
    release();
    throw error;
  }
}

/**
 * Checks whether `ssh` must be allowed to prompt for a password or passphrase. An inline `private_key` does not need a
 * prompt, because it is already loaded into a temporary ssh-agent.
 */
const needsAskpass = ({ password, passphrase, privateKey }: SshLoginSettings): boolean =>
  password !== undefined || (passphrase !== undefined && privateKey === undefined);

/** Returns the wrapper script for a jump host. The script's arguments are the address and port of the next host. */
function jumpHostProgram({ address }: SshLoginSettings, index: number, args: readonly string[]): string {
  const fixed = ["ControlMaster=no", "ControlPath=none", "ForwardAgent=no", "PermitLocalCommand=no"];
  const options = [...fixed, "RemoteCommand=none"].flatMap((option) => ["-o", option]);
  const words = ["ssh", ...options, ...args].map((word) => quote(word)).join(" ");
  return [
    `CONN3X_HOP=${index}; export CONN3X_HOP; unset CONN3X_IN_PROXY`,
    `${words} -W "[$1]:$2" -- ${quote(address)} && exit`,
    `echo ${quote(`${jumpHostFailurePrefix}${address}`)} >&2`,
    "exit 255",
    "",
  ].join("\n");
}

/** The HostKeyAlias under which `ssh` looks up a pinned host key. */
const pinnedHostAlias = "conn3x-host";

/**
 * Returns the options that make `ssh` accept only the key from the `host_key` setting, or undefined if that setting is
 * not used.
 */
async function hostKeyOptions(
  { hostKey, host }: SshLoginSettings,
  directory: string,
  index: number,
): Promise<readonly string[] | undefined> {
  if (hostKey === undefined) return undefined;
  const key = hostKey.trim();
  const only = (name: string, value: string): string[] => [
    `${name}=${value}`,
    `HostKeyAlias=${pinnedHostAlias}`,
    "GlobalKnownHostsFile=none",
  ];
  if (/^SHA256:[A-Za-z0-9+/]{43}=?$/.test(key)) {
    const program = join(directory, `f${index}`);
    const known = `[ "$3" = ${quote(key.replace(/=$/, ""))} ] && echo "${pinnedHostAlias} $1 $2"\nexit 0\n`;
    await writeFile(program, known, { mode: 0o600 });
    return [...only("KnownHostsCommand", `/bin/sh "${program}" %t %K %f`), "UserKnownHostsFile=none"];
  }
  if (!/^[a-z0-9@.-]+ [A-Za-z0-9+/=]+/.test(key)) {
    throw new HostError(
      "login_settings",
      host,
      `The host_key setting of ${host} is neither a public key nor a fingerprint`,
      'Use the form "ssh-ed25519 AAAA…" or "SHA256:…".',
    );
  }
  const file = join(directory, `k${index}`);
  await writeFile(file, `${pinnedHostAlias} ${key}\n`, { mode: 0o600 });
  return only("UserKnownHostsFile", file);
}
