import { expect, test } from "vitest";
import { classifyEffect } from "../../../engine/json/change-effect.ts";
import { boolValue } from "../../../values/value.ts";
import { change } from "../testing/plan-builders.ts";

test.for([
  [false, "removed"],
  [true, "forgotten"],
] as const)("deleting an instance with skipped = %s is reported as %s", ([skipped, effect]) => {
  const deletion = change({
    before: { skipped: boolValue(skipped) },
    decision: { action: "delete", reasons: [{ kind: "removed" }] },
  });
  expect(classifyEffect(deletion)).toBe(effect);
});
