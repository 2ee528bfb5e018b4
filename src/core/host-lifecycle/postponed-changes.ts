/**
 * @module Undoes the record of a postponed change (rule P10). A provider cannot decline a change, so plain OpenTofu and
 * Terraform store the configured object for an excluded host. The private data keeps the object that was really applied,
 * and every engine continues from that one.
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { decideDelete, noChangeDecision } from "../../revision/decide-instance-action.ts";
import { jsonText, toJson } from "../../values/json/json.ts";
import { isJsonObject } from "../../values/json/json-tree.ts";
import { type ResourceSchema, schemaType } from "../../values/schema/schema.ts";
import { isNull, nullValue, type Value } from "../../values/value.ts";
import { deletedResponse } from "../apply/apply-response.ts";
import type { PlanRequest, PlanResponse, Provider } from "../provider.ts";
import { decodePrivateField, encodePrivateField } from "../stored/private-data.ts";

/** An instance as it was before its change was postponed. */
interface AppliedInstance {
  /** It is null if the creation was postponed, and undefined if the record cannot be read. */
  readonly value?: Value;
  readonly private: Uint8Array;
  readonly diagnostics: readonly Diagnostic[];
}

/** Adds the object that was really applied, or null if there is none, to the private data of an instance. */
export const markAsPostponed = (schema: ResourceSchema, applied: Value, data: Uint8Array): Uint8Array =>
  encodePrivateField({
    ...decodePrivateField(data),
    postponed: isNull(applied)
      ? {}
      : { version: String(schema.version), object: jsonText(toJson(applied, schemaType(schema))) },
  });

export const isPostponed = (data: Uint8Array): boolean => decodePrivateField(data)?.postponed !== undefined;

export function withoutPostponement(data: Uint8Array): Uint8Array {
  const { postponed: _, ...fields } = decodePrivateField(data) ?? {};
  return encodePrivateField(fields);
}

/** Wraps a provider so that a refresh restores the applied object of a postponed change, and a deletion removes that one. */
export function withPostponedChanges(provider: Provider): Provider {
  function findApplied(type: string, stored: Value, data: Uint8Array): AppliedInstance | undefined {
    const record = decodePrivateField(data)?.postponed;
    if (record === undefined || !isJsonObject(record)) return undefined;
    const upgraded =
      typeof record.object === "string"
        ? provider.upgradeState(type, Number(record.version), record.object)
        : { value: nullValue(stored.type), diagnostics: [] };
    return { ...upgraded, private: withoutPostponement(data) };
  }

  /** Terraform plans a deletion before the refresh, and passes the unrefreshed object to the apply too. */
  async function planUnrefreshed(request: PlanRequest, applied: AppliedInstance): Promise<PlanResponse> {
    const { type, prior, priorPrivate, config } = request;
    const { value, diagnostics } = applied;
    const unchanged = {
      planned: prior,
      decision: noChangeDecision,
      requiresReplace: [],
      private: priorPrivate,
    };
    if (value === undefined) return { ...unchanged, diagnostics };
    if (!isNull(config)) return { ...unchanged, diagnostics: [refreshRequiredError] };
    if (isNull(value)) {
      const deletion = decideDelete(prior, { kind: "removed" });
      return { ...unchanged, ...deletion, decision: { ...deletion.decision, keeps: "no_object" } };
    }
    const response = await provider.planResource({ ...request, prior: value, priorPrivate: applied.private });
    const schema = provider.schema.resources.get(type)!;
    return { ...response, private: markAsPostponed(schema, value, response.private) };
  }

  const { stepBatches } = provider;
  return {
    ...provider,
    ...(stepBatches && {
      stepBatches: {
        ...stepBatches,
        // The caller applies each request by itself if the batch does not.
        apply: (requests, listener) =>
          requests.some(({ plannedPrivate }) => isPostponed(plannedPrivate))
            ? Promise.resolve()
            : stepBatches.apply(requests, listener),
      },
    }),
    readResource(request) {
      const applied = findApplied(request.type, request.current, request.private);
      if (applied === undefined) return provider.readResource(request);
      const { value, diagnostics } = applied;
      if (value === undefined)
        return Promise.resolve({ state: request.current, private: request.private, diagnostics });
      if (isNull(value)) return Promise.resolve({ state: value, private: applied.private, diagnostics });
      return provider.readResource({ ...request, current: value, private: applied.private });
    },
    planResource(request) {
      const applied = findApplied(request.type, request.prior, request.priorPrivate);
      return applied === undefined ? provider.planResource(request) : planUnrefreshed(request, applied);
    },
    applyResource(request) {
      const applied = findApplied(request.type, request.prior, request.plannedPrivate);
      if (applied?.value === undefined) return provider.applyResource(request);
      if (isNull(applied.value)) return Promise.resolve(deletedResponse(request));
      return provider.applyResource({ ...request, prior: applied.value, plannedPrivate: applied.private });
    },
  };
}

const refreshRequiredError = errorDiagnostic(
  "postponed-change-not-refreshed",
  "Postponed change requires a refresh",
  "An earlier apply has postponed a change of this instance because of exclude_hosts, and only a refresh restores the object that is really on the host. Run the command again with a full refresh, without -refresh=false.",
);
