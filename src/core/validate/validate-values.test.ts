import { describe, expect, test } from "vitest";
import { createSessionPool } from "../../host/ssh/session-pool.ts";
import { kinds } from "../../resources/index.ts";
import { fromPlain, type Plain } from "../../values/plain-data.ts";
import {
  type AttributeSchema,
  number,
  schemaType,
  string,
  stringList,
  stringMap,
} from "../../values/schema/schema.ts";
import { stringType } from "../../values/type.ts";
import { unknownValue } from "../../values/value.ts";
import { createProvider } from "../create-provider.ts";
import { findValueError } from "./validate-values.ts";

const plain = { optional: true, description: "" } as const;
const text = string(plain);

const problem = (attribute: AttributeSchema, value: Plain) =>
  findValueError(attribute, fromPlain(value, attribute.type), [{ attribute: "x" }])?.detail;

describe("findValueError", () => {
  test("accepts null unless the setting is required", () => {
    expect(problem(text, null)).toBeUndefined();
    expect(problem(string({ required: true, description: "" }), null)).toBe(
      "x is required, but its value is null.",
    );
  });

  test("rejects null in a list but accepts it in a map", () => {
    expect(problem(stringList(plain), ["a", null])).toBe("x[1] must not be null.");
    expect(problem(stringMap(plain), { a: null })).toBeUndefined();
  });

  test("rejects NUL characters unless the setting allows any character", () => {
    const refused = "must not contain a NUL character (\\u0000).";
    expect(problem(text, "a\0b")).toBe(`x ${refused}`);
    expect(problem(string({ ...plain, anyCharacter: true }), "a\0b")).toBeUndefined();
    expect(problem(stringList(plain), ["a", "\0"])).toBe(`x[1] ${refused}`);
    expect(problem(stringMap(plain), { a: "\0" })).toBe(`x["a"] ${refused}`);
    expect(problem(stringMap(plain), { "\0": "a" })).toBe(
      "x must not contain a NUL character (\\u0000) in its keys.",
    );
  });

  test.each([9007199254740993n, 10n ** 400n, -(10n ** 400n)])(
    "rejects the number %s as too large",
    (value) => {
      expect(problem(number(plain), value)).toBe("x is too large to be represented as a number.");
      expect(problem(number(plain), 1.5)).toBeUndefined();
    },
  );

  test("accepts an unknown value", () => {
    expect(findValueError(text, unknownValue(stringType), [])).toBeUndefined();
  });
});

describe.each([...kinds])("%s", (type, { schema }) => {
  const provider = createProvider({ sessions: createSessionPool() });
  const absent = (name: string): Plain => (schema.blocks[name]?.repeated ? [] : null);
  const names = [...Object.keys(schema.attributes), ...Object.keys(schema.blocks)];
  const reported = (settings: Readonly<Record<string, Plain>>) => {
    const unset = Object.fromEntries(names.map((name) => [name, absent(name)]));
    const config = fromPlain({ ...unset, ...settings }, schemaType(schema));
    return provider.validateResourceConfig(type, config);
  };
  const lists = Object.entries(schema.attributes).filter(([, { type: of }]) => of.kind === "list");
  const needed = Object.entries(schema.attributes).filter(([, { required }]) => required);

  test("reports the path of a required setting or list element that is null", () => {
    expect(reported({}).map(({ attribute }) => attribute)).toEqual(
      expect.arrayContaining(needed.map(([name]) => [{ attribute: name }])),
    );
    for (const [name] of lists) {
      expect(reported({ [name]: [null] })).toContainEqual(
        expect.objectContaining({ attribute: [{ attribute: name }, { index: 0 }] }),
      );
    }
  });
});
