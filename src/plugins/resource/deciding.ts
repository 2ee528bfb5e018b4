/**
 * @module Implements the planning hooks of a kind by calling a resource plug-in's Check, Plan, Changed and PlanCheck
 * methods.
 */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quoted.ts";
import { sanitizeLine, sanitizeText } from "../../diagnostics/terminal-text.ts";
import type { ChangeHookInput } from "../../revision/decide.ts";
import type { ChangeAction } from "../../revision/decision.ts";
import type { ResourceDiff } from "../../revision/resource-diff.ts";
import { at } from "../../values/path.ts";
import type { BlockSchema } from "../../values/schema/schema.ts";
import { type OwnAttributes, ownAttribute, settingsIn } from "./answers.ts";
import { BadAnswer, type Call } from "./client.ts";
import type { Declaration } from "./declaration.ts";
import type { ProgramKind } from "./reading.ts";
import { wireAround, wireChanging, wireFound, wireObject } from "./requests.ts";
import type {
  DiagnosticsResponse,
  PlanResponse,
  Diagnostic as WireDiagnostic,
} from "./resource.generated.ts";
import { actions, service } from "./service.ts";

export function decidingParts(
  call: Call,
  { schema, own, has }: Declaration,
): Pick<ProgramKind, "check" | "plan" | "changed" | "planCheck"> {
  const diagnosticsIn = ({ diagnostics }: DiagnosticsResponse) =>
    diagnostics.map((one) => diagnosticOf(own, one));
  const planCheck: ProgramKind["planCheck"] = (object, found, around) => {
    const request = {
      planned: wireObject(schema, object),
      found: wireFound(found),
      ...wireAround(schema, around),
    };
    return call(service.planCheck, request, diagnosticsIn);
  };
  return {
    ...(has("Check") && {
      check: (config) => call(service.check, { config: wireObject(schema, config) }, diagnosticsIn),
    }),
    ...(has("Plan") && {
      plan: (diff) => call(service.plan, planRequest(schema, diff), (answer) => amendPlan(own, diff, answer)),
    }),
    ...(has("Changed") && { changed: (question) => changed(call, schema, question) }),
    ...(has("PlanCheck") && { planCheck }),
  };
}

function diagnosticOf(
  own: OwnAttributes,
  { summary, detail, attribute, warning }: WireDiagnostic,
): Diagnostic {
  if (attribute !== "") ownAttribute(own, attribute);
  if (summary === "") throw new BadAnswer("contains a diagnostic without a summary");
  return {
    severity: warning ? "warning" : "error",
    code: "plugin-diagnostic",
    summary: sanitizeLine(summary),
    detail: sanitizeText(detail),
    ...(attribute !== "" && { attribute: at(attribute) }),
  };
}

function planRequest(schema: BlockSchema, diff: ResourceDiff) {
  const names = [...Object.keys(schema.attributes), ...Object.keys(schema.blocks)];
  const object = (side: "config" | "get" | "prior" | "lastApplied") =>
    wireObject(schema, Object.fromEntries(names.map((name) => [name, diff[side](name)])));
  return {
    config: object("config"),
    planned: object("get"),
    prior: diff.creating ? undefined : object("prior"),
    applied: diff.creating ? undefined : object("lastApplied"),
    theirs: names.filter((name) => diff.isIgnored(name)),
  };
}

function amendPlan(own: OwnAttributes, diff: ResourceDiff, answer: PlanResponse): void {
  const computed = settingsIn(answer.computedJson, own, "computed");
  for (const name of [...Object.keys(computed), ...answer.unknown]) {
    const { optional } = ownAttribute(own, name, "computed");
    // An ignored attribute keeps the host's value, so the plug-in cannot override it.
    if (diff.isIgnored(name)) continue;
    if (optional && diff.config(name) !== null)
      throw new BadAnswer(`sets ${quoted(name)}, which is already set in the configuration`);
    if (name in computed) diff.setNew(name, computed[name]!);
    else diff.setNewComputed(name);
  }
  for (const name of answer.replace) {
    ownAttribute(own, name);
    if (!diff.hasChange(name))
      throw new BadAnswer(
        `requests a replacement because of ${quoted(name)}, but that attribute is unchanged`,
      );
    diff.forceReplace(name);
  }
  for (const one of answer.diagnostics) {
    const { code, summary, detail, attribute } = diagnosticOf(own, one);
    if (attribute === undefined) throw new BadAnswer("contains a diagnostic without an attribute");
    diff[one.warning ? "warn" : "veto"](attribute, code, summary, detail);
  }
}

function changed(call: Call, schema: BlockSchema, question: ChangeHookInput): ChangeAction {
  const request = {
    old: wireObject(schema, question.old),
    new: wireObject(schema, question.new),
    proposed: actions.indexOf(question.proposed),
    ...wireChanging(question),
  };
  return call(service.changed, request, ({ action }) => {
    const answer = actions[action];
    if (answer === undefined)
      throw new BadAnswer(`contains the action ${action}, but the action must be NONE, UPDATE or REPLACE`);
    if (answer === "none" && question.proposed !== "none")
      throw new BadAnswer(
        "reports no change, although the configuration or the host differs from the last applied values",
      );
    return answer;
  });
}
