/**
 * @module Tags commands so that they can be found on a host after the connection is lost. The tag is an environment
 * variable in the shell that runs the command, so no file is needed.
 * Child processes do not inherit the variable, so a daemon started by a command is never mistaken for the command
 * itself. Only the same user and root can read a process's environment (proc_pid_environ(5)).
 */
import { hash, randomBytes } from "node:crypto";
import { raw, type Script, script } from "../../shell/script.ts";
import type { RunCommandRequest } from "../session.ts";
import stopLibrary from "./stop-command.sh";

/**
 * The environment variable that tags a running command so that it can be found after a lost connection. Its value is
 * `KEYS-RUN-NONCE` in hexadecimal, with dots between keys.
 */
export const markVariable = "CONN3X_OPERATION";

/**
 * Creates a unique ID for one Conn3x run, which is used to tag the commands that it starts on hosts.
 * @param project a string that identifies the project. Its hash becomes the prefix of the ID.
 */
export const createRunId = (project = ""): string => `${digest(project, 8)}${randomBytes(4).toString("hex")}`;

/** Returns the prefix of a run ID, which is the same for all runs of a project. */
export const projectHash = (run: string): string => run.slice(0, 8);

const digest = (text: string, length: number): string => hash("sha256", text).slice(0, length);

/**
 * Returns the hashed keys that identify a command. They are stable across runs, so a later run can detect that the same
 * command is still running.
 */
export const operationKeys = (
  { work = [], sharedWork = [] }: Pick<RunCommandRequest, "work" | "sharedWork">,
  run: string,
): readonly string[] =>
  [...work.map((text) => `${projectHash(run)} ${text}`), ...sharedWork].map((text) => digest(text, 32));

/** Creates the unique tag that identifies one execution of a command in the host's process list. */
export const createOperationMark = (
  request: Pick<RunCommandRequest, "work" | "sharedWork">,
  run: string,
): string => `${operationKeys(request, run).join(".")}-${run}-${randomBytes(4).toString("hex")}`;

/**
 * A script that prints the `CONN3X_OPERATION` value of every process whose environment is readable. It prints nothing
 * on hosts without `/proc`. Usually no process is tagged, which one `grep` can show. Its status is 2 if a process has
 * ended or is unreadable, and higher if the argument list is too long.
 */
export const listMarks: Script = script`grep -qs CONN3X_OPERATION= /proc/[0-9]*/environ 2>/dev/null
case $? in 1 | 2) exit 0 ;; esac
printf '%s\0' /proc/[0-9]*/environ |
  xargs -0 cat 2>/dev/null | tr '\0' '\n' | sed -n 's/^CONN3X_OPERATION=//p'`;

/** The time in seconds from SIGTERM to SIGKILL. */
const stopGraceSeconds = 10;

/** Returns a script that ends the command with a tag, and waits until its processes are gone. */
export const stopMarkedCommand = (mark: string): Script => script`${raw(stopLibrary)}
c3x_stop_command ${`${markVariable}=${mark}`} ${stopGraceSeconds}`;

export interface RunningCommandMarker {
  readonly mark: string;
  readonly keys: readonly string[];
  readonly run: string;
}

/** Parses the output of {@link listMarks}. */
export function parseMarks(stdout: Buffer): readonly RunningCommandMarker[] {
  const marks = stdout
    .toString("latin1")
    .matchAll(/^([0-9a-f]{32}(?:\.[0-9a-f]{32})*)-([0-9a-f]{16})-[0-9a-f]{8}$/gm);
  return [...marks].map(([mark, keys, run]) => ({ mark, keys: keys!.split("."), run: run! }));
}
