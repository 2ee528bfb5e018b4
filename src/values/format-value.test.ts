import { describe, expect, it } from "vitest";
import { friendlyConstraintName, friendlyTypeName } from "./format-type.ts";
import { showType, showValue } from "./format-value.ts";
import { withMark } from "./marks.ts";
import { typeText } from "./testing/type-text.ts";
import { dynamicType, listOf, mapOf, objectOf, stringType, type Type, tupleOf } from "./type.ts";
import { listValue, nullValue, objectValue, stringValue, tupleValue, unknownValue } from "./value.ts";

describe("showValue", () => {
  it("matches the output of tofu console", () => {
    const value = objectValue({
      b: listValue(stringType, [stringValue('a"b')]),
      a: tupleValue([]),
      text: stringValue("x\ny"),
      none: nullValue(listOf(stringType)),
    });
    expect(showValue(value)).toBe(`{
  "a" = []
  "b" = tolist([
    "a\\"b",
  ])
  "none" = tolist(null) /* of string */
  "text" = <<-EOT
  x
  y
  EOT
}`);
  });

  it("prints placeholders for sensitive, ephemeral and unknown values", () => {
    expect(showValue(tupleValue([withMark(stringValue("s"), "sensitive"), unknownValue(stringType)]))).toBe(
      "[\n  (sensitive value),\n  (known after apply),\n]",
    );
    expect(showValue(withMark(stringValue("s"), "ephemeral"))).toBe("(ephemeral value)");
  });

  it("chooses a heredoc marker that does not occur in the string", () => {
    expect(showValue(stringValue("EOT\nEOT_"))).toBe("<<EOT__\nEOT\nEOT_\nEOT__");
  });
});

describe("showType", () => {
  // The expected strings are the output of `type(…)` in `tofu console`.
  it.each<[Type, string]>([
    [listOf(mapOf(dynamicType)), "list(map(dynamic))"],
    [objectOf({}), "object({})"],
    [
      listOf(listOf(objectOf({ a: stringType }))),
      "list(list(\n    object({\n        a: string,\n    }),\n))",
    ],
    [
      objectOf({ b: tupleOf([]), a: mapOf(tupleOf([stringType])) }),
      "object({\n    a: map(\n        tuple([\n            string,\n        ]),\n    ),\n    b: tuple([]),\n})",
    ],
  ])("formats the type of case %#", (type, text) => {
    expect(showType(type)).toBe(text);
  });
});

describe("types", () => {
  const type = objectOf({ b: mapOf(dynamicType), a: tupleOf([stringType]), "x y": stringType }, ["b"]);

  it("are formatted as type expressions", () => {
    expect(typeText(type)).toBe('object({a=tuple([string]),b=optional(map(any)),"x y"=string})');
  });

  it("have readable names for messages", () => {
    expect(friendlyTypeName(listOf(mapOf(stringType)))).toBe("list of map of string");
    expect(friendlyTypeName(dynamicType)).toBe("dynamic");
    expect(friendlyConstraintName(dynamicType)).toBe("any type");
    expect(friendlyConstraintName(listOf(dynamicType))).toBe("list of any single type");
    expect(friendlyTypeName(type)).toBe("object");
  });
});
