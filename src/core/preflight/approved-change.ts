/** @module Describes the changes of the approved plan, for a provider that receives the requests of an apply one by one. */

import type { DeclaredRoute } from "../../values/host-identifiers.ts";
import type { ApplyRequest } from "../provider.ts";

/** A creation, an update or a deletion as it was approved. A replacement consists of a deletion and a creation. */
export type ApprovedChange = Pick<ApplyRequest, "type" | "prior" | "planned" | "plannedPrivate">;

/** Returns the approved changes of a host. The list is empty if the plan is not available. */
export type ApprovedChangeLookup = (host: DeclaredRoute) => Promise<readonly ApprovedChange[]>;
