/** @module The events of a run. They form one ordered stream from which all progress output is rendered. */
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { InstancePlanAction } from "../revision/plan-decision.ts";

/** Identifies the instance that an event is about. */
export interface EventSubject {
  readonly address: string;
  readonly host: string | undefined;
  /** The name of the circuit, prefixed with its module address if it has one: `web` or `module.a["x"].web`. */
  readonly circuit: string | undefined;
  readonly member: string | undefined;
  /** The key in the step's own `for_each`, if it has one. */
  readonly ownKey?: string | undefined;
}

/**
 * A progress event or diagnostic of a run. Times are in milliseconds on the process's monotonic clock. `id` is the
 * object's ID, if it has one that is safe to show.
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
       * Whether a delete only removes the instance from the state, leaving the object on the host. `perhaps` means that
       * the plan does not show this.
       */
      readonly kept?: true | "perhaps";
      /**
       * Whether a handler will execute its action. If absent, assume that it does so only when its instance is created.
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
      /** Whether a delete left the object on the host. The default is false. */
      readonly kept?: boolean;
      /** Whether an update turned out to be unnecessary once all values were known. The default is false. */
      readonly unchanged?: boolean;
      /**
       * Whether a handler executed its action. If absent, assume that it did so only if its instance was created. It is
       * also false for a command step that a guard condition skipped.
       */
      readonly runs?: boolean;
      readonly at: number;
      readonly elapsed: number;
    }
  | {
      readonly kind: "apply_errored";
      readonly subject: EventSubject;
      readonly action: Exclude<InstancePlanAction, "none" | "replace">;
      /** The deposed key, if the event applies to a deposed object instead of the current one. */
      readonly deposed?: string;
      readonly at: number;
      readonly elapsed: number;
    }
  /**
   * An instance was skipped, for example because an earlier step on its host or an instance that it refers to failed.
   */
  | {
      readonly kind: "apply_skipped";
      readonly subject: EventSubject;
      readonly because: string;
      readonly at: number;
    }
  | { readonly kind: "diagnostic"; readonly diagnostic: Diagnostic; readonly at: number };

export type EventSink = (event: Event) => void;

/** Returns the current time of the clock that events use, in milliseconds. */
export const now = (): number => performance.now();

/**
 * Wraps an event sink to drop refresh events. They would be misleading for a saved plan, which replays recorded reads
 * instead of contacting hosts.
 */
export const withoutReads =
  (events: EventSink): EventSink =>
  (event) => {
    if (event.kind !== "refresh_start" && event.kind !== "refresh_complete") events(event);
  };
