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
  type Refusal,
  reportReadFailure,
  Unknown,
} from "../../framework/index.ts";

type PresentOrAbsentSetting = { readonly state: MaybeUnknown<"present" | "absent"> };

/**
 * Declares the `state` setting for a database, account or role.
 *
 * @param absent the documentation text that describes the effect of `state = "absent"`
 */
export const droppableState = (absent: string) => ({ ...presence(absent), inheritsHostValue: true }) as const;

/** Checks whether the database, account or role is configured with `state = "absent"`. */
export const isDropped = ({ state }: PresentOrAbsentSetting): boolean => state === "absent";

/** Reports drift (`state = "present"`) if a database, account or role exists although it is configured as absent. */
export const observeDropped = (exists: boolean) => (exists ? ({ state: "present" } as const) : {});

/** Returns a hook that reports an error if the database server cannot be queried, with the next steps for a removal. */
export const reportServerFailure =
  (noun: string) =>
  (request: Pick<ReadFailureRequest<unknown>, "failure" | "phase">): readonly Refusal[] =>
    reportReadFailure(noun)(request).map((refusal) =>
      request.phase === "delete"
        ? {
            ...refusal,
            detail: `${refusal.detail}\n\nThe removal needs the database server. Start it and apply again. If the server no longer exists, forget the step with a "removed" block.`,
          }
        : refusal,
    );

/**
 * Returns a hook that reports an error if the database server cannot be queried. The error is skipped when destroying a
 * step with `state = "absent"`, because there is nothing to delete.
 *
 * @param noun the resource's name in the error message, such as "database"
 */
export const reportUnlessDropped =
  (noun: string) =>
  (
    request: Pick<ReadFailureRequest<unknown>, "failure" | "phase"> & {
      readonly settings: PresentOrAbsentSetting;
    },
  ) =>
    request.phase === "delete" && isDropped(request.settings) ? [] : reportServerFailure(noun)(request);

/**
 * Returns the operations unchanged if there are no problems. Otherwise, returns an error for each problem, which fails
 * the apply.
 */
export const refuseOnProblems = (
  problems: readonly Diagnostic[],
  operations: readonly Operation[],
): readonly Operation[] => (problems.length > 0 ? problems.map(asRefusal) : operations);

/**
 * Hooks that detect whether an apply or destroy would drop a database. They are used to protect against accidental data
 * loss.
 */
export const databaseDataLoss = {
  location: "the database",
  onDelete: ({ prior }: { readonly prior: PresentOrAbsentSetting }) => !isDropped(prior),
  onApply: ({
    config,
    facts,
  }: {
    readonly config: PresentOrAbsentSetting;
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
