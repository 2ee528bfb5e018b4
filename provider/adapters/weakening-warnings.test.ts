import { expect, test } from "vitest";
import type { PlannedObjectChange } from "../../src/core/index.ts";
import { dynamicType } from "../../src/values/type.ts";
import { nullValue, objectValue, stringValue } from "../../src/values/value.ts";
import { createWeakeningCheck } from "./weakening-warnings.ts";

test("names each kept account in its summary, because engines collapse equal summaries", () => {
  const removals = ["alice", "bob"].map(
    (name) =>
      ({
        type: "conn3x_user",
        before: objectValue({ id: stringValue(name) }),
        after: nullValue(dynamicType),
        decision: { action: "delete", keeps: "default", leavesAccess: ["It can use sudo."] },
      }) as unknown as PlannedObjectChange,
  );
  expect(removals.flatMap(createWeakeningCheck())).toMatchObject([
    { code: "account-keeps-access", summary: expect.stringContaining('conn3x_user "alice"') },
    { code: "account-keeps-access", summary: expect.stringContaining('conn3x_user "bob"') },
  ]);
});
