/**
 * @module Delays the report of each result until its journal entry is stored in the backend. The host does not wait, so
 * a result and the intent of the host's next step can share one write.
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { displayName } from "../../values/step-name.ts";
import type { Event, EventSink } from "../event.ts";
import { isResultEvent } from "../event.ts";
import type { StateStore } from "../state/store.ts";

type CompletionEvent = Extract<Event, { kind: "apply_complete" }>;

/** The number of changes that an error lists by name. */
const maxListedChanges = 50;

export interface DurableEvents {
  /** Forwards events in their original order. A completion that the backend failed to store is held back. */
  readonly emit: EventSink;
  /**
   * Forwards the remaining events. Call it after the store has been closed.
   *
   * @returns an error that lists the completed changes which the backend does not have
   */
  finish(): Promise<readonly Diagnostic[]>;
}

export function createDurableEvents(store: StateStore, events: EventSink): DurableEvents {
  if (!store.hasRemoteJournal) return { emit: events, finish: async () => [] };
  const held: CompletionEvent[] = [];
  let queue: Promise<unknown> = Promise.resolve();
  return {
    emit(event) {
      const stored = isResultEvent(event)
        ? store.durable().then(() => store.problem === undefined)
        : undefined;
      queue = queue.then(async () => {
        if ((await stored) === false && event.kind === "apply_complete") held.push(event);
        else events(event);
      });
    },
    async finish() {
      await queue;
      const { isSaved } = store;
      for (const event of held) {
        const { subject, action, at, elapsed, deposed, copies } = event;
        events(
          isSaved
            ? event
            : {
                kind: "apply_errored",
                subject,
                action,
                at,
                elapsed,
                ...(deposed && { deposed }),
                ...(copies && { copies }),
              },
        );
      }
      return isSaved || held.length === 0 ? [] : [unsavedChangesError(held)];
    },
  };
}

function unsavedChangesError(held: readonly CompletionEvent[]): Diagnostic {
  const lines = held.slice(0, maxListedChanges).map(({ subject }) => `    ${displayName(subject)}`);
  if (held.length > lines.length) lines.push(`    and ${held.length - lines.length} more`);
  return errorDiagnostic(
    "changes-not-in-backend",
    "Completed changes are not recorded in the backend",
    `The following changes succeeded on their hosts, but only this directory has a record of them:\n${lines.join("\n")}\nA run in another directory may repeat them, including commands.`,
  );
}
