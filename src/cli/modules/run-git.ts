/** @module Runs Git in a temporary bare repository, without a terminal and with only the safe transports. */
import { unescape as percentDecode } from "node:querystring";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { isProgramMissing, startPermittedProgram } from "../../platform/process/start.ts";
import { DownloadError } from "./download-error.ts";
import { maxPackageSize, tooLargeError } from "./package-files.ts";

/** The time in milliseconds for which Git may print nothing. `git fetch --progress` prints while data arrives. */
const idleTimeout = 120_000;

const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** The variables that point Git to another repository. They are set if Conn3x runs in a Git hook. Source: git(1). */
const repositoryVariables =
  /^GIT_(?:DIR|WORK_TREE|COMMON_DIR|INDEX_FILE|NAMESPACE|SHALLOW_FILE|GRAFT_FILE|QUARANTINE_PATH|DEFAULT_HASH|(?:ALTERNATE_)?OBJECT_DIRECTOR\w+)$/;

export interface GitResult {
  readonly isSuccess: boolean;
  readonly stdout: Buffer;
  /** The last lines of the standard error, without progress reports. */
  readonly message: string;
}

/**
 * Runs one Git command.
 *
 * @throws DownloadError if Git cannot be started, stalls or prints too much
 */
export type GitRunner = (args: readonly string[], input?: string) => Promise<GitResult>;

/**
 * Creates the runner for a repository. The user's Git configuration applies, which includes credential helpers,
 * `insteadOf` rules and proxies.
 *
 * @param url the remote. If it is an HTTPS URL with a login, Git receives that login through its environment.
 */
export function createGitRunner(directory: string, url: URL): GitRunner {
  const hasLogin = url.protocol === "https:" && url.username + url.password !== "";
  const [username, password] = [percentDecode(url.username), percentDecode(url.password)];
  if (/\p{Cc}/u.test(username + password))
    throw new DownloadError("The login in the URL contains a control character.");
  const settings = ["core.hooksPath=/dev/null", "gc.auto=0", "maintenance.auto=false"].flatMap((setting) => [
    "-c",
    setting,
  ]);
  // The empty value disables the user's helpers, which would store the login. Other servers do not receive it.
  const helpers = (hasLogin ? ["", loginHelper] : []).flatMap((helper) => [
    "-c",
    `credential.${url.origin}.helper=${helper}`,
  ]);
  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !repositoryVariables.test(name))),
    ...(hasLogin && { CONN3X_GIT_USERNAME: username, CONN3X_GIT_PASSWORD: password }),
    GIT_DIR: directory,
    GIT_ALLOW_PROTOCOL: "https:ssh:file",
    GIT_NO_LAZY_FETCH: "1",
    GIT_TERMINAL_PROMPT: "0",
    GCM_INTERACTIVE: "never",
    SSH_ASKPASS: "",
    SSH_ASKPASS_REQUIRE: "never",
    LC_ALL: "C",
  };
  return async (args, input) => {
    const result = await runGit([...settings, ...helpers, ...args], { cwd: directory, env }, input);
    if (!hasLogin || password !== "" || !/Authentication failed|returned error: 403/.test(result.message))
      return result;
    // The name was not a token. As in Git, it then selects the account whose password the user's helpers supply.
    const account = toConfigVariables(`credential.${url.origin}.username`, username);
    return runGit([...settings, ...args], { cwd: directory, env: { ...env, ...account } }, input);
  };
}

/** Returns the variables that add a setting without showing it in the argument list. Source: git-config(1). */
function toConfigVariables(key: string, value: string): NodeJS.ProcessEnv {
  const index = Number(process.env.GIT_CONFIG_COUNT) || 0;
  return {
    GIT_CONFIG_COUNT: String(index + 1),
    [`GIT_CONFIG_KEY_${index}`]: key,
    [`GIT_CONFIG_VALUE_${index}`]: value,
  };
}

/** A credential helper, as described in gitcredentials(7). `printf` is built into the shell, so no process lists the login. */
const loginHelper = `!f() { printf 'username=%s\\npassword=%s\\n' "$CONN3X_GIT_USERNAME" "$CONN3X_GIT_PASSWORD"; }; f`;

function runGit(
  args: readonly string[],
  options: { readonly cwd: string; readonly env: NodeJS.ProcessEnv },
  input: string | undefined,
): Promise<GitResult> {
  // In a session of its own, `ssh` has no terminal on which it could prompt for a passphrase or a host key.
  const child = startPermittedProgram("git", args, { ...options, detached: true });
  const stop = (): void => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, "SIGTERM");
    } catch {
      // Git has already exited.
    }
  };
  // Ctrl-C does not reach another session.
  const forward = (signal: NodeJS.Signals): void => {
    stop();
    process.kill(process.pid, signal);
  };
  for (const signal of signals) process.once(signal, forward);
  let timer: NodeJS.Timeout;
  return new Promise<GitResult>((resolve, reject) => {
    const fail = (error: DownloadError): void => {
      stop();
      reject(error);
    };
    const stalled = `Git made no progress for ${idleTimeout / 1000} seconds. Check the connection to the server.`;
    timer = setTimeout(() => fail(new DownloadError(stalled)), idleTimeout);
    const parts: Buffer[] = [];
    let [size, stderr] = [0, ""];
    child.stdout.on("data", (part: Buffer) => {
      size += part.length;
      // The output has a header line for each file.
      if (size > maxPackageSize * 1.1) fail(tooLargeError());
      else parts.push(part);
    });
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      timer.refresh();
      stderr = `${stderr}${text}`.slice(-4000);
    });
    child.on("error", (error) => reject(startError(error)));
    child.on("close", (status) =>
      resolve({ isSuccess: status === 0, stdout: Buffer.concat(parts), message: summarise(stderr) }),
    );
    // Git reports the reason itself if it exits before it has read its input.
    child.stdin.on("error", () => undefined).end(input);
  }).finally(() => {
    clearTimeout(timer);
    for (const signal of signals) process.off(signal, forward);
  });
}

const startError = (error: NodeJS.ErrnoException): DownloadError =>
  new DownloadError(
    isProgramMissing("git", error)
      ? "The program git was not found on the PATH. Install Git, or use an HTTPS archive as the source."
      : `Could not start git: ${systemErrorSentence(error)}`,
  );

const summarise = (stderr: string): string =>
  stderr
    .split(/[\r\n]/)
    .filter((line) => line.trim() !== "" && !/\d% \(|objects: \d|^remote: Total /.test(line))
    .slice(-8)
    // curl quotes a malformed proxy address, which may contain a password.
    .map((line) => line.replace(/(Unsupported proxy\b[^']*)'.*/, "$1the proxy address"))
    .map((line) => `  ${line.trimEnd().replace(/:\/\/[^/\s]*@/g, "://")}`)
    .join("\n");
