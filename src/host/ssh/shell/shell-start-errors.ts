/** @module Explains why a remote shell failed to start, based on the output that the host sent. */
import { rejectedPasswordError } from "../auth/become-prompt.ts";
import { HostError, type HostErrorCode, TerminalRequiredError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";

/** The details of a failed attempt to start a shell. */
export interface ShellStartFailure {
  /**
   * How far start-up got: `login` if the login shell never responded, `become` during the sudo, doas or su prompt, and
   * `shell` while waiting for `/bin/sh` to run its first line.
   */
  readonly stage: "login" | "become" | "shell";
  readonly why: "timeout" | "ended" | "flood";
  /** The exit status of the command, if the host reported one. */
  readonly status: number | undefined;
  /** The end of the output, decoded as Latin-1. */
  readonly printed: { readonly stdout: string; readonly stderr: string };
  readonly terminal: boolean;
  /** Whether the become password was sent to sudo, doas or su. */
  readonly hasSentPassword: boolean;
}

export function shellStartError(login: SshLoginSettings, end: ShellStartFailure): HostError {
  const { stage, why, status, printed } = end;
  if (stage !== "login" && login.become) return becomeError(login, end);
  const messages = excerpt(`${printed.stdout}\n${printed.stderr}`);
  const known =
    why === "ended" ? knownFailures.find(({ matches: isMeant }) => isMeant(messages, status)) : undefined;
  if (known !== undefined) {
    const reported = messages === "" ? "" : `. Server message: ${messages}`;
    return new HostError(known.code, login.host, `${known.message(login)}${reported}`, known.advice(login));
  }
  const reasons = {
    timeout: `timed out after ${login.connectTimeout} s`,
    flood: "too much output during login",
    ended: `exit status ${status ?? "unknown"}`,
  };
  const reason = reasons[why];
  return new HostError(
    "no_shell",
    login.host,
    `${login.host} did not start a shell for ${login.user} (${reason})${messages === "" ? "" : `. Output: ${messages}`}`,
    "Check that the account has a login shell, that it has no forced command, and that its start-up files do not hang.",
  );
}

/** A recognisable way in which sshd or a login program refuses to start a shell. */
interface ShellStartFailurePattern {
  matches(messages: string, status: number | undefined): boolean;
  readonly code: HostErrorCode;
  message(login: SshLoginSettings): string;
  advice(login: SshLoginSettings): string;
}

const knownFailures: readonly ShellStartFailurePattern[] = [
  {
    // These messages come from sshd's session.c and pam_unix(8).
    matches: (messages) =>
      /password change required|(your|the) password has expired|must change your password|required to change your password/i.test(
        messages,
      ),
    code: "login_refused",
    message: ({ user, host }) => `The password of ${user} on ${host} has expired`,
    advice: ({ user }) =>
      `To set a new password, log in manually with ssh, or run "passwd ${user}" as root on the host.`,
  },
  {
    matches: (messages) => /account (has expired|is locked)|account expired/i.test(messages),
    code: "login_refused",
    message: ({ user, host }) => `The account ${user} on ${host} is expired or locked`,
    advice: ({ user }) =>
      `To enable it, run "chage -E -1 ${user}" or "usermod -U ${user}" as root on the host.`,
  },
  {
    // These messages come from nologin(8) and from sshd for SFTP-only accounts.
    matches: (messages) => /account is currently not available|allows sftp connections only/i.test(messages),
    code: "no_shell",
    message: ({ user, host }) => `The account ${user} on ${host} has no login shell`,
    advice: ({ user }) =>
      `Assign a shell with "usermod -s /bin/sh ${user}", exempt the account from ForceCommand and ChrootDirectory in sshd_config, or log in as another user.`,
  },
  {
    // If /etc/nologin exists (nologin(5)), sshd prints it and exits with status 254.
    matches: (_reported, status) => status === 254,
    code: "login_refused",
    message: ({ user, host }) => `${user} cannot log in to ${host} because /etc/nologin disables logins`,
    advice: () =>
      "The host may be booting or shutting down. Try again later, or remove /etc/nologin on the host.",
  },
];

const hostNameAdvice =
  "sudo waits for DNS if the host's own name is missing from /etc/hosts, as after a hostname step. In that case, also add a hosts_entry step for the name before that step.";

function becomeError(
  login: SshLoginSettings,
  { why, printed, terminal, hasSentPassword }: ShellStartFailure,
): HostError {
  const { becomeMethod: method, becomeUser, host, user } = login;
  const message = `${method} on ${host} did not allow ${user} to run /bin/sh as ${becomeUser}`;
  const output = terminal ? printed.stdout : printed.stderr;
  const messages = excerpt(maskBecomePassword(login, extractErrorLines(method, output)));
  if (why === "timeout") {
    const advice = `Either the host has stopped responding, or ${method} is waiting for a directory service or a DNS lookup. Increase connect_timeout to wait longer.`;
    return new HostError(
      "unreachable",
      host,
      `${method} on ${host} did not start /bin/sh within ${login.connectTimeout} s`,
      method === "sudo" ? `${advice} ${hostNameAdvice}` : advice,
    );
  }
  if (/must have a tty/i.test(messages) && !terminal) {
    return new TerminalRequiredError(
      "become_refused",
      host,
      `${message}: a terminal is required (requiretty)`,
      `Add "Defaults:${user} !requiretty" to sudoers.`,
    );
  }
  if (/password is required|authentication (is )?required/i.test(messages)) {
    return becomeRefusedError(login, `${message}: a password is required`, passwordAdvice(login));
  }
  // sudo-rs has the same message for a user without rules and for one with rules for other commands.
  if (/not in the sudoers|afraid I can't do that/i.test(messages)) {
    return becomeRefusedError(
      login,
      `${message}: the user is not in sudoers${/afraid/.test(messages) ? ", or may run only other commands" : ""}`,
      `Add "${user} ALL=(${becomeUser}) NOPASSWD: ALL" to sudoers.`,
    );
  }
  if (/not allowed/i.test(messages)) {
    return becomeRefusedError(
      login,
      `${message}: sudoers allows only other commands`,
      "Conn3x runs all operations through /bin/sh, so sudoers must allow that command.",
    );
  }
  if (/(?<!' )not found|no such file/i.test(messages)) {
    return becomeRefusedError(
      login,
      `${method} was not found on ${host}`,
      `Install ${method}, or log in directly as ${becomeUser}.`,
    );
  }
  if (hasSentPassword) return rejectedPasswordError(login, messages);
  return becomeRefusedError(login, messages === "" ? message : `${message}: ${messages}`, "");
}

function passwordAdvice({ user, becomeUser, becomeMethod }: SshLoginSettings): string {
  return becomeMethod === "sudo"
    ? `Pass -ask-become-pass (-K) or set become_password. To allow sudo without a password, add "${user} ALL=(${becomeUser}) NOPASSWD: ALL" to sudoers.`
    : `Pass -ask-become-pass (-K) or set become_password. To allow doas without a password, add "permit nopass ${user} as ${becomeUser}" to doas.conf.`;
}

function becomeRefusedError(login: SshLoginSettings, message: string, advice: string): HostError {
  return new HostError("become_refused", login.host, message, advice);
}

/** Masks the become password in output, in case a terminal has echoed it. */
function maskBecomePassword({ becomePassword }: SshLoginSettings, text: string): string {
  return becomePassword ? text.replaceAll(becomePassword, "…") : text;
}

/**
 * Returns the output lines that appear to come from sudo, doas or su, or the last line if there are no such lines. The
 * rest may be noise from shell start-up files.
 */
function extractErrorLines(method: string, output: string): string {
  const lines = output
    .replace(/conn3x-[0-9a-f]+-password:/g, "\n")
    .split("\n")
    .filter((line) => line.trim() !== "");
  const own = lines.filter((line) => line.includes(method) || /sorry|not allowed/i.test(line));
  return (own.length > 0 ? own : lines.slice(-1)).join("; ");
}

/** Returns the last 300 characters of the output on one line, without control characters. */
function excerpt(text: string): string {
  const clean = Buffer.from(text, "latin1")
    .toString("utf8")
    .replace(/[^\p{L}\p{N}\p{P}\p{S} ]+/gu, " ")
    .trim();
  return clean.length > 300 ? `…${clean.slice(-300)}` : clean;
}
