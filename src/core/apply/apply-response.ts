/** @module Builds the parts of an apply response that are the same for all resource types. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";
import { isNull, nullValue, Unknown } from "../../values/value.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";

/** Returns the response for an apply that failed without changing the host. The resource keeps its prior state. */
export const failureResponse = (request: ApplyRequest, diagnostic: Diagnostic): ApplyResponse => ({
  state: request.prior,
  private: isNull(request.prior) ? new Uint8Array() : request.plannedPrivate,
  diagnostics: [diagnostic],
});

/** Returns the response with additional diagnostics in front of its existing ones. */
export const prependDiagnostics = <R extends Pick<ApplyResponse, "diagnostics">>(
  warnings: readonly Diagnostic[],
  response: R,
): R =>
  warnings.length === 0 ? response : { ...response, diagnostics: [...warnings, ...response.diagnostics] };

/** Returns the response for a successful delete. */
export const deletedResponse = (request: ApplyRequest): ApplyResponse => ({
  state: nullValue(request.planned.type),
  private: new Uint8Array(),
  diagnostics: [],
});

/** Returns the planned `id` of a resource, or computes it from the settings if it was unknown during planning. */
export const resolveId = (kind: Kind, plain: PlainObject): Plain =>
  plain.id instanceof Unknown ? formatId(kind, plain) : plain.id!;
