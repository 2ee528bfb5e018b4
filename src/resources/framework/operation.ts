/**
 * @module Describes operations on a host, such as writing a file or running a script, as plain data. Resource types
 * return these descriptions, and the provider executes them over SSH.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { FailureCause } from "../../diagnostics/failure-cause.ts";
import type { AnsibleRequest } from "../../host/shell/ansible-request.ts";
import type { PutFileRequest } from "../../host/shell/put-file-request.ts";
import { type Script, script } from "../../host/shell/script.ts";
import type { TreeDestination, TreeUploadEntry } from "../../host/shell/tree/tree-upload-request.ts";
import type { Claim } from "../../model/claim.ts";
import type { NetworkService } from "./network-services.ts";

/** A single action that a resource type requests on a host, such as writing a file or running a script. */
export type Operation =
  | PutOperation
  | ScriptOperation
  | CommandOperation
  | WaitOperation
  | UnconfirmedChangeOperation
  | ReconnectSshOperation
  | AnsibleOperation
  | Refusal;

/** The exit status and output of a script or command. */
export interface CommandResponse {
  /** The exit status, or 128 + N if the process was killed by signal N. */
  readonly status: number;
  readonly stdout: Buffer;
  readonly stderr: Buffer;
  /** The machine-readable failure cause that the script reported along with its error message. */
  readonly cause?: FailureCause;
  /** Set if the start of the output was discarded (see {@link CommandOperation.truncatesOutput}). */
  readonly truncated?: true;
}

/** The output that a removal script prints to report that it left the object on the host. */
export const keptResponse = "kept";

/** A removal script that changes nothing and reports that the object was kept. */
export const reportKept: Script = script`printf ${keptResponse}`;

const skippedPrefix = "conn3x-skipped: ";

/** Returns the command with which a handler's script reports that it did nothing. The reason can follow "because". */
export const reportSkipped = (reason: string): Script => script`echo ${skippedPrefix + reason}`;

/** Returns the reason that a script has given to {@link reportSkipped}, if any. */
export const parseSkipReason = (response: CommandResponse | undefined): string | undefined =>
  response?.stdout.toString("utf8").match(new RegExp(`^${skippedPrefix}([a-z ]+)\n$`))?.[1];

/** Writes a complete file atomically and verifies its content. */
export interface PutOperation extends PutFileRequest {
  readonly do: "put";
  readonly content: Buffer | LocalContent;
  /** Whether the write may run in parallel with adjacent operations that are also `concurrent`. Defaults to false. */
  readonly concurrent?: boolean;
  /**
   * A hint that the file did not exist when the host was last read. New files can be written more efficiently in a
   * batch. Defaults to false.
   */
  readonly isNew?: boolean;
  /** The content that `original` is the hash of. It shows whether the edit loses anything, and is not sent to the host. */
  readonly oldContent?: Buffer | undefined;
  /** See {@link TreeUploadPart}. */
  readonly treePart?: TreeUploadPart;
}

/**
 * Describes an operation as one entry of a directory tree. Adjacent operations with the same `destination` object are
 * sent as one stream if there are many. An operation itself runs only if its entry could not be written that way.
 */
export interface TreeUploadPart {
  readonly destination: TreeDestination;
  readonly entry: TreeUploadEntry<LocalContent>;
}

/** Refers to a file on the controller whose content is uploaded. */
export interface LocalContent {
  readonly localPath: string;
  /** The SHA-256 that the file must still have when it is uploaded. */
  readonly sha256: string;
}

/** Runs a shell script that a resource type generated. The step fails if the script exits with a non-zero status. */
export interface ScriptOperation {
  readonly do: "script";
  readonly script: Script;
  /** A verb phrase that describes the script in error messages, such as `create the directory /srv/web`. */
  readonly purpose: string;
  /** A noun phrase that names the script in error messages. See {@link CommandOperation.subject}. */
  readonly subject?: string;
  /**
   * Whether the script runs on a dedicated SSH channel. Set it if the script may be slow or leave processes running.
   */
  readonly dedicatedChannel: boolean;
  /** See {@link TreeUploadPart}. */
  readonly treePart?: TreeUploadPart;
  /**
   * Whether no process can outlive the script with the script's standard output or standard error. Together with
   * `dedicatedChannel`, it lets the script use the host's persistent shell while that is idle. Defaults to false.
   */
  readonly isContained?: boolean;
  /**
   * Whether the script makes several changes, so that the host counts as changed even if the script fails. Defaults to
   * false.
   */
  readonly isCompound?: boolean;
  /** Troubleshooting advice in complete sentences, which is added to the error if the script fails. */
  readonly advice?: string;
  /**
   * If set, anything that a successful script writes to standard error is shown as a warning with this title.
   * Otherwise, that output is ignored.
   */
  readonly warns?: string;
  /**
   * Divides that output among the operations that a merged script replaces, whose `warns` then applies.
   * @internal
   */
  readonly splitWarnings?: (output: string) => readonly (readonly [ScriptOperation, string])[];
  /**
   * The timeout in seconds for a script that runs on a dedicated SSH channel. Defaults to `command_timeout` from the
   * SSH settings.
   */
  readonly timeout?: number;
  /** The timeout in seconds if neither {@link timeout} nor `command_timeout` is set. By default, there is no limit. */
  readonly fallbackTimeout?: number;
  /**
   * A stable key for detecting whether an earlier run left this script running on the host (see `RunRequest.work`).
   * Defaults to the script's text.
   */
  readonly work?: string;
  /** Whether the progress display shows the latest line of output. It requires `dedicatedChannel`. Defaults to false. */
  readonly showsProgress?: boolean;
  /** Whether the script may drop the connection to the host, as a reboot does. Defaults to false. */
  readonly endsConnection?: boolean;
  /** The services whose configuration the script loads. The step's scripts then run under the rollback timer (rule C27). */
  readonly loads?: readonly NetworkService[];
  /** The script that undoes such a step. By default, a rollback repeats it with the old files. */
  readonly revert?: Script;
  /** The path of the text file that the script deletes, so that the plan can show the lines that are lost. */
  readonly deletesFile?: string;
  /** The files and links that the script changes or deletes below the step's `path`, so that they can be saved first. */
  readonly changedPaths?: readonly string[];
  /** Set if the step stops managing `changedPaths`, so that it would not delete them again after a restore. */
  readonly releasesPaths?: true;
  /** Set if an earlier step of the run can make the script fail, so that the plan checks the earlier changes. */
  readonly needs?: OperationNeeds | undefined;
}

/** The needs of one operation. Unlike the claims of its step, they only apply if the step has that operation to perform. */
export interface OperationNeeds {
  /** Returns the `needs` claims, given a test that fails for the users who are certainly untrusted. */
  readonly listClaims: (mayBeTrusted: (user: string) => boolean) => readonly Claim[];
  /** The error to report if one of them will not be met. */
  readonly error: Diagnostic | Refusal;
  /** A sentence about the earlier step, which the plan adds to the error. */
  readonly explanation: string;
}

/** Runs a user-supplied command on a dedicated SSH channel. */
export interface CommandOperation {
  readonly do: "command";
  readonly script: string;
  readonly stdin?: Buffer;
  /** The content that a built-in command replaces with `stdin`. See {@link PutOperation.oldContent}. */
  readonly oldContent?: Buffer | undefined;
  /** The timeout in seconds. Defaults to `command_timeout` from the SSH settings. */
  readonly timeout?: number;
  /** See {@link ScriptOperation.fallbackTimeout}. */
  readonly fallbackTimeout?: number;
  /** A verb phrase that describes the command in error messages, such as `run the command`. */
  readonly purpose: string;
  /**
   * A noun phrase for the command in error messages, such as `the create script`. Without it, a non-zero exit status is
   * reported as "could not" followed by {@link purpose}, which can wrongly suggest that the command never started.
   */
  readonly subject?: string;
  /**
   * A stable key for detecting whether an earlier run left this command running on the host (see `RunRequest.work`).
   * Defaults to the script's text.
   */
  readonly work?: string;
  /** See {@link ScriptOperation.warns}. */
  readonly warns?: string | undefined;
  /** The exit statuses that count as success. */
  readonly accept: readonly number[];
  /** Whether only the end of output over 16 MiB is kept. By default, such output fails the operation. */
  readonly truncatesOutput?: boolean;
  /** Redacts the command's output for use in error messages. `isCut` is set if its start may be missing. */
  readonly shown: (output: string, isCut?: boolean) => string;
  /** Whether the progress display shows the latest line of output. Defaults to false. */
  readonly showsProgress?: boolean;
  /** A version of the script that is safe to log because sensitive values are hidden. */
  readonly written: string;
}

/** Runs an Ansible playbook or role from the controller, with the login of the step. Read the response with `parseAnsibleResult`. */
export interface AnsibleOperation {
  readonly do: "ansible";
  /** The planned hash of the files. The operation fails if they have changed. */
  readonly sha256: string;
  readonly request: AnsibleRequest;
  /** False if the host only takes part in a run that another host needs. */
  readonly isNeeded: boolean;
}

/** Like {@link AnsibleOperation}, for check mode. A failure of a task is part of the response. */
export interface AnsibleProbe {
  readonly type: "ansible";
  readonly request: AnsibleRequest;
  /** Whether the result of the preceding refresh will do, if it had the same request. */
  readonly isPreview: boolean;
}

/** Polls a script, command or URL until it succeeds. The polling loop runs on the controller. */
export interface WaitOperation {
  readonly do: "wait";
  readonly probe: Probe;
  /** The delay in seconds between polling attempts. */
  readonly interval: number;
  /** The time in seconds after which the wait fails. */
  readonly timeout: number;
  /** The condition being waited for, as worded in error messages, such as `TCP port 80 to be open`. */
  readonly purpose: string;
  /** An exit status that makes the wait fail immediately. If unset, polling continues after any non-zero status. */
  readonly fatalStatus?: number;
  /** Troubleshooting advice in complete sentences, which is added to the error after a timeout. */
  readonly advice?: string;
  /**
   * Whether each request opens a new connection, because the host may be unreachable during the wait. Defaults to
   * false.
   */
  readonly reconnect?: boolean;
}

/**
 * Makes a change that could lock Conn3x out of the host, and keeps it only if a second login succeeds. Otherwise the
 * change is rolled back, either immediately or by a timer on the host if the controller is disconnected or killed.
 * Requires root.
 */
export interface UnconfirmedChangeOperation {
  readonly do: "trial";
  readonly change: Script;
  /** The script that restores the previous state. It must also work if the change was only partly applied. */
  readonly undo: Script;
  /** A verb phrase that describes the change in error messages, such as `change the settings of sshd`. */
  readonly purpose: string;
  /**
   * The ports on which sshd listens after the change. They are tried if the current port no longer accepts connections.
   */
  readonly ports?: readonly number[];
}

/**
 * Reconnects the SSH sessions to the host, so that a change such as a new group membership takes effect. If the step's own
 * session cannot log in again, the files that the step has changed are restored and the step fails. For another session,
 * the old connection is kept and a warning is reported.
 */
export interface ReconnectSshOperation {
  readonly do: "renew_logins";
  /**
   * If set, only the sessions that log in as this user or switch to it with sudo are reconnected. Otherwise, all
   * sessions are reconnected.
   */
  readonly user?: string;
  /** The files that the step's scripts change, apart from the paths that the kind declares. */
  readonly files?: readonly string[];
}

/**
 * Fails the step with an error because the desired state is impossible or unsafe to reach. The step's remaining
 * operations are skipped.
 */
export interface Refusal {
  readonly do: "refuse";
  readonly code: string;
  readonly summary: string;
  readonly detail: string;
  /**
   * A machine-readable cause, if the error is about a failure to read the host. It is set automatically on errors that
   * the `read.onFailure` hook returns.
   */
  readonly failureCause?: FailureCause;
  /** See `Diagnostic.dependsOn`. */
  readonly dependsOn?: NonNullable<Diagnostic["dependsOn"]>;
  /** Whether an edit is refused only for its position in the file. See `Claim.checkPosition`. */
  readonly isAboutPosition?: true;
}

/**
 * An HTTP check that is sent from the controller. Like a command, it returns exit status 0 on success, meaning that the
 * HTTP status code meets the condition.
 */
export interface UrlProbe {
  readonly type: "url";
  readonly url: string;
  readonly statuses: readonly number[];
  /** If true, the HTTP status must be one of `statuses`. If false, it must not be any of them. */
  readonly wanted: boolean;
  /** The timeout in seconds for the response. */
  readonly timeout?: number;
}

/**
 * A single check to run while polling or reading a host: an HTTP request, a generated script, or a user-supplied
 * command. User-supplied commands always run on a dedicated SSH channel.
 */
export type Probe =
  | UrlProbe
  /** A short generated script. Set `hidesResponse` if it prints file contents, which must not be logged. */
  | {
      readonly type: "script";
      readonly script: Script;
      readonly hidesResponse?: true;
      /** The maximum response size in bytes. Set it if file contents can exceed the default limit. */
      readonly maxResponseBytes?: number;
    }
  /** A generated script that may take several seconds. */
  | { readonly type: "slow"; readonly script: Script; readonly timeout?: number }
  /**
   * A user-supplied command. If `script` contains sensitive values, `written` holds a redacted version for the logs.
   */
  | {
      readonly type: "command";
      readonly script: string;
      readonly timeout?: number;
      readonly written?: string;
    };

type ScriptOperationOptions = Pick<
  ScriptOperation,
  "advice" | "warns" | "work" | "isContained" | "fallbackTimeout"
>;

/**
 * Returns an operation for a script that finishes quickly. It reuses the shell that is already open on the host instead
 * of opening a new SSH channel.
 */
export const quickScript = (
  purpose: string,
  script: Script,
  extras: ScriptOperationOptions = {},
): ScriptOperation => ({
  do: "script",
  purpose,
  script,
  dedicatedChannel: false,
  ...extras,
});

/**
 * Returns an operation that runs a script on a dedicated SSH channel. Use it if the script may be slow or leave a
 * process running.
 */
export const slowScript = (
  purpose: string,
  script: Script,
  extras: ScriptOperationOptions = {},
): ScriptOperation => ({
  ...quickScript(purpose, script, extras),
  dedicatedChannel: true,
});
