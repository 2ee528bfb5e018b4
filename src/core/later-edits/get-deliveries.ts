/** @module Passes the effects of a delivering step to the later steps that manage the same files. */
import { getRoute } from "../../host/login/index.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { ProviderContext } from "../provider-context.ts";
import type { HostDeliveries } from "./host-deliveries.ts";

/** Returns the deliveries on a host, for reading or for recording. */
export function getDeliveries({ plannedChanges }: ProviderContext, session: ReadOnlySession): HostDeliveries {
  const record = plannedChanges.on(getRoute(session));
  record.deliveries ??= {
    pending: new Set(),
    restoring: new Set(),
    restored: new Set(),
    original: new Map(),
  };
  return record.deliveries;
}

/** Returns the key of a step in `HostDeliveries.original`. */
export const getEditKey = (kind: StepKind, object: PlainObject): string =>
  `${kind.type} ${formatId(kind, object)}`;
