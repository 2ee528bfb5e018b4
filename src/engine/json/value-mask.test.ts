import { expect, test } from "vitest";
import { toRedactedJson } from "../../cli/json/value-json.ts";
import { withMark } from "../../values/marks.ts";
import { numberType, stringType } from "../../values/type.ts";
import {
  listValue,
  nullValue,
  numberValue,
  objectValue,
  stringValue,
  unknownValue,
} from "../../values/value.ts";
import { exactJson } from "./exact-json.ts";
import { sensitiveMask, unknownMask } from "./value-mask.ts";

const value = objectValue({
  plain: stringValue("<a>"),
  secret: withMark(stringValue("s"), "sensitive"),
  later: unknownValue(stringType),
  none: nullValue(stringType),
  list: listValue(numberType, [numberValue(1), unknownValue(numberType)]),
});

// The expected masks come from an OpenTofu 1.12.6 plan of a `terraform_data` resource with this input.
test("sets true at sensitive or unknown paths and omits the other attributes", () => {
  expect(sensitiveMask(value)).toEqual({ secret: true, list: [false, false] });
  expect(unknownMask(value)).toEqual({ later: true, list: [false, true] });
  expect(unknownMask(stringValue("known"))).toEqual({});
  expect(sensitiveMask(nullValue(stringType))).toBe(false);
});

test("includes sensitive values in exact JSON and masks them in displayed JSON", () => {
  expect(exactJson(value)).toBe('{"list":[1,null],"none":null,"plain":"\\u003ca\\u003e","secret":"s"}');
  expect(exactJson(numberValue(2n ** 70n))).toBe("1180591620717411303424");
  expect(toRedactedJson(value)).toEqual({
    plain: "<a>",
    secret: "(sensitive value)",
    later: null,
    none: null,
    list: [1, null],
  });
  expect(toRedactedJson(numberValue(2n ** 70n))).toBe("1180591620717411303424");
});
