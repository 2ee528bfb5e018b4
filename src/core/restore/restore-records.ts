/** @module Holds the records of one run about the handlers that restore files (rule C24). */

import { getRoute } from "../../host/login/index.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { ActionKind, Kind } from "../../resources/framework/kind.ts";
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
  /** The latest request for the handler. It is missing if only the handler's steps have been seen. */
  declared?: HandlerRequest & { readonly kind: ActionKind };
  /** The stored instance from before this run. */
  lastRun?: Value;
  findSharedChange?: ApplyRequest["findSharedChange"];
  /** Resolves when the notifying steps have ended that an external engine runs next to another handler of the service. */
  runningSteps?: Promise<unknown>;
  /** Set if the plan changes a network or firewall file that notifies the handler. */
  loadsNetwork?: true;
  /** Stops holding up the timer that restores those files. */
  stopHolding?: () => undefined;
  /** The channels that the last step has opened for the handler, and the host's change counter at that time. */
  prepared?: { readonly channels: HandlerChannels; readonly changeCount: number } | undefined;
}

export class RestoreRecords {
  /** The handlers by host and directory. */
  readonly hosts = new Map<Route, Map<string, RestoringHandler>>();
  /** The handlers of any kind that have run, by host. `serviceKey` is missing for a command. */
  readonly completed = new Map<Route, { readonly name: string; readonly serviceKey: string | undefined }[]>();
  /** The first change on each host that older files may not suit, such as an upgrade or a command. */
  readonly lastingChanges = new Map<Route, string>();
  /** The first such change that a step has made on any host. */
  lastingStep: string | undefined;

  recordLastingChange(session: ReadOnlySession, { name, role }: Kind): void {
    const host = getRoute(session);
    const change = `a ${name} ${role === "step" ? "step" : "handler"}`;
    this.lastingChanges.getOrInsert(host, change);
    if (role === "step") this.lastingStep ??= change;
  }

  getHandler(session: ReadOnlySession, store: string): RestoringHandler {
    const host = getRoute(session);
    const handlers = this.hosts.getOrInsertComputed(host, () => new Map());
    return handlers.getOrInsertComputed(store, () => ({
      store,
      session,
      progress: { savedSteps: new Set(), unrestorable: [] },
    }));
  }

  listHandlers(session: ReadOnlySession): readonly RestoringHandler[] {
    return [...(this.hosts.get(getRoute(session))?.values() ?? [])];
  }
}
