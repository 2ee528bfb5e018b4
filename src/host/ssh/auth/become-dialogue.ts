/**
 * @module Becoming another user when a password may be asked for: nothing but the password is sent until the other
 * user's shell has reported that it runs.
 *
 * The password goes out once, after our own random prompt (sudo), or after whatever su or doas print when they wait: they
 * take no prompt of ours, so it is never known by its words.
 */
import { randomBytes } from "node:crypto";
import { HostError } from "../host-error.ts";
import type { Login } from "../login/login.ts";
import type { Stream } from "../shell/marks.ts";
import type { Environment } from "../shell/shell-lines.ts";

export interface BecomeDialogue {
  /**
   * The command that becomes the other user, for `sh` or (on a terminal) for any login shell: those all read simple text
   * between single quotes alike.
   */
  readonly command: string;
  push(stream: Stream, chunk: Buffer): void;
  /** Whether the password has been sent. */
  hasSentPassword(): boolean;
  /** No more events are reported. */
  close(): void;
}

export interface BecomeEvents {
  send(data: string): void;
  /** The other user's shell reads what is sent from now on. @param rest bytes of standard output after its word */
  up(rest: Buffer): void;
  refused(error: HostError): void;
}

/** Milliseconds for which a line without an end stands before it counts as a question. */
const promptPauseMs = 200;

/** What follows sudo's prompt in its command line. */
const afterPrompt = " -H";

/** Whether the become user's shell cannot be asked for with the bootstrap line alone. */
export const needsDialogue = ({ become, becomeMethod, becomePassword }: Login, terminal: boolean): boolean =>
  become && (terminal || becomePassword !== undefined || becomeMethod === "su");

export function createBecomeDialogue(
  login: Login,
  environment: Environment,
  terminal: boolean,
  events: BecomeEvents,
): BecomeDialogue {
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
  /** How often sudo has asked. A login shell with `set -x` prints our command line, where more follows than sudo prints. */
  const countPrompts = (): number =>
    output
      .split(prompt)
      .slice(1)
      .filter((after) => !after.startsWith(afterPrompt)).length;
  /** After our mark, a line that has been begun and not ended. */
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
          // Its `read` takes this line, unless it had to take a password that nobody asked for.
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
  { becomeUser: user, becomeMethod, becomePassword }: Login,
  environment: Environment,
  terminal: boolean,
  prompt: string,
  readyMarker: string,
): string {
  // A shell on a terminal would take it for a person's: it reads from a pipe instead.
  // So does `read`: from a terminal bash takes more than its line.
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

function missingPasswordError({ host, user, becomeMethod }: Login): HostError {
  return new HostError(
    "become_refused",
    host,
    `${becomeMethod} on ${host} requires a password for ${user}`,
    "Pass -ask-become-pass (-K) to be prompted for the password once, or set become_password.",
  );
}

/** @param reported what was printed, if it says more */
export function rejectedPasswordError({ host, user, becomeMethod }: Login, reported = ""): HostError {
  return new HostError(
    "become_refused",
    host,
    `${becomeMethod} on ${host} rejected the become_password for ${user}${reported === "" ? "" : `: ${reported}`}`,
    becomeMethod === "su"
      ? "su requires the password of become_user. Conn3x tried the password only once."
      : `${becomeMethod} requires the password of the login user. Conn3x tried the password only once.`,
  );
}
