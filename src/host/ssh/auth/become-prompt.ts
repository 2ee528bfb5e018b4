/**
 * @module Handles privilege escalation that may prompt for a password. Only the password is sent until the become
 * user's shell has reported that it is running.
 * The password is sent once. For sudo, the trigger is our own random prompt. su and doas do not support custom prompts,
 * so their prompt is recognised as an unfinished line followed by a pause, never by its wording.
 */
import { randomBytes } from "node:crypto";
import { HostError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import type { OutputStreamName } from "../shell/output-marker-reader.ts";
import type { ShellEnvironmentSetup } from "../shell/shell-command-lines.ts";

/** Handles the password prompt of sudo, doas or su on one SSH channel, until the become user's shell has started. */
export interface BecomePromptHandler {
  /**
   * The command that switches to the become user. It is valid in `sh` and, for use on a terminal, in any login shell,
   * because all shells treat simple single-quoted strings alike.
   */
  readonly command: string;
  push(stream: OutputStreamName, chunk: Buffer): void;
  /** Returns whether the password has been sent. */
  hasSentPassword(): boolean;
  /** Stops watching for password prompts. No callbacks are invoked after this call. */
  close(): void;
}

export interface BecomePromptCallbacks {
  send(data: string): void;
  /**
   * Called when the become user's shell is ready for input.
   * @param rest the standard output that followed the shell's ready marker
   */
  up(rest: Buffer): void;
  refused(error: HostError): void;
}

/** How long an unfinished line must remain unchanged before it is treated as a password prompt. */
const promptPauseMs = 200;

/**
 * The option that follows `-p PROMPT` in the sudo command. It distinguishes an echoed command from a real password
 * prompt.
 */
const afterPrompt = " -H";

/**
 * Checks whether privilege escalation needs an interactive exchange. This is the case with a terminal, a become
 * password or `su`.
 */
export const needsDialogue = (
  { become, becomeMethod, becomePassword }: SshLoginSettings,
  terminal: boolean,
): boolean => become && (terminal || becomePassword !== undefined || becomeMethod === "su");

export function createBecomeDialogue(
  login: SshLoginSettings,
  environment: ShellEnvironmentSetup,
  terminal: boolean,
  events: BecomePromptCallbacks,
): BecomePromptHandler {
  const nonce = randomBytes(12).toString("hex");
  const prompt = `conn3x-${nonce}-password:`;
  const readyMarker = `conn3x-${nonce}-up`;
  let output = "";
  let stdout: Buffer = Buffer.alloc(0);
  let sent = false;
  let isClosed = false;
  let timer: NodeJS.Timeout | undefined;

  const onPrompt = (): void => {
    if (isClosed) return;
    if (sent || login.becomePassword === undefined) {
      isClosed = true;
      events.refused(sent ? rejectedPasswordError(login) : missingPasswordError(login));
      return;
    }
    sent = true;
    events.send(`${login.becomePassword}\n`);
  };
  /**
   * Counts sudo's password prompts. A login shell with `set -x` echoes the sudo command line, which also contains the
   * prompt text. Such echoes are followed by ` -H` and are not counted.
   */
  const countPrompts = (): number =>
    output
      .split(prompt)
      .slice(1)
      .filter((after) => !after.startsWith(afterPrompt)).length;
  /**
   * Checks whether su or doas appears to be waiting at a prompt, which means that its output does not end with a
   * newline.
   */
  const isAtPrompt = (): boolean => {
    const at = output.indexOf(prompt);
    const line = output
      .slice(at + prompt.length)
      .split("\n")
      .at(-1)!;
    return at >= 0 && line.trim() !== "";
  };

  return {
    command: becomeCommand(login, environment, terminal, prompt, readyMarker),
    hasSentPassword: () => sent,
    close() {
      isClosed = true;
      clearTimeout(timer);
    },
    push(stream, chunk) {
      if (isClosed) return;
      if (stream === "stdout") {
        stdout = Buffer.concat([stdout, chunk]);
        const at = stdout.indexOf(`${readyMarker}`);
        const end = at < 0 ? -1 : stdout.indexOf(0x0a, at);
        if (end >= 0) {
          isClosed = true;
          clearTimeout(timer);
          // The new shell discards its first line of input, so that an unused password is never run as a command. Send
          // a no-op line for it to discard.
          events.send(":\n");
          return events.up(stdout.subarray(end + 1));
        }
      }
      if ((stream === "stderr") === terminal) return;
      output += chunk.toString("latin1");
      if (login.becomeMethod === "sudo") {
        if (countPrompts() > (sent ? 1 : 0)) onPrompt();
        return;
      }
      clearTimeout(timer);
      if (!isAtPrompt()) return;
      timer = setTimeout(() => {
        output = sent ? output : `${prompt}\n`;
        onPrompt();
      }, promptPauseMs);
    },
  };
}

function becomeCommand(
  { becomeUser: user, becomeMethod, becomePassword }: SshLoginSettings,
  environment: ShellEnvironmentSetup,
  terminal: boolean,
  prompt: string,
  readyMarker: string,
): string {
  // A shell whose input is a terminal would become interactive, so it reads from a pipe instead. The same applies to
  // `read`, because bash consumes more than one line from a terminal.
  const shell = "IFS= read -r conn3x_x; unset conn3x_x; exec /bin/sh";
  const inner = `'echo ${readyMarker}; ${terminal ? `cat | (${shell})` : shell}'`;
  const localePrefix = environment === "facts" ? "env LC_ALL=C " : "";
  const promptOptions = becomePassword === undefined ? "-n" : `-S -p ${prompt}`;
  switch (becomeMethod) {
    case "sudo":
      return `exec ${localePrefix}sudo ${promptOptions}${afterPrompt} -u ${user} /bin/sh -c ${inner}`;
    case "doas":
      return `echo ${prompt}; exec ${localePrefix}doas -u ${user} /bin/sh -c ${inner}`;
    case "su":
      return `echo ${prompt} >&2; exec ${localePrefix}su -s /bin/sh ${user} -c ${inner}`;
  }
}

function missingPasswordError({ host, user, becomeMethod }: SshLoginSettings): HostError {
  return new HostError(
    "become_refused",
    host,
    `${becomeMethod} on ${host} requires a password for ${user}`,
    "Pass -ask-become-pass (-K) to be prompted for the password once, or set become_password.",
  );
}

/**
 * Returns the error for a rejected become password.
 * @param reported the output of sudo, doas or su, if it adds information
 */
export function rejectedPasswordError(
  { host, user, becomeMethod }: SshLoginSettings,
  reported = "",
): HostError {
  return new HostError(
    "become_refused",
    host,
    `${becomeMethod} on ${host} rejected the become_password for ${user}${reported === "" ? "" : `: ${reported}`}`,
    becomeMethod === "su"
      ? "su requires the password of become_user. Conn3x tried the password only once."
      : `${becomeMethod} requires the password of the login user. Conn3x tried the password only once.`,
  );
}
