/**
 * @module How a kind reads its objects: one query for all of them on a host, and what is found.
 */

import type { FailureCause } from "../../diagnostics/failure-cause.ts";
import type { Script } from "../../host/shell/script.ts";
import { raw } from "../../host/shell/script.ts";
import type { Plain, PlainObject } from "../../values/plain.ts";
import type { CommandAnswer, Question } from "./operation.ts";

/** Canonical names on the host, by the name that was asked about: `/var/run/x` is `/run/x`, `messagebus` is `dbus`. */
export type RealNames = Readonly<Record<string, string>>;

/** The result of a read. A failed read is never `absent`. */
export type Found<F> = (
  | { readonly state: "present"; readonly facts: F }
  | { readonly state: "absent" }
  | { readonly state: "unreadable"; readonly why: string; readonly cause?: FailureCause }
) & {
  /** By the name that was asked about, only where it is another. Absent: none is, or that is not known. */
  readonly realNames?: RealNames;
};

/**
 * Returns the result of a failed read.
 *
 * @param why the rest of a sentence that begins with the object
 * @param cause the machine-readable cause. A result that quotes the `why` of another one passes its cause on.
 */
export const unreadable = (why: string, cause?: FailureCause): Found<never> => ({
  state: "unreadable",
  why,
  ...(cause && { cause }),
});

/** The result with the canonical names that the host reported. */
export const foundAs = <F>(found: Found<F>, realNames: RealNames | undefined): Found<F> =>
  realNames === undefined ? found : { ...found, realNames };

/**
 * One query for all objects of a kind on a host, and the parser of its answer. A subject is what is asked about
 * one object: its path, its name; objects with equal subjects share an answer.
 *
 * @template F the facts about one object
 * @template S the subject
 * @template O the settings that the subject is derived from, usually `Planned<…>`
 */
export interface FactQuery<F, S extends Plain = string, O = PlainObject> {
  readonly subject: (settings: O) => S;
  /**
   * One script for all subjects. The number of processes that it starts must not grow with theirs. Empty: nothing to ask.
   *
   * @param acts whether the objects are about to be changed: only then may the script clean up after a killed run,
   *   since reading and planning change nothing on a host
   */
  readonly ask: (subjects: readonly S[], acts?: boolean) => Script;
  /**
   * @returns one for each subject, in their order
   * @throws AnswerError when the answer is not of the form that `ask` produces
   */
  readonly parse: (stdout: Buffer, subjects: readonly S[]) => readonly Found<F>[];
  /**
   * The same facts from queries that other kinds ask as well, so that all files of a host, say, are read by one process. Used
   * instead of `ask` and `parse`, except right before a change.
   */
  readonly split?: (subject: S) => SplitQuery<F>;
  /** Bytes that the answer may have, where it is content: more than any answer of another kind. @param subjects their number */
  readonly most?: (subjects: number) => number;
  /** Whether the answer has contents of files, which no log shows. Default false. */
  readonly hidesAnswer?: true;
  /**
   * Set where the script runs what the user wrote: it then gets a channel of its own and the host's environment, and no log
   * shows it or its answer. When `timeout` seconds are over, each subject is asked about by itself.
   */
  readonly ownChannel?: (subjects: readonly S[]) => { readonly timeout: number };
}

/** Subjects of the same query, the same object in memory, are asked about in one script. */
export type Query<F, S extends Plain> = Omit<FactQuery<F, S>, "subject" | "split">;

export interface Lookup<F> {
  readonly query: Query<F, Plain>;
  readonly subject: Plain;
}

export interface SplitQuery<F> {
  readonly lookups: readonly Lookup<unknown>[];
  /** @param answer of one of {@link lookups} */
  readonly join: (answer: <A>(lookup: Lookup<A>) => Found<A>) => Found<F>;
}

/**
 * Why a host is read: to refresh the state, to check the plan of a change or of what is to be made, to see before an apply
 * whether something else has replaced that, before an operation, or after it.
 */
export type Look = "refresh" | "plan_check" | "plan_create" | "in_place" | "act" | "verify";

export const isOfPlan = (look: Look): boolean => look === "plan_check" || look === "plan_create";

/**
 * A further query about one existing object, sent only if the facts call for it: it may cost as much as the
 * object is large, or run what the user wrote.
 */
export interface FollowUpQuery<F> {
  /** @returns undefined when the facts are enough */
  readonly ask: (facts: F, object: PlainObject, look: Look) => Question | undefined;
  /** @throws AnswerError when the answer is not of the form that `ask` produces */
  readonly parse: (answer: CommandAnswer, facts: F) => F;
}

/** Thrown for output that is not the expected answer. The object then counts as unreadable, with this message. */
export class AnswerError extends Error {
  override readonly name = "AnswerError";
  /** Becomes the `cause` of the unreadable object. `Error.cause` remains the underlying error. */
  readonly failureCause: FailureCause | undefined;

  constructor(
    message: string,
    options?: ErrorOptions & { readonly failureCause?: FailureCause | undefined },
  ) {
    super(message, options);
    this.failureCause = options?.failureCause;
  }
}

/** By its name: a plug-in's copy of the class is another one. */
export const isAnswerError = (error: unknown): error is AnswerError =>
  error instanceof Error && error.name === "AnswerError";

export const nothingToRead: FactQuery<null, null, unknown> = {
  subject: () => null,
  ask: () => raw(""),
  parse: (_, subjects) => subjects.map(() => ({ state: "present", facts: null })),
};

export const lookup = <F, S extends Plain>(query: Query<F, S>, subject: S): Lookup<F> =>
  ({ query, subject }) as unknown as Lookup<F>;

/** For `split`, where the facts are those of one shared query. */
export const sharing =
  <F, S extends Plain>(query: Query<F, S>) =>
  (subject: S): SplitQuery<F> => {
    const only = lookup(query, subject);
    return { lookups: [only], join: (answer) => answer(only) };
  };
