/**
 * @module Splits a shell's stdout and stderr at the BEGIN and END markers into one result per command, in request
 * order.
 */
import { extractFailureCause } from "../../../diagnostics/failure-cause.ts";
import type { CommandResult } from "../session.ts";

export interface ShellResultCollector {
  /**
   * Processes a marker that signals the start or end of a command, along with the output before it (see
   * `shell-command-lines.ts`).
   */
  mark(stream: "stdout" | "stderr", content: Buffer, label: string): void;
  /** Returns the number of bytes that are buffered for incomplete results. */
  bufferedBytes(): number;
}

export interface ShellResultCallbacks {
  /** Checks whether the request `id` is still waiting for its result. Output for any other ID is ignored. */
  expects(id: number): boolean;
  /** Called when the host has started a request. */
  started(id: number): void;
  /**
   * Called when the running script signals that it is starting a slow operation and needs a longer timeout (see
   * `src/host/shell/slow-command-signal.ts`).
   */
  isSlow?(): void;
  completed(id: number, result: CommandResult): void;
}

/** The marker label that a script prints before a slow operation, so that it does not hit the normal query timeout. */
export const slowLabel = "-a";

const totalLength = (parts: readonly Buffer[]): number => parts.reduce((sum, { length }) => sum + length, 0);

/**
 * Creates a collector that reports a command's result as soon as its end-of-output marker has arrived on both stdout
 * and stderr.
 */
export function createResultCollector(events: ShellResultCallbacks): ShellResultCollector {
  const stdout = new Map<number, { readonly status: number; readonly content: Buffer }>();
  const stderr = new Map<number, Buffer>();
  /**
   * The stdout that the running script printed before its "slow operation" marker. It is prepended to the rest of the
   * output when the script ends.
   */
  let early: Buffer[] = [];
  let bufferedBytes = 0;

  const complete = (id: number): void => {
    const out = stdout.get(id);
    const err = stderr.get(id);
    if (!out || !err) return;
    stdout.delete(id);
    stderr.delete(id);
    bufferedBytes -= out.content.length + err.length;
    events.completed(id, extractFailureCause({ status: out.status, stdout: out.content, stderr: err }));
  };

  return {
    bufferedBytes: () => bufferedBytes,
    mark(stream, content, label) {
      if (label === slowLabel && stream === "stdout") {
        early.push(content);
        bufferedBytes += content.length;
        events.isSlow?.();
        return;
      }
      const [, kind, number, status] = /^-([be])(\d+)(?:-(\d+))?$/.exec(label) ?? [];
      const id = Number(number);
      if (kind === undefined || !events.expects(id)) return;
      if (kind === "b") {
        bufferedBytes -= totalLength(early);
        early = [];
        return events.started(id);
      }
      // Ignore a duplicate end-of-output marker, and a marker on stdout that lacks the exit status.
      if (stream === "stdout" ? stdout.has(id) || status === undefined : stderr.has(id)) return;
      bufferedBytes += content.length;
      if (stream === "stderr") stderr.set(id, content);
      else {
        stdout.set(id, { status: Number(status), content: Buffer.concat([...early, content]) });
        early = [];
      }
      complete(id);
    },
  };
}
