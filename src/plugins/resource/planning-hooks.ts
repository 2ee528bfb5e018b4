/**
 * @module Implements the plan-time hooks of a plug-in's resource type by calling its gRPC methods Check, Plan, Changed
 * and PlanCheck.
 */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { sanitizeLine, sanitizeText } from "../../diagnostics/terminal-text.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import type { PlanContext } from "../../resources/framework/plan-context.ts";
import type { DecideRequest } from "../../resources/framework/plan-hooks.ts";
import type { ChangeAction } from "../../revision/plan-decision.ts";
import type { ResourceDiff } from "../../revision/resource-diff.ts";
import { at } from "../../values/path.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";
import { InvalidPluginResponseError, type PluginMethodCaller } from "./client.ts";
import { decodeAction, service, wireActions } from "./grpc-service.ts";
import {
  encodeChanges,
  encodeObject,
  encodePlanContext,
  encodeReadResult,
  toReadResult,
} from "./requests.ts";
import type {
  DiagnosticsResponse,
  PlanResponse,
  Diagnostic as WireDiagnostic,
} from "./resource.generated.ts";
import { type PluginDeclaredAttributes, parseAttributes, requireAttribute } from "./responses.ts";
import type { PluginDefinition, PluginResourceDeclaration } from "./validate-schema-response.ts";

export function createPlanningHooks(
  call: PluginMethodCaller,
  declaration: PluginResourceDeclaration,
): Pick<PluginDefinition, "validate" | "plan"> {
  const { schema, ownAttributes, has } = declaration;
  return {
    ...(has("Check") && {
      validate: ({ config }) =>
        call(service.check, { config: encodeObject(schema, config) }, (response) =>
          decodeDiagnostics(ownAttributes, response),
        ),
    }),
    plan: {
      ...(has("Plan") && {
        modify: ({ diff }) =>
          call(service.plan, buildPlanRequest(schema, diff), (response) =>
            amendPlan(ownAttributes, diff, response),
          ),
      }),
      ...(has("Changed") && { decide: (request) => callChanged(call, schema, request) }),
      ...(has("PlanCheck") && {
        check: ({ planned, facts, context }) =>
          callPlanCheck(call, declaration, { planned, found: toReadResult(facts), context }),
      }),
    },
  };
}

/** Calls the plug-in's PlanCheck method, which also receives failed reads. */
export function callPlanCheck(
  call: PluginMethodCaller,
  { schema, ownAttributes }: PluginResourceDeclaration,
  {
    planned,
    found,
    context,
  }: { planned: PlainObject; found: ReadResult<string>; context: PlanContext | undefined },
): readonly Diagnostic[] {
  const request = {
    planned: encodeObject(schema, planned),
    found: encodeReadResult(found),
    ...encodePlanContext(schema, context),
  };
  return call(service.planCheck, request, (response) => decodeDiagnostics(ownAttributes, response));
}

const decodeDiagnostics = (ownAttributes: PluginDeclaredAttributes, { diagnostics }: DiagnosticsResponse) =>
  diagnostics.map((one) => decodeDiagnostic(ownAttributes, one));

function decodeDiagnostic(
  ownAttributes: PluginDeclaredAttributes,
  { summary, detail, attribute, warning }: WireDiagnostic,
): Diagnostic {
  if (attribute !== "") requireAttribute(ownAttributes, attribute);
  if (summary === "") throw new InvalidPluginResponseError("contains a diagnostic without a summary");
  return {
    severity: warning ? "warning" : "error",
    code: "plugin-diagnostic",
    summary: sanitizeLine(summary),
    detail: sanitizeText(detail),
    ...(attribute !== "" && { attribute: at(attribute) }),
  };
}

function buildPlanRequest(schema: BlockSchema, diff: ResourceDiff) {
  const names = [...Object.keys(schema.attributes), ...Object.keys(schema.blocks)];
  const object = (side: "config" | "get" | "prior" | "lastApplied") =>
    encodeObject(schema, Object.fromEntries(names.map((name) => [name, diff[side](name)])));
  return {
    config: object("config"),
    planned: object("get"),
    prior: diff.creating ? undefined : object("prior"),
    applied: diff.creating ? undefined : object("lastApplied"),
    theirs: names.filter((name) => diff.isIgnored(name)),
  };
}

function amendPlan(
  ownAttributes: PluginDeclaredAttributes,
  diff: ResourceDiff,
  response: PlanResponse,
): void {
  const computed = parseAttributes(response.computedJson, ownAttributes, "computed");
  for (const name of [...Object.keys(computed), ...response.unknown]) {
    const { optional } = requireAttribute(ownAttributes, name, "computed");
    // Skip attributes whose drift the user ignores. They keep the value on the host, and the plug-in cannot override
    // it.
    if (diff.isIgnored(name)) continue;
    if (optional && diff.config(name) !== null)
      throw new InvalidPluginResponseError(`sets ${quoted(name)}, which is already set in the configuration`);
    if (name in computed) diff.setNew(name, computed[name]!);
    else diff.setNewComputed(name);
  }
  for (const name of response.replace) {
    requireAttribute(ownAttributes, name);
    if (!diff.hasChange(name))
      throw new InvalidPluginResponseError(
        `requests a replacement because of ${quoted(name)}, but that attribute is unchanged`,
      );
    diff.forceReplace(name);
  }
  for (const one of response.diagnostics) {
    const { code, summary, detail, attribute } = decodeDiagnostic(ownAttributes, one);
    if (attribute === undefined)
      throw new InvalidPluginResponseError("contains a diagnostic without an attribute");
    diff[one.warning ? "warn" : "veto"](attribute, code, summary, detail);
  }
}

function callChanged(
  call: PluginMethodCaller,
  schema: BlockSchema,
  input: DecideRequest<PluginDefinition["settings"]>,
): ChangeAction {
  const request = {
    old: encodeObject(schema, input.lastApplied),
    new: encodeObject(schema, input.planned),
    proposed: wireActions[input.proposed],
    ...encodeChanges(input),
  };
  return call(service.changed, request, ({ action }) => {
    const response = decodeAction(action);
    if (response === undefined)
      throw new InvalidPluginResponseError(
        `contains the action ${action}, but the action must be NONE, UPDATE or REPLACE`,
      );
    if (response === "none" && input.proposed !== "none")
      throw new InvalidPluginResponseError(
        "reports no change, although the configuration or the host differs from the last applied values",
      );
    return response;
  });
}
