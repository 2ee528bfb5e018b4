/**
 * @module The operations of kinds on a host, as plain data: `src/core` carries them out through `src/host/ssh`.
 */
import type { FailureCause } from "../../diagnostics/failure-cause.ts";
import type { PutRequest } from "../../host/shell/put-request.ts";
import { type Script, script } from "../../host/shell/script.ts";

export type Operation =
  | PutOperation
  | ScriptOperation
  | CommandOperation
  | WaitOperation
  | TrialOperation
  | RenewLogins
  | Refusal;

/** The answer of a script or command. */
export interface CommandAnswer {
  /** Exit status; 128 + N when signal N ended it. */
  readonly status: number;
  readonly stdout: Buffer;
  readonly stderr: Buffer;
  /** The cause that the script has reported beside its message. */
  readonly cause?: FailureCause;
}

/** The whole output of a removal that left the object in place. */
export const keptAnswer = "kept";

/** Leaves everything as it is, and reports that. */
export const reportKept: Script = script`printf ${keptAnswer}`;

/** Puts a whole file in place, atomically and verified. */
export interface PutOperation extends PutRequest {
  readonly do: "put";
  readonly content: Buffer | LocalContent;
  /** Whether it may run at the same time as adjacent operations that are `concurrent` too. Default false. */
  readonly concurrent?: boolean;
  /** Whether nothing was found at the path: such files are cheaper to write together. Only a hint; default false. */
  readonly isNew?: boolean;
}

/** The bytes of a file on the controller. */
export interface LocalContent {
  readonly localPath: string;
  /** The SHA-256 that it must still have. */
  readonly sha256: string;
}

/** Runs one of our own scripts. A status other than 0 fails the instance. */
export interface ScriptOperation {
  readonly do: "script";
  readonly script: Script;
  /** What it does, for errors: `create the directory /srv/web`. */
  readonly purpose: string;
  /** See {@link CommandOperation.subject}. */
  readonly subject?: string;
  /** Whether it may take long or leave processes behind: it then gets a channel of its own. */
  readonly own: boolean;
  /** Whether it shares a round trip with its neighbours that say the same; it still runs after them. Not with `own`. */
  readonly chained?: boolean;
  /** Whole sentences: where to look when it fails. */
  readonly advice?: string;
  /** Summary of a warning that shows its standard error after a success. Unset: that output is ignored. */
  readonly warns?: string;
  /** Seconds, for one with a channel of its own; unset: the login's `command_timeout`. */
  readonly timeout?: number;
  /** What it works on, as a text that stays the same: see `RunRequest.work`. Unset: the script itself. */
  readonly work?: string;
  /** Whether the host may go away while it runs, as it does in a reboot. Default false. */
  readonly endsConnection?: boolean;
}

/** Runs what the user wrote, on a channel of its own. */
export interface CommandOperation {
  readonly do: "command";
  readonly script: string;
  readonly stdin?: Buffer;
  /** Seconds; unset: the login's `command_timeout`. */
  readonly timeout?: number;
  /** What it does, for errors: `run the command`. */
  readonly purpose: string;
  /**
   * The name of the command in errors, as a noun phrase: `the create script`. Set it if running the command is the whole purpose,
   * so that a failure is not reported as "could not run".
   */
  readonly subject?: string;
  /** What it works on, as a text that stays the same: see `RunRequest.work`. Unset: the script itself. */
  readonly work?: string;
  /** Statuses that are no failure. */
  readonly accept: readonly number[];
  /** What of its output is shown in errors. */
  readonly shown: (output: string) => string;
  /** The script as a log may show it. */
  readonly written: string;
}

/** Asks repeatedly, from the controller, until the answer's status is 0. */
export interface WaitOperation {
  readonly do: "wait";
  readonly question: Question;
  /** Seconds between an answer and the next question. */
  readonly interval: number;
  /** Seconds after which the instance fails. */
  readonly timeout: number;
  /** What it waits for, for errors: `TCP port 80 to be open`. */
  readonly purpose: string;
  /** The status of an answer that ends the waiting without success. Unset: none. */
  readonly hopeless?: number;
  /** Whole sentences: where to look when the time is over. */
  readonly advice?: string;
  /** Whether the host may be away meanwhile: each question then uses a new connection. Default false. */
  readonly reconnect?: boolean;
}

/**
 * A change that may lock the run out of its host. It stands only if a second login succeeds after it. Otherwise it is undone:
 * at once, or by a timer on the host where the controller is cut off or killed. Needs root.
 */
export interface TrialOperation {
  readonly do: "trial";
  readonly change: Script;
  /** Restores the state from before, however much of the change was made. */
  readonly undo: Script;
  /** What it does, for errors: `change the settings of sshd`. */
  readonly purpose: string;
  /** Ports that sshd listens on afterwards: they are tried when the run's own no longer answers. */
  readonly ports?: readonly number[];
}

/** Makes the run's sessions with the host log in anew. One that cannot keeps its connection, with a warning. */
export interface RenewLogins {
  readonly do: "renew_logins";
  /** Only those that log in as this user or become it. Unset: all. */
  readonly user?: string;
}

/** What is wanted is impossible or must not be done: the instance fails and nothing more is done for it. */
export interface Refusal {
  readonly do: "refuse";
  readonly code: string;
  readonly summary: string;
  readonly detail: string;
  /** The cause of the failed read that the detail describes. It is set automatically for the results of `read.onFailure`. */
  readonly failureCause?: FailureCause;
}

/** Asks a URL from the controller; the answer's status is 0 when it is as wanted. */
export interface UrlQuestion {
  readonly ask: "url";
  readonly url: string;
  readonly statuses: readonly number[];
  /** Whether the answer must have one of these statuses, or none of them. */
  readonly wanted: boolean;
  /** Seconds for the answer. */
  readonly timeout?: number;
}

/** One of our own short scripts, or the user's text, which is never run but on a channel of its own. */
export type Question =
  | UrlQuestion
  /** `hidesAnswer`: the answer is what is in a file, and no log shows it. */
  | {
      readonly ask: "script";
      readonly script: Script;
      readonly hidesAnswer?: true;
      /** Bytes that the answer may have, where it is content: more than any answer of another kind. */
      readonly most?: number;
    }
  /** One of ours that may take seconds. */
  | { readonly ask: "slow"; readonly script: Script; readonly timeout?: number }
  /** `written`: the script as a log may show it, where that is less than all of it. */
  | {
      readonly ask: "command";
      readonly script: string;
      readonly timeout?: number;
      readonly written?: string;
    };

type Extras = Pick<ScriptOperation, "advice" | "warns" | "work">;

/** A script that ends at once. */
export const quickScript = (purpose: string, script: Script, extras: Extras = {}): ScriptOperation => ({
  do: "script",
  purpose,
  script,
  own: false,
  ...extras,
});

/** A script that may take long, or leave a process running. */
export const slowScript = (purpose: string, script: Script, extras: Extras = {}): ScriptOperation => ({
  ...quickScript(purpose, script, extras),
  own: true,
});
