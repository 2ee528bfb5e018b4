/** @module The operations that a remote backend provides to store the journal of one workspace. */
import type { DiagnosticCodeAndSummary } from "../../../diagnostics/diagnostic.ts";
import { BackendError } from "../state-backend.ts";

/**
 * Stores named pieces of text. Every method throws a `BackendError` on failure, which is a {@link JournalAccessError} if
 * a permission is missing.
 */
export interface SegmentStore {
  /** The location of the segments in messages, without credentials. */
  readonly name: string;
  /** The hexadecimal digits with which the random part of this writer's segment names begins. */
  readonly generationPrefix?: string;
  /** Returns the names of all segments in any order. */
  list(): Promise<readonly string[]>;
  /** Returns the text of each named segment, or undefined for one that does not exist. */
  read(names: readonly string[]): Promise<readonly (string | undefined)[]>;
  /** Stores a segment durably. After a failure, it may be called again with the same arguments. */
  write(name: string, text: string): Promise<void>;
  /** Deletes segments in any order. Missing segments are ignored. */
  delete(names: readonly string[]): Promise<void>;
  /**
   * Checks that no other run can have taken over the journal. A store omits this method if its writes fail once the
   * state lock is lost.
   *
   * @param first the first segment that this run wrote, if any. A run that takes over the journal deletes it.
   */
  isOwner?(first: string | undefined): Promise<boolean>;
}

/** Thrown if the credentials may not access the journal. The message says how to grant the access. */
export class JournalAccessError extends BackendError {
  constructor({ code, summary }: DiagnosticCodeAndSummary, detail: string) {
    super(code, summary, detail);
  }
}
