/**
 * Checks that the display hooks of every kind can handle the placeholders that replace sensitive and unknown values,
 * for settings of any type.
 */
import { expect, test } from "vitest";
import { kinds } from "../../../resources/index.ts";
import { withMark } from "../../../values/marks.ts";
import type { Type } from "../../../values/type.ts";
import { listValue, nullValue, stringValue, unknownValue, type Value } from "../../../values/value.ts";
import { renderPlan } from "../plan.ts";
import { plainStyle } from "../report.ts";
import { change, plan } from "../testing/plan-builders.ts";

const secret = withMark(stringValue("HUSH"), "sensitive");

function sensitiveValueOfType(type: Type): Value {
  if (type.kind === "string") return secret;
  return type.kind === "list" && type.element.kind === "string"
    ? listValue(type.element, [secret])
    : withMark(nullValue(type), "sensitive");
}

test.each([...kinds])(
  "renders a plan for %s when every setting is sensitive or unknown",
  (type, { schema }) => {
    const fillSettings = (valueOfType: (type: Type) => Value) =>
      Object.fromEntries(
        Object.entries(schema.attributes).map(([name, attribute]) => [name, valueOfType(attribute.type)]),
      );
    const [kind, hidden, unknown] = [
      type.replace("conn3x_", ""),
      fillSettings(sensitiveValueOfType),
      fillSettings(unknownValue),
    ];
    const changes = [
      change({ kind, after: hidden, decision: { action: "create" } }),
      change({ kind, after: unknown, decision: { action: "create" } }),
      change({ kind, before: hidden, after: unknown, decision: { action: "update" } }),
      change({ kind, before: hidden, decision: { action: "delete" } }),
    ];
    expect(renderPlan(plan(changes), { ...plainStyle, format: "circuits" })).not.toMatch(
      /HUSH|undefined|\[object/,
    );
  },
);
