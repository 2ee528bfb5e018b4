/**
 * @module Defines the progress events that are emitted during plan and apply. All progress output is rendered from
 * them.
 */
import type { ApplyResponse, StepProgress } from "../core/index.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { InstancePlanAction } from "../revision/plan-decision.ts";

/** Identifies the instance that an event is about. */
export interface EventSubject {
  readonly address: string;
  readonly host: string | undefined;
  /**
   * The name of the `circuit` block that contains the step, including any module path, such as `web` or
   * `module.a["x"].web`.
   */
  readonly circuit: string | undefined;
  readonly member: string | undefined;
  /** The value of `each.key` for this instance, if the user set `for_each` on the step. */
  readonly ownKey?: string | undefined;
  /** Set for a handler that has the same name as a step of its circuit. */
  readonly sharesStepName?: true;
}

/**
 * A progress event or diagnostic from a plan or apply. Times are in milliseconds on a monotonic clock. `id` is the
 * resource ID, and is omitted if it is unknown or sensitive.
 */
export type Event =
  | {
      readonly kind: "refresh_start" | "refresh_complete";
      readonly subject: EventSubject;
      readonly id?: string | undefined;
      readonly at: number;
    }
  | {
      readonly kind: "apply_start";
      readonly subject: EventSubject;
      readonly id?: string | undefined;
      readonly action: Exclude<InstancePlanAction, "none" | "replace">;
      /** The deposed key, if the event applies to a deposed object instead of the current one. */
      readonly deposed?: string;
      /**
       * Set if a delete only removes the instance from the state and leaves the file, package or other object on the
       * host. The value is "perhaps" if the plan does not indicate whether the object stays.
       */
      readonly kept?: true | "perhaps";
      /**
       * Whether a handler will run its action, such as restarting a service. If this field is omitted, the handler runs
       * only if `action` is "create".
       */
      readonly runs?: boolean;
      readonly at: number;
    }
  | {
      readonly kind: "apply_complete";
      readonly subject: EventSubject;
      readonly id?: string | undefined;
      readonly action: Exclude<InstancePlanAction, "none" | "replace">;
      /** The deposed key, if the event applies to a deposed object instead of the current one. */
      readonly deposed?: string;
      /** True if a delete only removed the instance from the state and left the host unchanged. Defaults to false. */
      readonly kept?: boolean;
      /** Whether an update turned out to be unnecessary once all values were known. The default is false. */
      readonly unchanged?: boolean;
      /** Set if the `when` condition of a step was unknown in the plan and has turned out to be false. */
      readonly skipped?: true;
      /** The unmet need because of which a handler did not run. See `RunObstacle.reason`. */
      readonly skipReason?: string;
      /**
       * Whether a handler ran its action, such as restarting a service. If this field is omitted, the handler ran only
       * if `action` is "create". It is also false for a command step that was skipped by one of its conditions, and
       * true for one that ran although the plan showed it as skipped.
       */
      readonly runs?: boolean;
      readonly report?: ApplyResponse["report"];
      readonly copies?: ApplyResponse["copies"];
      readonly at: number;
      readonly elapsed: number;
    }
  | {
      readonly kind: "apply_errored";
      readonly subject: EventSubject;
      readonly action: Exclude<InstancePlanAction, "none" | "replace">;
      /** The deposed key, if the event applies to a deposed object instead of the current one. */
      readonly deposed?: string;
      readonly report?: ApplyResponse["report"];
      readonly copies?: ApplyResponse["copies"];
      readonly at: number;
      readonly elapsed: number;
    }
  /** Reports the latest output line or the uploaded bytes of a running step, about once per second. */
  | {
      readonly kind: "apply_progress";
      readonly subject: EventSubject;
      readonly progress: StepProgress;
      readonly at: number;
    }
  /**
   * Reports that an instance was skipped, for example because a dependency or an earlier step on the same host failed.
   */
  | {
      readonly kind: "apply_skipped";
      readonly subject: EventSubject;
      readonly because: string;
      readonly at: number;
    }
  | { readonly kind: "diagnostic"; readonly diagnostic: Diagnostic; readonly at: number };

export type EventSink = (event: Event) => void;

/** Returns the current time for event timestamps, in milliseconds since the process started. */
export const now = (): number => performance.now();

/**
 * Wraps an event listener to filter out refresh events. They would be misleading when a saved plan is applied, because
 * the refresh then reuses recorded results instead of contacting hosts.
 */
export const withoutReads =
  (events: EventSink): EventSink =>
  (event) => {
    if (event.kind !== "refresh_start" && event.kind !== "refresh_complete") events(event);
  };

/** Returns a function that reports the progress of an instance as an `apply_progress` event. */
export const createProgressReporter =
  (events: EventSink, subject: EventSubject) =>
  (progress: StepProgress): void =>
    events({ kind: "apply_progress", subject, progress, at: now() });

/** Checks whether a step has run, but lists no change in its report. */
export const reportsNoChange = ({ report, idle }: Pick<ApplyResponse, "report" | "idle">): boolean =>
  report !== undefined && idle === "no_change_reported";

/** An event that reports the end of an operation. */
export type ResultEvent = Extract<Event, { readonly kind: "apply_complete" | "apply_errored" }>;

export const isResultEvent = (event: Event): event is ResultEvent =>
  event.kind === "apply_complete" || event.kind === "apply_errored";
