import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { anyAddress, anyIdentifier, fileAddress } from "./testing/addresses.ts";
import { formatUrn, type InstanceUrn, parseUrn } from "./urn.ts";

const pairs: readonly (readonly [string, InstanceUrn])[] = [
  [
    "urn:conn3x:default::.::conn3x_file::web__config",
    { namespace: "default", address: fileAddress(undefined) },
  ],
  [
    "urn:conn3x:default::.::conn3x_file::web__config@web1",
    { namespace: "default", address: fileAddress("web1") },
  ],
  [
    "urn:conn3x:default::.::conn3x_file::web__config@web1/a%20b",
    { namespace: "default", address: fileAddress("web1/a b") },
  ],
  [
    "urn:conn3x:default::.::conn3x_file::web__config@%21%27%28%29%2A-._~%22%0A%C3%BC",
    { namespace: "default", address: fileAddress("!'()*-._~\"\nü") },
  ],
  ["urn:conn3x:default::.::conn3x_file::web__config,0", { namespace: "default", address: fileAddress(0) }],
  ["urn:conn3x:default::.::conn3x_file::web__config@0", { namespace: "default", address: fileAddress("0") }],
  [
    "urn:conn3x:eu%3A%3A1::site@a%2Fb/inner,2::conn3x_file::web__config@x%3A%3Ay%40%2C%25",
    {
      namespace: "eu::1",
      address: fileAddress("x::y@,%", [
        { name: "site", key: "a/b" },
        { name: "inner", key: 2 },
      ]),
    },
  ],
];

describe("U7: a URN", () => {
  test.each(pairs)("is formatted and parsed as %s", (text, name) => {
    expect(formatUrn(name)).toBe(text);
    expect(parseUrn(text)).toEqual(name);
  });

  test.each([
    "",
    "conn3x_file.web__config",
    "urn:conn3x:",
    "urn:conn3x:default",
    "urn:conn3x:default::.::conn3x_file",
    "urn:conn3x:default::.::conn3x_file::",
    "urn:conn3x:default::::conn3x_file::web__config",
    "urn:conn3x:default::.::conn3x_file::web__config::more",
    "urn:conn3x:default::.::conn3x_file::web__config,",
    "urn:conn3x:default::.::conn3x_file::web__config,01",
    "urn:conn3x:default::.::conn3x_file::web__config,99999999999999999999",
    "urn:conn3x:default::.::conn3x_file::web__config@%",
    "urn:conn3x:default::.::conn3x_file::web__config@%ff",
    // This is a non-canonical encoding of "web1".
    "urn:conn3x:default::.::conn3x_file::web__config@%77eb1",
    "urn:conn3x:default::.::conn3x_file::web__config@a:b",
    "urn:other:default::.::conn3x_file::web__config",
    "URN:conn3x:default::.::conn3x_file::web__config",
  ])("cannot be parsed from %j", (text) => {
    expect(parseUrn(text)).toBeUndefined();
  });

  test("is unchanged after formatting and parsing, for any namespace and address", async () => {
    await fc.assert(
      fc.property(anyName, (name) => {
        expect(parseUrn(formatUrn(name))).toEqual(name);
      }),
    );
  });

  test("differs between different instances", async () => {
    await fc.assert(
      fc.property(anyName, anyName, (a, b) => {
        fc.pre(JSON.stringify(a) !== JSON.stringify(b));
        expect(formatUrn(a)).not.toBe(formatUrn(b));
      }),
    );
  });

  test("is only parsed from its canonical form", async () => {
    const fragment = fc
      .array(fc.constantFrom("::", ":", "@", ",", "/", "%", "%3A", "%3a", ".", "a", "0", "é"), {
        maxLength: 3,
      })
      .map((parts) => parts.join(""));
    // Random text is almost never a URN, so the fragments are inserted into a valid one.
    const edited = fc.tuple(anyName, fc.nat(), fragment).map(([name, position, inserted]) => {
      const text = formatUrn(name);
      const index = position % (text.length + 1);
      return text.slice(0, index) + inserted + text.slice(index);
    });
    await fc.assert(
      fc.property(edited, (text) => {
        const name = parseUrn(text);
        fc.pre(name !== undefined);
        expect(formatUrn(name)).toBe(text);
      }),
    );
  });
});

const anyName: fc.Arbitrary<InstanceUrn> = fc.record({
  namespace: fc.oneof(anyIdentifier, fc.stringMatching(/^[:@,/%. a]{1,6}$/)),
  address: anyAddress,
});
