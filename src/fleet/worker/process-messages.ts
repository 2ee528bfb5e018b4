/** @module The messages between a worker and the child processes that execute its activities. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { SharedCheckActivities, ZoneCheckActivities } from "../check/check-protocol.ts";
import type { RunReference } from "../run/protocol.ts";
import type { SharedActivities, ZoneActivities } from "../temporal/workflow-contract.ts";

export type Activities = ZoneActivities & SharedActivities & ZoneCheckActivities & SharedCheckActivities;

export type ActivityName = keyof Activities;

/** The activities that every worker serves. They are short, and load no bundle. */
export const sharedActivities: readonly ActivityName[] = [
  "releaseReservation",
  "reportRun",
  "startCheck",
  "finishCheck",
];

/** An activity and its argument. */
export interface ActivityCall {
  readonly name: ActivityName;
  readonly task: { readonly run: RunReference; readonly shard?: string; readonly stage?: number };
}

/** A diagnostic without its location, which cannot be sent to another process. */
export type PlainDiagnostic = Pick<Diagnostic, "severity" | "code" | "summary" | "detail">;

export type ActivityOutcome =
  | { readonly result: unknown }
  | {
      readonly problem: PlainDiagnostic;
      /** Whether a retry would fail in the same way. */
      readonly isPermanent: boolean;
      /** The key under which the problem is stored in the backend. */
      readonly key?: string;
    };

/** The settings of a worker that its child processes need. */
export interface ProcessSettings {
  readonly zones: readonly string[];
  /** The absolute path of the `allowed_signers` file. */
  readonly allowedSigners: string;
  readonly requireSecondApprover: boolean;
  /** The `-var` and `-var-file` options, for the `encryption` block. */
  readonly lists: readonly { readonly name: string; readonly value: string }[];
}

export type MessageToProcess =
  /** The first message. `directory` is private and empty, and is removed when the process ends. */
  | {
      readonly kind: "start";
      readonly settings: ProcessSettings;
      readonly run: RunReference;
      readonly directory: string;
    }
  | { readonly kind: "call"; readonly id: number; readonly call: ActivityCall }
  | { readonly kind: "cancel" };

export type MessageToWorker =
  | { readonly kind: "outcome"; readonly id: number; readonly outcome: ActivityOutcome }
  | { readonly kind: "diagnostic"; readonly diagnostic: PlainDiagnostic };
