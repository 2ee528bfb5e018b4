/** @module Hands this process's standard streams to the system's `ssh`, with the login settings of a host. */
import { once } from "node:events";
import { constants } from "node:os";
import { isatty } from "node:tty";
import { makeShortRunDirectory } from "../../../platform/files/run-directory.ts";
import { startProgram } from "../../../platform/process/start.ts";
import { quote } from "../../shell/script.ts";
import { HostError } from "../host-error.ts";
import { checkLoginNames, checkUserName } from "../login/check-names.ts";
import type { SshLoginSettings } from "../login/login.ts";
import { createPrivateAgentPool } from "./dedicated-ssh-agent.ts";
import { prepareOpensshCommand } from "./openssh-command.ts";
import { sshStartError } from "./openssh-errors.ts";

const forwardedSignals = ["SIGINT", "SIGTERM", "SIGHUP", "SIGQUIT"] as const;

/**
 * Runs a login shell or a command on a host, as the become user if `become` is set.
 * @returns the exit status of `ssh`, or 128 plus the number of the signal that ended it
 * @throws HostError if the settings are invalid or `ssh` cannot be started
 */
export async function openTerminal(login: SshLoginSettings, command: string | undefined): Promise<number> {
  if (login.execCommand !== undefined || login.transport === "local") throw withoutSshError(login);
  checkLoginNames(login);
  const remoteCommand = login.become ? buildCheckedBecomeCommand(login, command) : command;
  using directory = await makeShortRunDirectory();
  const helpers = { agents: createPrivateAgentPool(), passphrases: undefined, isInteractive: true };
  const { args, env, release } = await prepareOpensshCommand(login, directory.path, helpers);
  try {
    const words = [...listSessionOptions(login, remoteCommand), ...args, "--", login.address];
    return await runSsh(login, remoteCommand === undefined ? words : [...words, remoteCommand], env);
  } finally {
    release();
  }
}

function listSessionOptions(
  { privateKey }: SshLoginSettings,
  command: string | undefined,
): readonly string[] {
  // A shared connection would bypass the configured keys, and could outlive the helper files.
  const options = ["-o", "ControlPath=none"];
  // The agent that would be forwarded is the one that holds the configured key.
  if (privateKey !== undefined) options.push("-o", "ForwardAgent=no");
  if (command === undefined) return options;
  return [...options, "-o", "RemoteCommand=none", hasTerminal() ? "-t" : "-T"];
}

/** Checks whether the host gets a terminal, which would alter the bytes of a pipe or file. */
const hasTerminal = (): boolean => isatty(0) && isatty(1);

/** Without a terminal, the escalation is tried first, so that its failure gets advice and consumes no input. */
function buildCheckedBecomeCommand(login: SshLoginSettings, command: string | undefined): string {
  const become = buildBecomeCommand(login, command);
  if (hasTerminal()) return become;
  const check = buildBecomeCommand(login, command === undefined ? undefined : ":");
  const advice = `conn3x: ${login.becomeMethod} cannot prompt for a password while the input or output is redirected. Use "conn3x run -become -stdin" instead, with -K unless become_password is set.`;
  const script = `${check} </dev/null >/dev/null || { echo ${quote(advice)} >&2; exit 1; }; exec ${become}`;
  return `/bin/sh -c ${quote(script)}`;
}

/** The program prompts on the terminal if it needs a password. */
function buildBecomeCommand(login: SshLoginSettings, command: string | undefined): string {
  checkUserName(login, "become_user", login.becomeUser);
  const user = quote(login.becomeUser);
  const script = command === undefined ? undefined : `-c ${quote(command)}`;
  switch (login.becomeMethod) {
    case "sudo":
      return script === undefined ? `sudo -u ${user} -i` : `sudo -H -u ${user} /bin/sh ${script}`;
    case "doas":
      return script === undefined ? `doas -u ${user} -s` : `doas -u ${user} /bin/sh ${script}`;
    case "su":
      return script === undefined ? `su - ${user}` : `su -s /bin/sh ${user} ${script}`;
  }
}

async function runSsh(
  login: SshLoginSettings,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<number> {
  const child = startProgram("ssh", args, { stdio: "inherit", env });
  // This process must outlive ssh, which restores the terminal, and must then stop the agent.
  const forward = (signal: NodeJS.Signals): void => void child.kill(signal);
  for (const signal of forwardedSignals) process.on(signal, forward);
  try {
    await once(child, "exit");
    return child.exitCode ?? 128 + constants.signals[child.signalCode!];
  } catch (error) {
    throw sshStartError(login, error as Error, "Install the OpenSSH client.");
  } finally {
    for (const signal of forwardedSignals) process.off(signal, forward);
  }
}

const withoutSshError = ({ host, execCommand }: SshLoginSettings): HostError =>
  new HostError(
    "login_settings",
    host,
    `${host} is not reached over SSH, but through ${execCommand === undefined ? 'the "local" transport' : "exec_command"}`,
    'To run a command on it, use "conn3x run".',
  );
