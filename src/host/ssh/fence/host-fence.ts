/**
 * @module Keeps the holder of an outdated lease from changing a host. The controller stops sending requests once it has
 * noticed the loss. A paused controller has not, so each change also starts with the check of `fence.sh`.
 */

import { randomBytes } from "node:crypto";
import { once } from "../../../values/memoize.ts";
import { computeShortHash } from "../../../values/sha256.ts";
import { raw } from "../../shell/script.ts";
import { registerLibrary } from "../../shell/shared-script-fragments.ts";
import { HostError, printableExcerpt } from "../host-error.ts";
import type { CommandResult } from "../session.ts";
import type { FactShell, PersistentShellRequest } from "../shell/fact-shell.ts";
import { toEvalCommand } from "../shell/shell-command-lines.ts";
import fenceLibrary from "./fence.sh";

/** The lease under which a session pool changes hosts. */
export interface Fence {
  /** Identifies the object of the lease. A host compares only the tokens of the same scope. */
  readonly scope: string;
  /** An integer that is higher than the token of every earlier lease. */
  readonly token: number;
  /** Is aborted when the lease is lost. */
  readonly lost: AbortSignal;
  /** How long a change waits for the running operations of earlier leases, in seconds (default: 600). */
  readonly maxWait?: number;
}

/** The exit status of a refusal in `fence.sh`, which is EX_TEMPFAIL in sysexits.h. */
const refusedStatus = 75;

/** The library is registered on first use, so that runs without a fence do not search their scripts for it. */
const getLibrary = once(() => registerLibrary(raw(fenceLibrary)).text);

/** The fence of one session. */
export class HostFence {
  readonly #host: string;
  readonly #lost: AbortSignal;
  readonly #maxWait: number;
  /** Identifies a refusal. It is random, so that a user's command cannot claim that it has not started. */
  readonly #marker = `conn3x-fence-${randomBytes(8).toString("hex")}`;
  readonly #check: string;
  readonly #guarded = new WeakSet<PersistentShellRequest>();
  #hasPassed = false;

  constructor({ scope, token, lost, maxWait = 600 }: Fence, host: string) {
    if (!Number.isSafeInteger(token) || token < 0) throw new RangeError(`Invalid fencing token: ${token}`);
    this.#host = host;
    this.#lost = lost;
    this.#maxWait = Math.ceil(maxWait);
    const id = computeShortHash(scope);
    this.#check = `${getLibrary()}\nc3x_fence ${id} ${token} ${this.#maxWait} ${this.#marker}`;
  }

  /** The seconds to add to the timeout of a change. Once one change has passed, no earlier holder can start another. */
  get extraSeconds(): number {
    return this.#hasPassed ? 0 : this.#maxWait;
  }

  /**
   * Adds the check to the command line of a change that has its own channel. The subshell stands for the change in the fence
   * directory, so it must outlive a command that survives the hangup of the terminal.
   */
  guardCommandLine(line: string): string {
    return `( trap : HUP; ${toEvalCommand(this.#check)}; ${line} )`;
  }

  /** Returns an error if nothing may be sent to the host any more. */
  findLoss(): HostError | undefined {
    if (!this.#lost.aborted) return undefined;
    const { reason } = this.#lost;
    const message = `Conn3x stopped sending requests to ${this.#host}, because this process has lost its lease`;
    return new HostError("fenced", this.#host, message, reason instanceof Error ? reason.message : "");
  }

  /** Returns an error if the result of a change is a refusal, in which case the change has not started. */
  findRefusal({ status, stdout, stderr }: CommandResult): HostError | undefined {
    const output = status === refusedStatus ? `${stdout}${stderr}` : "";
    const match = new RegExp(`${this.#marker} (stale|failed|busy (\\d+))`).exec(output);
    this.#hasPassed ||= match === null;
    if (match === null) return undefined;
    const [host, reason, pid] = [this.#host, match[1], match[2]];
    if (reason === "stale")
      return new HostError(
        "fenced",
        host,
        `${host} refused a change, because another process has taken over the lease on its shard`,
        "The change was not started. This process was probably paused or disconnected from the backend for longer than its lease. If new runs fail in the same way, the host has recorded a token that is too high. When no run is active, delete the conn3x-fence directories in /run, /run/lock and /tmp on the host.",
      );
    if (reason === "failed")
      return new HostError(
        "fence_failed",
        host,
        `Failed to record the lease on ${host}: ${printableExcerpt(output.slice(0, match.index)) || "the fence directory is unusable"}`,
        "The change was not started. Check that /run is writable and has free space. For a user other than root, check /run/lock and /tmp.",
      );
    return new HostError(
      "fence_failed",
      host,
      `An operation of an earlier attempt is still running on ${host} after ${this.#maxWait} s (process ${pid})`,
      "The change was not started. Wait for that process or end it, then apply again.",
    );
  }

  /** Wraps a persistent shell, so that it sends nothing after the loss of the lease and checks each change on the host. */
  guardShell(shell: FactShell): FactShell {
    return {
      close: shell.close,
      submit: (requests) => {
        const guarded = requests.map((request) => this.#guard(request));
        const loss = this.findLoss();
        if (loss === undefined) shell.submit(guarded);
        else for (const request of requests) request.reject(loss);
      },
    };
  }

  #guard(request: PersistentShellRequest): PersistentShellRequest {
    // A request that a shell did not start is submitted again.
    if (request.reads || this.#guarded.has(request)) return request;
    const guarded: PersistentShellRequest = {
      ...request,
      script:
        (request.isCommandLine ? `${toEvalCommand(this.#check)}; ` : `${this.#check}\n`) + request.script,
      extraSeconds: this.extraSeconds,
      resolve: (result) => {
        const refusal = this.findRefusal(result);
        if (refusal === undefined) request.resolve(result);
        else request.reject(refusal);
      },
    };
    this.#guarded.add(guarded);
    return guarded;
  }
}
