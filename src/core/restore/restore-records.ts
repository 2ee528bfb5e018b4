/** @module Holds the records of one run about the handlers that restore files (rule C24). */

import { getRoute } from "../../host/login/index.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { ActionKind } from "../../resources/framework/kind.ts";
import type { Route } from "../../values/host-identifiers.ts";
import type { Value } from "../../values/value.ts";
import type { HandlerChannels } from "../operations/spare-channels.ts";
import type { ApplyRequest } from "../provider.ts";
import type { RestoreProgress } from "./restore-progress.ts";

export type HandlerRequest = Pick<ApplyRequest, "prior" | "planned" | "config" | "sensitivePaths">;

/** A handler that restores files, as far as the provider has seen it or its steps. */
export interface RestoringHandler {
  /** The name of the handler's directory on the host. */
  readonly store: string;
  session: ReadOnlySession;
  progress: RestoreProgress;
  /** The settings of the steps that have saved files, with their secrets. */
  readonly stepConfigs: Value[];
  /** The latest request for the handler. It is missing if only the handler's steps have been seen. */
  declared?: HandlerRequest & { readonly kind: ActionKind };
  /** Whether the latest request has created or deleted the handler, as an external engine does before it runs one. */
  isReplaced?: boolean;
  /** The stored instance from before this run. */
  lastRun?: Value;
  findSharedChange?: ApplyRequest["findSharedChange"];
  /** Resolves when the notifying steps have ended that an external engine runs next to another handler of the service. */
  runningSteps?: Promise<unknown>;
  /** Set if the handler runs as part of such a step, and therefore cannot wait for it (rule C22). */
  isPostponed?: true;
  /** Set if the plan changes a network or firewall file that notifies the handler. */
  loadsNetwork?: true;
  /** Stops holding up the timer that restores those files. */
  stopHolding?: () => undefined;
  /** The request that records the start of a handler that has no action to run. */
  startRecord?: Promise<PromiseSettledResult<unknown>>;
  /** The channels that the last step has opened for the handler, and the host's change counter at that time. */
  prepared?: { readonly channels: HandlerChannels; readonly changeCount: number } | undefined;
}

/** Work that the old files of a handler may not suit. See `src/core/migrations`. */
export interface Migration {
  readonly id: string;
  /** The step or handler, as it appears in a message. */
  readonly name: string;
  readonly recordedFor: Set<RestoringHandler>;
  affects(handler: RestoringHandler): boolean;
}

export class RestoreRecords {
  /** The handlers by host and directory. */
  readonly hosts = new Map<Route, Map<string, RestoringHandler>>();
  /** The handlers of any kind that have run, by host. `serviceKey` is missing for a command. */
  readonly completed = new Map<Route, { readonly name: string; readonly serviceKey: string | undefined }[]>();
  /** The migrations that this run has started. The records on the hosts outlast them. */
  readonly migrations = new Set<Migration>();

  getHandler(session: ReadOnlySession, store: string): RestoringHandler {
    const host = getRoute(session);
    const handlers = this.hosts.getOrInsertComputed(host, () => new Map());
    return handlers.getOrInsertComputed(store, () => ({
      store,
      session,
      stepConfigs: [],
      progress: { savedSteps: new Set(), addresses: new Map(), unrestorable: [] },
    }));
  }

  listHandlers(session: ReadOnlySession): readonly RestoringHandler[] {
    return [...(this.hosts.get(getRoute(session))?.values() ?? [])];
  }
}
