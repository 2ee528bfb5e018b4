/**
 * @module Determines whether a failed step may have left its host partially changed. The result is added to errors from
 * plug-ins, which cannot track this themselves because Conn3x runs their operations for them.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { ThirdPartyCodeError } from "../../diagnostics/internal-error.ts";
import { HostError } from "../../host/ssh/index.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { isObservable } from "../../values/schema/schema.ts";
import { toDiagnostic } from "../provider-context.ts";

/** The progress of a step's operations. */
export interface OperationProgress {
  /** The number of operations that have completed. */
  done: number;
  /** Whether a command was started, regardless of its outcome. */
  beganCommand?: boolean;
  /** Whether a command was killed, or the action of a handler has succeeded. A later failure does not undo that work. */
  mayHaveWorked?: boolean;
  /** Whether a script was started, regardless of its outcome. */
  beganScript?: boolean;
  /** Whether a script with `isCompound` was started, regardless of its outcome. */
  beganCompoundScript?: boolean;
  /** Whether a wait was started, regardless of its outcome. */
  beganWait?: boolean;
}

/**
 * Checks whether a failed step that cannot be read back, such as a command or a wait, has started to run. It must then
 * run again even if its settings return to their old values (rule C13).
 */
export const hasUnfinishedRun = ({ schema }: StepKind, progress: OperationProgress): boolean =>
  !isObservable(schema) && (progress.beganCommand === true || progress.beganWait === true);

/** Checks whether only a new read can show what a failed script or command has done, such as `useradd` before its error. */
export const needsReadAfterFailure = ({ schema }: StepKind, progress: OperationProgress): boolean =>
  isObservable(schema) && (progress.beganScript === true || progress.beganCommand === true);

/**
 * Checks whether a failed step may have changed its host. This is assumed as soon as a compound script or a plug-in's
 * command has started, because it may have failed halfway through.
 */
export function hasTouchedHost(
  { program }: StepKind,
  error: unknown,
  { done, beganCommand = false, beganCompoundScript = false }: OperationProgress,
): boolean {
  if (done > 0) return true;
  if (error instanceof HostError) return error.started;
  const beganPluginCommand = program !== undefined && beganCommand;
  return beganCompoundScript || beganPluginCommand;
}

/** Checks whether a remote command may still be running after an error, such as a timeout or a lost connection. */
export const mayStillBeRunning = (error: unknown): boolean =>
  error instanceof HostError && error.started && ["lost", "closed", "timeout"].includes(error.code);

/**
 * Converts the error of a failed step into a diagnostic. For a plug-in, the detail also states whether the host may
 * have changed.
 */
export function applyDiagnostic(kind: StepKind, error: unknown, progress: OperationProgress): Diagnostic {
  const diagnostic = toDiagnostic(error);
  const withSentence = (host: string) => ({ ...diagnostic, detail: `${diagnostic.detail}\n\n${host}` });
  const isFault = error instanceof ThirdPartyCodeError;
  if (!hasTouchedHost(kind, error, progress))
    return isFault ? withSentence("This step made no changes to the host.") : diagnostic;
  if (isFault)
    return withSentence(
      "This step changed the host, but the result could not be verified. The next plan will read the host again.",
    );
  return kind.program === undefined
    ? diagnostic
    : withSentence(
        `The plug-in ${kind.program} may have changed the host. The next plan will read the host again.`,
      );
}
