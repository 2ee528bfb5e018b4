/**
 * @module Provides the shared hooks for databases, accounts and roles, all of which can be dropped with
 * `state = "absent"`.
 */
import {
  asRefusal,
  type Diagnostic,
  type MaybeUnknown,
  type Operation,
  persistentErrorAt,
  presence,
  type ReadFailureRequest,
  reportReadFailure,
  Unknown,
} from "../../framework/index.ts";

type State = { readonly state: MaybeUnknown<"present" | "absent"> };

/**
 * Declares the setting `state` for an object that can be dropped.
 *
 * @param absent the end of the sentence that describes the effect of `absent`
 */
export const droppableState = (absent: string) => ({ ...presence(absent), inheritsHostValue: true }) as const;

/** Returns whether the settings declare that the object must not exist. */
export const isDropped = ({ state }: State): boolean => state === "absent";

/** Returns the result of `read.values` for an object that must not exist. */
export const observeDropped = (exists: boolean) => (exists ? ({ state: "present" } as const) : {});

/**
 * Returns a `read.onFailure` hook. Removing a step whose object is already dropped succeeds without the server.
 *
 * @param noun the name of the object in the message
 */
export const reportUnlessDropped =
  (noun: string) =>
  (request: Pick<ReadFailureRequest<unknown>, "failure" | "phase"> & { readonly settings: State }) =>
    request.phase === "delete" && isDropped(request.settings) ? [] : reportReadFailure(noun)(request);

/** Returns the operations, or a refusal for each problem if there are any. */
export const refuseOnProblems = (
  problems: readonly Diagnostic[],
  operations: readonly Operation[],
): readonly Operation[] => (problems.length > 0 ? problems.map(asRefusal) : operations);

/** The value of `removal.dataLoss` for a database. */
export const databaseDataLoss = {
  location: "the database",
  onDelete: ({ prior }: { readonly prior: State }) => !isDropped(prior),
  onApply: ({
    config,
    facts,
  }: {
    readonly config: State;
    readonly facts: { readonly database?: unknown } | undefined;
  }) =>
    (isDropped(config) || config.state instanceof Unknown) &&
    (facts === undefined || facts.database !== undefined),
};

/** Returns an error if `name` is a system database, which must never be dropped. */
export const protectSystemDatabase = (systemNames: RegExp, name: string): readonly Diagnostic[] =>
  systemNames.test(name)
    ? [
        persistentErrorAt(
          "name",
          "system-database",
          "Cannot drop a system database",
          'The server or its clients depend on this database, so Conn3x will not drop it. Do not set state = "absent" for it. To stop managing the database, set on_remove = "keep", apply that change, and then remove the step.',
        ),
      ]
    : [];
