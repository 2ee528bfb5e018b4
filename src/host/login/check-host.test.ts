import { describe, expect, test } from "vitest";
import { toValidatorInput } from "../../compiler/hosts/ssh-validator-input.ts";
import { evaluate } from "../../lang/eval/evaluate.ts";
import { createScope } from "../../lang/eval/scope.ts";
import { parseTestExpression } from "../../lang/eval/testing.ts";
import { withMark } from "../../values/marks.ts";
import { dynamicType } from "../../values/type.ts";
import { unknownValue } from "../../values/value.ts";
import { checkHost } from "./check-host.ts";
import { loginInputFromValue, type UnvalidatedSshSettingValue } from "./unvalidated-ssh-settings.ts";

const scope = createScope({ unknown: unknownValue(dynamicType) });

function collectProblems(input: UnvalidatedSshSettingValue) {
  const problems: (readonly [string, string | undefined])[] = [];
  const unusable = checkHost(input, ({ summary }, setting) => problems.push([summary, setting]));
  return { problems, unusable: [...unusable] };
}

const checkExpression = (host: string) => collectProblems(toValidatorInput(parseTestExpression(host)));
const checkValue = (host: string) => {
  const expression = parseTestExpression(host);
  return collectProblems(loginInputFromValue(evaluate(expression, scope).value, expression));
};

/** The test cases. Each has a host expression, the expected problems with their settings, and the unusable settings. */
const cases: readonly [string, readonly (readonly [string, string?])[], readonly string[]][] = [
  ['"10.0.0.1"', [], []],
  ["unknown", [], []],
  ["{ address = unknown, bastion = unknown }", [], []],
  ["null", [["Invalid host"]], ["address"]],
  ["5", [["Invalid host"]], ["address"]],
  ['["10.0.0.1"]', [["Invalid host"]], ["address"]],
  ['" "', [["Empty host address", "address"]], ["address"]],
  ["{}", [["Missing host address"]], ["address"]],
  ["{ address = 5 }", [["Invalid host address", "address"]], ["address"]],
  ['{ addres = "x" }', [['Unknown setting "addres"', "addres"]], ["address"]],
  ['{ address = "x", usr = "u" }', [['Unknown setting "usr"', "usr"]], []],
  ['{ address = "x", name = "x" }', [['Unknown setting "name"', "name"]], []],
  ['{ address = "x", connect_wait = 5 }', [['Unsupported feature "connect_wait"', "connect_wait"]], []],
  ['{ address = "x", groups = ["web", "eu-1.a_b"] }', [], []],
  ['{ address = "x", groups = [] }', [], []],
  ['{ address = "x", groups = null }', [], []],
  ['{ address = "x", groups = unknown }', [], []],
  ['{ address = "x", groups = ["web", unknown] }', [], []],
  ['{ address = "x", groups = "web" }', [["Invalid host groups", "groups"]], ["groups"]],
  ['{ address = "x", groups = { web = true } }', [["Invalid host groups", "groups"]], ["groups"]],
  ['{ address = "x", groups = [5] }', [["Invalid group name", "groups"]], ["groups"]],
  ['{ address = "x", groups = ["web", null] }', [["Invalid group name", "groups"]], ["groups"]],
  ['{ address = "x", groups = ["a b"] }', [["Invalid group name", "groups"]], ["groups"]],
  ['{ address = "x", groups = ["!web"] }', [["Invalid group name", "groups"]], ["groups"]],
  ['{ address = "x", bastion = null, proxy_jump = "y" }', [], []],
  ['{ address = "x", bastion = "y" }', [["Invalid bastion list", "bastion"]], ["bastion"]],
  ['{ address = "x", bastion = ["y"] }', [["Invalid bastion", "bastion"]], ["bastion"]],
  ['{ address = "x", bastion = [{ user = "u" }] }', [["Missing bastion address", "bastion"]], ["bastion"]],
  ['{ address = "x", bastion = [{ address = "y", usr = "u" }] }', [['Unknown setting "usr"', "bastion"]], []],
  [
    '{ address = "x", bastion = [{ address = "y" }], proxy_command = "z" }',
    [['Conflicting settings "bastion" and "proxy_command"', "bastion"]],
    ["bastion"],
  ],
  [
    '{ address = "x", proxy_jump = "y", proxy_command = "z" }',
    [['Conflicting settings "proxy_command" and "proxy_jump"', "proxy_command"]],
    ["proxy_command"],
  ],
];

describe.each(cases)("%s", (host, problems, unusable) => {
  const expected = { problems: problems.map(([summary, setting]) => [summary, setting]), unusable };
  test("is validated as source text", () => expect(checkExpression(host)).toEqual(expected));
  test("is validated as an evaluated value", () => expect(checkValue(host)).toEqual(expected));
});

describe("differences between validating source text and values", () => {
  test.each([
    ["{ address = null }", "Invalid host address", "Missing host address"],
    [
      '{ address = "x", bastion = [], proxy_jump = "y" }',
      'Conflicting settings "bastion" and "proxy_jump"',
      undefined,
    ],
    [
      '{ address = "x", bastion = unknown, proxy_jump = "y" }',
      'Conflicting settings "bastion" and "proxy_jump"',
      undefined,
    ],
    ['{ address = "x", proxy_jump = "y,z,y" }', 'Duplicate jump host "y"', undefined],
  ])("%s", (host, text, value) => {
    expect(checkExpression(host).problems.map(([summary]) => summary)).toEqual([text]);
    expect(checkValue(host).problems.map(([summary]) => summary)).toEqual(value === undefined ? [] : [value]);
  });

  test("validates a value that is marked as sensitive", () => {
    const value = evaluate(parseTestExpression('{ address = "" }'), scope).value;
    expect(
      collectProblems(loginInputFromValue(withMark(value, "sensitive"), parseTestExpression("null")))
        .unusable,
    ).toEqual(["address"]);
  });
});
