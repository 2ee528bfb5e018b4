/** @module Defines plan-time checks that read another object than the instance's own. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Claim } from "../../model/claim.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";
import type { FactQuery, ReadResult } from "./fact-query.ts";
import type { PlannedClaims } from "./plan-context.ts";

/** A plan-time check that reads a different resource from the host, such as the service that a handler restarts. */
export interface HostCheck {
  /** Claims that the checks of other steps receive among the planned claims. */
  readonly claims?: readonly Claim[];
  /** The query to run. It is batched with the other queries of the same type for the host. */
  readonly kind: { readonly type: string; readonly read: { readonly query: FactQuery<unknown, Plain> } };
  /** The settings that identify the resource to read, such as a service name. */
  readonly object: PlainObject;
  /**
   * Converts the read result into diagnostics. Errors are only reported if the run changes nothing else on the host.
   */
  readonly evaluate: (found: ReadResult<unknown>, plannedClaims?: PlannedClaims) => readonly Diagnostic[];
}

/**
 * Creates a plan-time {@link HostCheck}. TypeScript verifies that `evaluate` accepts the type of data that the query
 * returns.
 */
export const defineHostCheck = <F, S extends Plain, O>(
  kind: { readonly type: string; readonly read: { readonly query: FactQuery<F, S, O> } },
  {
    object,
    evaluate,
  }: {
    readonly object: NoInfer<O>;
    readonly evaluate: (found: ReadResult<F>, plannedClaims?: PlannedClaims) => readonly Diagnostic[];
  },
): HostCheck => ({ kind, object, evaluate }) as unknown as HostCheck;
