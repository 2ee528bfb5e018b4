/** @module The interface through which a backend stores its journal. */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";

/**
 * Stores a journal as a sequence of opaque lines. A line is not empty and contains no newline. Only the holder of the
 * state lock may write. Every method throws a `BackendError` or a file system error on failure.
 */
export interface JournalStorage {
  /**
   * The name of the journal in messages: its file path, or its location in the backend without credentials. It changes
   * when a remote journal falls back to a local file.
   */
  readonly name: string;
  /** Whether the journal is stored in a remote backend. A line then survives a kill only after it has been flushed. */
  readonly isRemote?: boolean | undefined;
  /** Returns the warnings to show at the end of a run that has written the journal. */
  listWarnings?(): readonly Diagnostic[];
  /** Returns the complete lines in order, or undefined if no journal exists. */
  read(): Promise<readonly string[] | undefined>;
  /** Adds a line, or throws without adding any part of it. The line may be lost until {@link flush} resolves. */
  append(line: string): void;
  /** Resolves when all appended lines are durable. Concurrent callers share one write. */
  flush(): Promise<void>;
  /** Replaces all lines atomically and durably. An empty list removes the journal. */
  replace(lines: readonly string[]): Promise<void>;
  /** Waits for pending writes and closes any open file. The storage can be used again afterwards. */
  close(): Promise<void>;
}

/** The length in characters after which {@link joinLines} starts another piece. */
const journalPieceLength = 2 ** 23;

/** Joins lines to the text of a journal, in which each line ends with a newline. A long text has several pieces. */
export function joinLines(lines: readonly string[]): readonly string[] {
  const pieces = [""];
  for (const line of lines) {
    if (pieces.at(-1)!.length >= journalPieceLength) pieces.push("");
    pieces[pieces.length - 1] += `${line}\n`;
  }
  return pieces;
}

/** Splits the text of a journal. A final line without a newline was cut off by a crash, and is dropped. */
export const splitLines = (text: string): string[] => text.split("\n").slice(0, -1);
