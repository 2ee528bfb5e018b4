/** @module Describes the change that one instance makes to its host, whether it is a step, a removal or a handler. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { ChangeContext } from "../../revision/decide-instance-action.ts";
import type { ReportEntry } from "../../values/report-entry.ts";
import type { OperationRunState } from "../operations/perform-operations.ts";
import type { RunningCommandCheckOptions } from "../operations/still-running-commands.ts";
import type { ApplyRequest } from "../provider.ts";
import type { ProviderContext } from "../provider-context.ts";
import type { Migration } from "../restore/restore-records.ts";
import type { ChangeRecord } from "./change-records.ts";

/** The progress of an instance's operations, and the warnings that they have collected for its response. */
export type ChangeProgress = OperationRunState &
  RunningCommandCheckOptions & {
    readonly warnings: readonly Diagnostic[];
    /** See `ApplyResponse.report`. */
    report?: readonly ReportEntry[];
    /** Whether the change record and the line for the system log have been sent. */
    hasEvidence?: boolean;
    /** The causes of a step's update. */
    changing?: ChangeContext | undefined;
    /** The migration that the operations run, once it is recorded. */
    migration?: Migration | undefined;
  };

export interface HostChange {
  readonly context: ProviderContext;
  readonly session: ReadOnlySession;
  readonly request: ApplyRequest;
  readonly action: "apply" | "remove";
  /** Undefined for a removal or a handler, because the old state is enough to repeat them after a kill. */
  readonly changeRecord: ChangeRecord | undefined;
  readonly progress: ChangeProgress;
}

/** Creates the progress of a request before its first operation. */
export function createProgress(
  { stopping, engine }: ProviderContext,
  { instance, onProgress, openOutput }: ApplyRequest,
  hidesOutput: boolean,
): ChangeProgress {
  const warnings: Diagnostic[] = [];
  return {
    done: 0,
    stopping,
    hidesOutput,
    // Under an external engine, identical steps can swap names.
    instance: engine === "embedded" ? instance?.address : undefined,
    // `createProvider` masks the output before the caller receives it.
    onOutput: onProgress && ((output) => onProgress({ output })),
    onUpload: onProgress,
    openOutput,
    warnings,
    note: (warning) => warnings.push(warning),
  };
}
