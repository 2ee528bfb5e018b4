import { expect, test } from "vitest";
import { createScope } from "../../../lang/eval/scope.ts";
import { parseTestExpression } from "../../../lang/eval/testing.ts";
import { dynamicType, mapOf, stringType } from "../../../values/type.ts";
import { nullValue, objectValue, unknownValue } from "../../../values/value.ts";
import { expand } from "./instance-expansion.ts";

test('names "hosts" instead of the generated "for_each" in errors about a circuit\'s hosts', () => {
  const summaries = (name: string, value = unknownValue(mapOf(stringType))) =>
    expand(
      parseTestExpression(`local.${name}`),
      undefined,
      createScope({ local: objectValue({ [name]: value }) }),
    ).diagnostics.map(({ summary }) => summary);
  expect(summaries("conn3x_web_hosts")).toEqual(['The keys of "hosts" are not known yet']);
  expect(summaries("conn3x_web_hosts", nullValue(dynamicType))).toEqual(['Invalid "hosts" argument']);
  expect(summaries("mine")).toEqual(['The keys of "for_each" are not known yet']);
});
