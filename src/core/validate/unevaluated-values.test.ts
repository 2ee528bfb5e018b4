import { expect, test } from "vitest";
import { stringValue } from "../../values/value.ts";
import { findUnevaluatedError } from "./unevaluated-values.ts";

const encoders = {
  jsonencode: (reason: string) =>
    JSON.stringify({ conn3x_unevaluated: { error: "cause", file: "all.yml", line: 3, reason } }),
  yamlencode: (reason: string) =>
    `"conn3x_unevaluated":\n  "error": "cause"\n  "file": "all.yml"\n  "line": 3\n  "reason": "${reason}"\n`,
};

test.each(Object.entries(encoders))("chooses the advice by the reason in the result of %s", (_, encode) => {
  const getDetail = (reason: string) => findUnevaluatedError(stringValue(encode(reason)), [])?.detail;
  expect(getDetail("untrusted")).toBe("all.yml:3: cause.");
  expect(getDetail("jinja_only")).toContain("The variable itself is usable");
  expect(getDetail("failed")).toContain("Correct the variable in the inventory");
});
