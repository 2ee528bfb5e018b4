import { expect, test } from "vitest";
import { commandSet } from "../commands.ts";
import { parseCommandLine } from "./command-line.ts";
import { checkSavedPlanOptions, checkSavedPlanVariables } from "./saved-plan-options.ts";

const inputs = {
  variables: [{ name: "a", text: "old", source: "-var" }],
  ephemeral: ["secret"],
};

function getErrorSummary(...args: readonly string[]): string | undefined {
  const parsed = parseCommandLine(["apply", ...args, "p"], commandSet);
  if (parsed.kind !== "command") throw new Error(JSON.stringify(parsed));
  const { options } = parsed;
  return (checkSavedPlanOptions(options, "p") ?? checkSavedPlanVariables(options, { inputs }, "p"))?.summary;
}

test.each([
  ["-limit=web1"],
  ["-target=conn3x_file.web__a"],
  ["-circuit=web"],
  ["-step=a"],
  ["-replace=conn3x_file.web__a"],
  ["-var=a=b"],
  ["-destroy"],
  ["-refresh-only"],
  ["-refresh=false"],
])("rejects the planning option %s with a saved plan", (option) => {
  expect(getErrorSummary(option)).toBe(`Cannot use ${option.replace(/=(?!false).*/, "")} with a saved plan`);
});

test("lists all conflicting options in one error", () => {
  expect(getErrorSummary("-destroy", "-limit=a")).toBe("Cannot use -limit, -destroy with a saved plan");
});

test("accepts options that only affect how the plan is applied", () => {
  const options = [
    "-auto-approve",
    "-input=false",
    "-json",
    "-parallelism=2",
    "-lock-timeout=5m",
    "-lock=true",
  ];
  expect(getErrorSummary(...options, "-state=s", "-refresh=true", "-compact-warnings")).toBe(undefined);
});

test("accepts ephemeral variables and unchanged values, but rejects changed values", () => {
  expect(getErrorSummary("-var=secret=b", "-var=a=old")).toBe(undefined);
  expect(getErrorSummary("-var=secret=b", "-var=a=new")).toBe("Cannot use -var with a saved plan");
});
