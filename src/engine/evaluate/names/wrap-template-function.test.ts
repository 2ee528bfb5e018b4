import { expect, test } from "vitest";
import type { EagerFunction } from "../../../lang/eval/function-definition.ts";
import { withMark } from "../../../values/marks.ts";
import { fromPlain } from "../../../values/plain-data.ts";
import { dynamicType, stringType } from "../../../values/type.ts";
import { objectValue, stringValue, unknownValue, type Value } from "../../../values/value.ts";
import { createFunctions } from "./functions.ts";

const { call } = createFunctions(".", { planTime: new Date() }).get(
  "provider::conn3x::jinja_value",
) as EagerFunction;

test("does not read a shared map of hosts again for each host", () => {
  let reads = 0;
  const { type, data } = fromPlain({ groups: ["web"] }, dynamicType);
  const host: Value = {
    type,
    get data() {
      reads++;
      return data;
    },
  };
  const hosts = objectValue(new Map(Array.from({ length: 200 }, (_, index) => [`h${index}`, host])));
  const render = () => call([stringValue("{{ groups.web[0] }}"), objectValue({}), objectValue({ hosts })]);
  render();
  reads = 0;
  expect(render()).toEqual(stringValue("h0"));
  expect(reads).toBe(0);
});

test("keeps the marks of nested values, and checks the syntax if a variable is unknown", () => {
  const variables = objectValue({ a: unknownValue(stringType), b: withMark(stringValue("x"), "ephemeral") });
  expect(call([stringValue("{{ a }}"), variables])).toEqual(withMark(unknownValue(dynamicType), "ephemeral"));
  expect(call([stringValue("\n{{ a b }}"), variables])).toEqual({
    error: expect.stringMatching(/^<string>:2: /),
  });
});

test("hides the error of a sensitive template", () => {
  const result = call([withMark(stringValue("{{ hunter2 }}"), "sensitive"), objectValue({})]);
  expect(result).toMatchObject({ error: expect.not.stringContaining("hunter2") });
});
