/** @module Defines fact queries, which read all objects of one resource type from a host with a single script. */

import type { FailureCause } from "../../diagnostics/failure-cause.ts";
import type { Script } from "../../host/shell/script.ts";
import { raw } from "../../host/shell/script.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";

/**
 * Maps queried names to their canonical names on the host, such as `/var/run/x` to `/run/x`, or `messagebus` to `dbus`.
 */
export type RealNames = Readonly<Record<string, string>>;

/** The result of reading one object from a host. A failed read is always `unreadable`, never `absent`. */
export type ReadResult<F> = (
  | {
      readonly state: "present";
      readonly facts: F;
      /** Whether the host is about to roll back an unconfirmed change. A refresh then leaves the state unchanged. */
      readonly isUnconfirmed?: boolean;
    }
  | { readonly state: "absent" }
  | { readonly state: "unreadable"; readonly why: string; readonly cause?: FailureCause }
) & {
  /** The canonical names that differ from the queried names. It is undefined if none differ or they are unknown. */
  readonly realNames?: RealNames;
};

/**
 * Returns the result of a failed read.
 *
 * @param why the reason, worded to follow the object's name in a sentence, such as "is not a regular file"
 * @param cause the machine-readable cause. If `why` quotes another failed read, pass on that read's cause.
 */
export const unreadable = (why: string, cause?: FailureCause): ReadResult<never> => ({
  state: "unreadable",
  why,
  ...(cause && { cause }),
});

/** Returns the facts of a read result, or undefined if the object is absent or unreadable. */
export const getFacts = <F>(found: ReadResult<F>): F | undefined =>
  found.state === "present" ? found.facts : undefined;

/** Attaches canonical names to a read result, such as `/run/x` for the queried path `/var/run/x`. */
export const withRealNames = <F>(found: ReadResult<F>, realNames: RealNames | undefined): ReadResult<F> =>
  realNames === undefined ? found : { ...found, realNames };

/** The facts that a query last returned for each requested object, or undefined for an object that it has not found yet. */
export type EarlierFacts = readonly unknown[];

/** A change that consisted only of file writes. */
export interface FileWrites<F> {
  /** The facts from which the writes were derived. */
  readonly before: F;
  /** The paths of the written files, as they appear in the operations. */
  readonly paths: readonly string[];
}

/** A read of part of an object. See {@link FactQuery.narrow}. */
export interface NarrowedRead<F, S> {
  readonly subject: S;
  /** Returns the facts of the whole object, given those of the part. */
  merge(part: F): F;
}

/**
 * Reads all resources of one type from a host with a single script, and parses the output. Each resource is identified
 * by a lookup key, such as its path or name. Resources with the same key share one result.
 *
 * @template F the data that is read for one resource
 * @template S the lookup key
 * @template O the settings that the key is derived from, usually `Planned<…>`
 */
export interface FactQuery<F, S extends Plain = string, O = PlainObject> {
  /**
   * Returns the lookup key for an object, such as its path or name.
   *
   * @param isRemoval whether the read is for the plan or the apply of the step's removal
   */
  readonly subject: (settings: O, isRemoval?: boolean) => S;
  /**
   * Builds one script that reads all requested objects, such as a list of paths. The script may be empty. For
   * performance, it must not start a separate process for each object.
   *
   * @param isApplying whether the objects are about to be changed. Only then may the script clean up after a killed
   *   run, because refreshing and planning must not change the host.
   * @param earlier see {@link reuseKey}
   */
  readonly buildScript: (subjects: readonly S[], isApplying?: boolean, earlier?: EarlierFacts) => Script;
  /**
   * Parses the output of the script.
   *
   * @returns one result for each requested path or name, in the same order
   * @throws ResponseError if the output does not have the expected format
   */
  readonly parse: (
    stdout: Buffer,
    subjects: readonly S[],
    earlier?: EarlierFacts,
  ) => readonly ReadResult<F>[];
  /**
   * Names the object that a lookup key refers to. If it is defined, `buildScript` and `parse` receive the facts from
   * the run's previous read of each object, so that the script can skip expensive work for the parts that are unchanged.
   */
  readonly reuseKey?: (subject: S) => string;
  /** For an object that consists of many files, limits the read that verifies a change to the files that were written. */
  readonly narrow?: (subject: S, writes: FileWrites<F>) => NarrowedRead<F, S>;
  /**
   * Splits the read into lookups that can be batched with other resource types. For example, one process can then read
   * the files for several types. The read immediately before a change still uses `buildScript` and `parse`.
   */
  readonly split?: (subject: S) => CompositeFactQuery<F>;
  /**
   * Returns the maximum response size in bytes for the given number of objects. Set it if file contents can exceed the
   * default limit.
   */
  readonly maxResponseBytes?: (subjects: number) => number;
  /**
   * Whether the check of a plan and the run's first change may use a refresh that is less than a second old. Set it for an
   * expensive read whose script does not depend on `isApplying`. Defaults to false.
   */
  readonly reusesRefresh?: true;
  /** Whether the response contains file contents and must therefore not be logged. Defaults to false. */
  readonly hidesResponse?: true;
  /**
   * Define this if the script runs user-supplied code. The script then runs on a dedicated SSH channel with the host's
   * environment, and the script and its output are not logged. If it takes longer than `timeout` seconds, each resource
   * is retried separately.
   */
  readonly ownChannel?: (subjects: readonly S[]) => { readonly timeout: number };
}

/**
 * A query that several resource types can share, such as the query for file metadata. All of their lookups are combined
 * into one script.
 */
export type SharedFactQuery<F, S extends Plain> = Omit<FactQuery<F, S>, "subject" | "split" | "narrow">;

/** A request to read one item, such as a path, through a shared query. */
export interface SharedFactLookup<F> {
  readonly query: SharedFactQuery<F, Plain>;
  readonly subject: Plain;
}

/**
 * Describes how to read one resource by combining queries that other resource types also use, such as the query for
 * file metadata.
 */
export interface CompositeFactQuery<F> {
  readonly lookups: readonly SharedFactLookup<unknown>[];
  /** Combines the results into the object's facts. The callback returns the result for one of the {@link lookups}. */
  readonly join: (getResult: <A>(lookup: SharedFactLookup<A>) => ReadResult<A>) => ReadResult<F>;
}

/**
 * The reason why a host is being read.
 *
 * - `refresh`: to refresh the state.
 * - `plan_check`: to check a planned change.
 * - `plan_create`: to check the plan for an object whose content is not in the state, such as a new one.
 * - `plan_removal`: to forecast a planned removal, and to describe which content it keeps or loses.
 * - `in_place`: to detect before an apply whether another object has replaced the managed one.
 * - `act`: to determine the operations immediately before a change.
 * - `verify`: to verify the result after a change.
 */
export type ReadPurpose =
  "refresh" | "plan_check" | "plan_create" | "plan_removal" | "in_place" | "act" | "verify";

/** Returns whether the host is being read to validate a plan, as opposed to a refresh or an apply. */
export const isPlanRead = (purpose: ReadPurpose): boolean =>
  purpose === "plan_check" || purpose === "plan_create";

/**
 * Thrown by a parser if the host's output has an unexpected format. The object is then reported as unreadable with this
 * message.
 */
export class ResponseError extends Error {
  override readonly name = "ResponseError";
  /**
   * The machine-readable cause, which becomes the `cause` of the read result. `Error.cause` remains the underlying
   * error.
   */
  readonly failureCause: FailureCause | undefined;

  constructor(
    message: string,
    options?: ErrorOptions & { readonly failureCause?: FailureCause | undefined },
  ) {
    super(message, options);
    this.failureCause = options?.failureCause;
  }
}

/**
 * Checks whether an error is a {@link ResponseError}. It compares the name because each plug-in has its own copy of the
 * class.
 */
export const isResponseError = (error: unknown): error is ResponseError =>
  error instanceof Error && error.name === "ResponseError";

/** A no-op query for resource types that do not need to read the host. It reports every resource as present. */
export const emptyQuery: FactQuery<null, null, unknown> = {
  subject: () => null,
  buildScript: () => raw(""),
  parse: (_, subjects) => subjects.map(() => ({ state: "present", facts: null })),
};

/** Creates a request to read one item, such as a path, through a shared query. See {@link CompositeFactQuery.lookups}. */
export const lookup = <F, S extends Plain>(query: SharedFactQuery<F, S>, subject: S): SharedFactLookup<F> =>
  ({ query, subject }) as unknown as SharedFactLookup<F>;

/**
 * Returns a {@link FactQuery.split} function for a resource type that needs only one shared query, such as the query
 * for file metadata.
 */
export const useSharedQuery =
  <F, S extends Plain>(query: SharedFactQuery<F, S>) =>
  (subject: S): CompositeFactQuery<F> => {
    const only = lookup(query, subject);
    return { lookups: [only], join: (answer) => answer(only) };
  };
