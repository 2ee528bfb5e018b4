import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { JsonScanner } from "../../../src/values/json/json-scanner.ts";
import { JsonSyntaxError } from "../../../src/values/json/json-syntax-error.ts";

/** Reads the next value recursively, using only the scanner's methods. */
function scanValue(scanner: JsonScanner): unknown {
  switch (scanner.kind()) {
    case "object": {
      const entries: [string, unknown][] = [];
      scanner.object((name) => entries.push([name, scanValue(scanner)]));
      return Object.fromEntries(entries);
    }
    case "array": {
      const elements: unknown[] = [];
      scanner.array(() => elements.push(scanValue(scanner)));
      return elements;
    }
    case "string":
      return scanner.string();
    case "number":
      return Number(scanner.number());
    default:
      return scanner.word();
  }
}

function read(text: string): unknown {
  const scanner = new JsonScanner(text);
  const value = scanValue(scanner);
  scanner.finish();
  return value;
}

function tryNativeParse(text: string): { readonly value: unknown } | undefined {
  try {
    return { value: JSON.parse(text) };
  } catch {
    return undefined;
  }
}

const anyIndent = fc.constantFrom(undefined, 2);

test("parses valid JSON to the same value as JSON.parse", async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), anyIndent, (value, indent) => {
      const text = JSON.stringify(value, null, indent);
      expect(read(`  ${text}\n`)).toEqual(JSON.parse(text));
    }),
  );
});

test("rejects exactly the input that JSON.parse rejects", async () => {
  const unit = fc.constantFrom(...'{}[]:,"\\ /ua10-.eE+', "true", "null", "\n", "\t", "\u0000", "\u00a0");
  await fc.assert(
    fc.property(fc.string({ unit }), (text) => {
      const expected = tryNativeParse(text);
      if (expected === undefined) expect(() => read(text)).toThrow(JsonSyntaxError);
      else expect(read(text)).toEqual(expected.value);
    }),
    { numRuns: 5000 },
  );
});

test("validates exactly the edited documents that JSON.parse accepts", async () => {
  const member = fc.oneof(
    fc.constantFrom(null, true, 'a"\\\n\u0001'),
    fc.string(),
    fc.jsonValue({ maxDepth: 2 }),
  );
  const inserted = fc.constantFrom("", ...'{}[]:,"\\ u0x\n\t');
  const edit = fc.record({ at: fc.nat(), removed: fc.nat(1), inserted });
  await fc.assert(
    fc.property(fc.dictionary(fc.string(), member), anyIndent, edit, (object, indent, change) => {
      const whole = JSON.stringify(object, null, indent);
      const at = change.at % whole.length;
      const text = whole.slice(0, at) + change.inserted + whole.slice(at + change.removed);
      const validate = () => {
        const scanner = new JsonScanner(text);
        const source = scanner.validated();
        scanner.finish();
        return source;
      };
      if (tryNativeParse(text) === undefined) expect(validate).toThrow(JsonSyntaxError);
      else expect(validate()).toBe(text.trim());
    }),
    { numRuns: 3000 },
  );
});

test("validates an object with many members and a string with many escape sequences", () => {
  const members = Array.from({ length: 1000 }, (_, i) => [`k${i}`, i === 1 ? "\n".repeat(500_000) : null]);
  const text = JSON.stringify(Object.fromEntries(members));
  expect(new JsonScanner(text).validated().length).toBe(text.length);
});

test("stops at the end of a value when skipping it", async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), anyIndent, (value, indent) => {
      const text = JSON.stringify(value, null, indent);
      const scanner = new JsonScanner(`${text} `);
      expect(scanner.raw()).toBe(text);
      expect(scanner.end).toBe(text.length);
      scanner.finish();
    }),
  );
});

test("reads UTF-8 like a string, wherever a token crosses the end of the window", async () => {
  const anyValue = fc.jsonValue({ stringUnit: "grapheme" });
  await fc.assert(
    fc.property(anyValue, anyIndent, fc.nat(60), fc.nat(3), (value, indent, inside, cut) => {
      const whole = JSON.stringify([value, value], null, indent);
      const text = " ".repeat(2 ** 16 - inside) + whole;
      const scan = () => new JsonScanner(Buffer.from(text));
      expect(scanValue(scan())).toEqual(JSON.parse(text));
      expect(scan().validated()).toBe(whole);
      expect(() => new JsonScanner(Buffer.from(text).subarray(0, -1 - cut)).skip()).toThrow(JsonSyntaxError);
    }),
  );
});

test("reports the source offsets of keys and values", () => {
  const scanner = new JsonScanner(' { "k\\n" : [ 1 , "x" ] } ');
  scanner.object((key, start, end) => {
    expect([key, start, end]).toEqual(["k\n", 3, 8]);
    expect(scanner.position).toBe(11);
    expect(scanner.raw()).toBe('[ 1 , "x" ]');
    expect(scanner.end).toBe(22);
  });
  expect(scanner.end).toBe(24);
});

describe("a syntax error reports the expected token and its offset", () => {
  test.each([
    ['{"a": x}', "value", 6, 6],
    ["{a: 1}", "key", 1, 1],
    ['{"a" 1}', "colon", 5, 5],
    ['{"a": 1 "b"}', "itemOrEndOfObject", 8, 8],
    ["[1 2]", "itemOrEndOfArray", 3, 3],
    ['["ab', "closingQuote", 4, 1],
    ['["a\nb"]', "closingQuote", 3, 1],
    ['["a\\q"]', "escape", 3, 3],
    ['["a\\u12g4"]', "escape", 3, 3],
    ["1 2", "end", 2, 2],
    ["[".repeat(501), "lessNesting", 500, 500],
  ])("%j", (text, expected, at, start) => {
    expect(() => read(text)).toThrow(expect.objectContaining({ expected, at, start }));
  });
});
