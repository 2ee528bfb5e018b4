/**
 * @module The parts of the engines' JSON output that tests read. See "JSON Output Format" in OpenTofu's documentation.
 */
import type { Json } from "../../src/values/json/json-tree.ts";

export interface PlanJson {
  readonly format_version: string;
  readonly resource_changes?: readonly ResourceChangeJson[];
  readonly resource_drift?: readonly ResourceChangeJson[];
}

export interface ResourceChangeJson {
  readonly address: string;
  readonly type: string;
  readonly action_reason?: string;
  readonly change: {
    /** `["no-op"]`, `["create"]`, `["update"]`, `["delete"]`, `["delete", "create"]` … */
    readonly actions: readonly string[];
    readonly before: Json<number>;
    readonly after: Json<number>;
    readonly after_unknown: Json<number>;
    readonly replace_paths?: readonly (readonly (string | number)[])[];
  };
}

export interface StateJson {
  readonly values?: {
    readonly root_module: ModuleJson;
    readonly outputs?: { readonly [name: string]: { readonly value: Json<number> } };
  };
}

interface ModuleJson {
  readonly resources?: readonly ResourceJson[];
  readonly child_modules?: readonly ModuleJson[];
}

export interface ResourceJson {
  readonly address: string;
  readonly type: string;
  readonly values: { readonly [name: string]: Json<number> };
  readonly tainted?: boolean;
  readonly depends_on?: readonly string[];
}

/**
 * Returns the planned actions for an address, joined by commas, or undefined if the plan does not contain the address.
 */
export function findPlannedAction(plan: PlanJson | undefined, address: string): string | undefined {
  return plan?.resource_changes?.find((change) => change.address === address)?.change.actions.join(",");
}

/** Finds an instance of the root module in the state by its address. */
export function findStateInstance(state: StateJson, address: string): ResourceJson | undefined {
  return state.values?.root_module.resources?.find((resource) => resource.address === address);
}

/** Matches the address of a barrier, which the engines list and Conn3x does not (rule C23). */
export const barrierAddress = /terraform_data\.conn3x_[\w-]+__steps$/;
