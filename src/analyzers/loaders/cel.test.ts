import { describe, expect, test } from "vitest";
import { buildCircuitText, step } from "../testing/lint-text.ts";
import { buildTestDeployment } from "../testing/plan-text.ts";
import { loadCelAnalyzer } from "./cel.ts";

describe("CEL policies", { timeout: 60_000 }, () => {
  const deployment = buildTestDeployment(
    buildCircuitText(
      step("file", 'path = "/x";;content = var.password;;owner = var.open', "run_once = true"),
    ),
  );
  const check = async (fields: object, timeout = 60) => {
    const analyzer = await loadCelAnalyzer(
      JSON.stringify({ rules: [{ id: "r", description: "Wrong", ...fields }] }),
    );
    const found = await analyzer.analyze({
      rules: ["r"],
      resources: deployment.snapshot.resource_changes,
      snapshot: deployment.document(),
      settings: { most: 1 },
      timeout,
    });
    return found.map(({ message, undecided }) => (undecided ? "undecided" : message));
  };

  test.each([
    [
      {
        expression: "after.path.matches('(?i)^/X') && settings.most + 1 == 2 && resource.conn3x.host == 'a'",
      },
      [],
    ],
    [{ expression: "after.mode == '0600'" }, ["Wrong."]],
    [{ expression: "false", messageExpression: "after.path.upperAscii()" }, ["/X"]],
    [{ expression: "false", types: ["conn3x_user"] }, []],
    [{ expression: "false", scope: "removal" }, []],
    [{ expression: "!after.content.contains('x')" }, ["undecided"]],
    [{ expression: "after.owner != 'root'" }, ["undecided"]],
    [{ expression: "false", match: "has(resource.change.after.owner)" }, ["undecided"]],
    [{ expression: "after.path == '/y' && after.owner == 'root'" }, ["Wrong."]],
    [
      { expression: "after.owner == 'root'", onUnknown: "fail" },
      ["The rule depends on values that are sensitive or not yet known: owner."],
    ],
    [{ expression: "after.owner == 'root'", onUnknown: "pass" }, []],
    [{ expression: "size(plan.planned_values.root_module.resources) > 1", scope: "deployment" }, ["Wrong."]],
    [
      { expression: "plan.resource_changes.all(r, r.change.after.owner == 'a')", scope: "deployment" },
      ["undecided"],
    ],
    [
      {
        expression: "plan.planned_values.root_module.resources.all(r, r.values.content != 'x')",
        scope: "deployment",
      },
      ["undecided"],
    ],
    [{ expression: "plan.variables.password.value != 'admin'", scope: "deployment" }, ["undecided"]],
  ])("evaluates the rule %j", async (fields, expected) => expect(await check(fields)).toEqual(expected));

  test.each([
    [{ expression: "1 >" }, '"expression" field of rule "r" is not a valid CEL expression: at 1:3'],
    [
      { expression: "after.pth == 1" },
      'failed on conn3x_file.web__file["a"]: could not evaluate "expression": field not found: pth',
    ],
    [{ expression: "after.path" }, "the result is not a boolean"],
    [{ expression: "true", types: ["file"] }, "such as conn3x_file"],
    [{ expression: "true", when: "true" }, 'unknown field "when"'],
    [{ expression: "false", types: [] }, "one or more"],
    [{ expression: "false", types: ["conn3x_file"], match: "has(after.onwer)" }, 'Did you mean "owner"?'],
  ])("rejects the invalid rule %j", (fields, problem) => expect(check(fields)).rejects.toThrow(problem));

  test("stops a long-running expression at the timeout", async () => {
    const expression = `${`[${Array(300).fill(0)}].all(x, `.repeat(4)}true))))`;
    await expect(check({ expression }, 0.05)).rejects.toThrow("did not respond within 0.05 s");
  });
});
