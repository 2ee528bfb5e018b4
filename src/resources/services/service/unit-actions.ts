/**
 * @module Labels the operations of the service kinds with their effect on systemd, so that a step batch can merge the
 * operations of several steps.
 */
import type { Operation, ScriptOperation } from "../../framework/index.ts";

/** Unit files that must be checked before they are installed. */
export interface UnitVerification {
  readonly unit: string;
  /** The content of each file, keyed by its path relative to the unit directory. */
  readonly files: Readonly<Record<string, string>>;
  /** Whether the lines that systemd would ignore are errors. */
  readonly isStrict?: boolean;
}

/** The verbs that need nothing but the name of a unit. */
export type UnitVerb =
  | "enable"
  | "disable"
  | "stop"
  /** Stops a timer before its files change. */
  | "pause"
  /** Starts a paused timer without running its job for past events. */
  | "resume"
  /** Starts a timer, which needs no watch. */
  | "activate"
  /** Stops and disables a unit before its file is deleted. */
  | "retire";

export type UnitAction =
  | { readonly verb: UnitVerb; readonly unit: string }
  | { readonly verb: "start"; readonly unit: string; readonly mayHaveFailed: boolean }
  | ({ readonly verb: "verify" } & UnitVerification)
  | { readonly verb: "reload" }
  /** These scripts run as they are: before any change, before the files are written, and at the end. */
  | { readonly verb: "check" | "prepare" | "report" };

interface LabelledOperation extends ScriptOperation {
  readonly unitActions: readonly UnitAction[];
}

/** Returns an operation that a batch may replace by the given actions. Unlabelled operations count as changes of files. */
export const withActions = (operation: ScriptOperation, ...unitActions: UnitAction[]): LabelledOperation => ({
  ...operation,
  unitActions,
});

export const listActions = (operation: Operation): readonly UnitAction[] =>
  (operation as Partial<LabelledOperation>).unitActions ?? [];

/** Returns the actions of some operations that have the given verb, in order. */
export const selectActions = <Verb extends UnitAction["verb"]>(
  operations: readonly Operation[],
  verb: Verb,
) => operations.flatMap(listActions).filter((one): one is UnitAction & { verb: Verb } => one.verb === verb);
