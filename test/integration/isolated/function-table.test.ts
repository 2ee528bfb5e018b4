import { describe, expect, it } from "vitest";
import { evaluate } from "../../../src/lang/eval/evaluate.ts";
import {
  createFunctionTable,
  type FunctionTableOptions,
} from "../../../src/lang/eval/functions/function-table.ts";
import { createScope } from "../../../src/lang/eval/scope.ts";
import { parseTestExpression } from "../../../src/lang/eval/testing.ts";
import { showValue } from "../../../src/values/format-value.ts";

/** The functions listed by `tofu metadata functions -json`, except the provider and console functions. */
const names =
  "abs abspath alltrue anytrue base64decode base64encode base64gunzip base64gzip base64sha256 base64sha512 basename bcrypt can ceil chomp chunklist cidrcontains cidrhost cidrnetmask cidrsubnet cidrsubnets coalesce coalescelist compact concat contains csvdecode dirname distinct element endswith ephemeralasnull file filebase64 filebase64sha256 filebase64sha512 fileexists filemd5 fileset filesha1 filesha256 filesha512 flatten floor format formatdate formatlist indent index issensitive join jsondecode jsonencode keys length log lookup lower matchkeys max md5 merge min nonsensitive one parseint pathexpand plantimestamp pow range regex regexall replace reverse rsadecrypt sensitive setintersection setproduct setsubtract setunion sha1 sha256 sha512 signum slice sort split startswith strcontains strrev substr sum templatefile templatestring textdecodebase64 textencodebase64 timeadd timecmp timestamp title tobool tolist tomap tonumber toset tostring transpose trim trimprefix trimspace trimsuffix try upper urldecode urlencode uuid uuidv5 values yamldecode yamlencode zipmap".split(
    " ",
  );

function evaluateToString(text: string, options: Partial<FunctionTableOptions> = {}): string {
  const outcome = evaluate(
    parseTestExpression(text),
    createScope({}, createFunctionTable({ baseDirectory: "/nonexistent", ...options })),
  );
  return outcome.diagnostics[0]?.detail ?? showValue(outcome.value);
}

describe("createFunctionTable", () => {
  it("contains all of OpenTofu's functions", () => {
    expect([...createFunctionTable({ baseDirectory: "/" }).keys()].sort()).toEqual(names);
  });

  it("takes the current time and the plan time from its options", () => {
    const date = new Date("2026-01-02T03:04:05.678Z");
    expect(evaluateToString("timestamp()", { planTime: date })).toBe("(known after apply)");
    expect(evaluateToString("timestamp()", { now: date })).toBe('"2026-01-02T03:04:05Z"');
    expect(evaluateToString("plantimestamp()", { planTime: date })).toBe('"2026-01-02T03:04:05Z"');
  });

  it("generates UUIDs only during an apply", () => {
    expect(evaluateToString("uuid()")).toBe("(known after apply)");
    expect(evaluateToString("uuid()", { now: new Date() })).toMatch(
      /^"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"$/,
    );
  });

  it("loads the libraries for regular expressions and YAML only when they are used", () => {
    const loaded = (name: string) =>
      Object.keys(require.cache).some((path) => path.includes(`/node_modules/${name}/`));
    expect(evaluateToString('upper("a")')).toBe('"A"');
    expect([loaded("re2js"), loaded("yaml")]).toEqual([false, false]);
    expect(evaluateToString('regex("a", "a")')).toBe('"a"');
    expect(evaluateToString('yamldecode("- 1")')).toContain("1");
    expect([loaded("re2js"), loaded("yaml")]).toEqual([true, true]);
  });

  it("explains why a function is unavailable", () => {
    expect(evaluateToString('bcrypt("x")')).toContain(
      "this function is not available: it returns a different result on each call",
    );
  });
});
