import { expect, test } from "vitest";
import { warnOfUnexpandedVariables } from "./unexpanded-variables.ts";

test.each(["/opt/hunter2:$PATH", `\${HOME}/hunter2`, "-I $BASE/hunter2", "$VALUE:hunter2"])(
  "warns about %s without quoting it",
  (VALUE) => {
    const warnings = warnOfUnexpandedVariables({ BASE: "/srv", VALUE });
    expect(warnings).toMatchObject([{ severity: "warning", code: "unexpanded-variable" }]);
    expect(JSON.stringify(warnings)).not.toContain("hunter2");
  },
);

test.each(["$6$HOME$PATH/x", "$y$j9T$a/$USER1", "$apr1$a$b", "pa$HOME", "$PATHS", "^a$", "$remote_addr"])(
  "accepts %s",
  (VALUE) => expect(warnOfUnexpandedVariables({ VALUE })).toEqual([]),
);
