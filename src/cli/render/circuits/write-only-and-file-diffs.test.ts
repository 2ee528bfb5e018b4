import { expect, test } from "vitest";
import { at } from "../../../values/path.ts";
import { boolValue } from "../../../values/value.ts";
import { lineText } from "../plan-line.ts";
import { change, nullObject } from "../testing/plan-builders.ts";
import { createPlanListing } from "./row-grouping.ts";

test("does not show an imported owner-only file as empty or as an edited secret", () => {
  const imported = change({
    before: { path: "/a", content: nullObject, secret_intact: boolValue(true) },
    after: { path: "/a", content: "new\n", secret_intact: nullObject },
    decision: {
      action: "update",
      reasons: [{ kind: "config", imported: true, paths: [at("content"), at("secret_content")] }],
    },
  });
  const { why, body } = createPlanListing([imported]).describe(imported, false);
  expect([why, ...body.map(lineText)]).toEqual([
    "will be updated because its content differs from the imported object",
    "- (current content not shown because the file is not world-readable)",
    "+ new",
  ]);
});
