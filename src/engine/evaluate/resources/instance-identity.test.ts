import { describe, expect, test } from "vitest";
import { createScope } from "../../../lang/eval/scope.ts";
import { parseTestExpression } from "../../../lang/eval/testing.ts";
import { dynamicType } from "../../../values/type.ts";
import { nullValue, numberValue, objectValue, stringValue, type Value } from "../../../values/value.ts";
import { expandResource, getHostKey, type InstanceExpansion } from "./instance-expansion.ts";
import { getInstanceSubject } from "./instance-identity.ts";

const { file, start, end } = parseTestExpression("null");
const range = { file, start, end };
const resource = (ownKeys: boolean) => ({
  type: "conn3x_file",
  name: "web__a",
  address: "conn3x_file.web__a",
  forEach: parseTestExpression("hosts"),
  count: undefined,
  body: { items: [], ...range },
  dependsOn: [],
  lifecycle: undefined,
  origin: { circuit: "web", member: "a", role: "step" as const, kind: "file", ownKeys },
  range,
});

/** Builds the `each.value` that the compiler generates for a step with its own `for_each`. */
const pair = (host: Value, key: Value): Value =>
  objectValue({ host: objectValue({ name: host }), key, value: nullValue(dynamicType) });

function expandEntries(ownKeys: boolean, entries: Readonly<Record<string, Value>>): InstanceExpansion {
  const scope = createScope({ hosts: objectValue(entries) });
  return expandResource(resource(ownKeys), scope).expansion!;
}

describe("determining the host and own key of an instance", () => {
  // The host and own key must come from the entry's value, because parsing the instance key could give a different
  // result.
  test.each<[string, boolean, string, Value, object | undefined]>([
    [
      "uses the instance key as the host if the step has no for_each",
      false,
      "h1",
      objectValue({}),
      { host: "h1", own: undefined },
    ],
    [
      "supports an own key that contains a slash",
      true,
      "h1/a/b",
      pair(stringValue("h1"), stringValue("a/b")),
      { host: "h1", own: "a/b" },
    ],
    [
      "supports an empty own key",
      true,
      "h1/",
      pair(stringValue("h1"), stringValue("")),
      { host: "h1", own: "" },
    ],
    [
      "converts a numeric host name and key to strings",
      true,
      "1/0",
      pair(numberValue(1), numberValue(0)),
      { host: "1", own: "0" },
    ],
    [
      "prefers the entry's value to the instance key",
      true,
      "x",
      pair(stringValue("h2"), stringValue("y")),
      { host: "h2", own: "y" },
    ],
    [
      "returns undefined if the entry is not a host and key pair",
      true,
      "h1/x",
      nullValue(dynamicType),
      undefined,
    ],
  ])("%s", (_, ownKeys, key, value, expected) => {
    expect(getHostKey(expandEntries(ownKeys, { [key]: value }), key)).toEqual(expected);
  });

  test.each([
    ["a step whose for_each was removed", resource(false), "h1/x", "h1", "x"],
    ["a step whose for_each was added", resource(true), "h1", "h1", undefined],
    ["a step that was removed", undefined, "h1/x/y", "h1", "x/y"],
  ])("parses the stored instance key for %s", (_, configured, key, host, ownKey) => {
    const subject = getInstanceSubject(configured, "conn3x_file.web__a", key, expandEntries(true, {}));
    expect([subject.circuit, subject.member, subject.host, subject.ownKey]).toEqual([
      "web",
      "a",
      host,
      ownKey,
    ]);
  });

  test("returns no host or circuit for a plain resource block", () => {
    const { host, circuit } = getInstanceSubject(
      { ...resource(false), origin: undefined },
      "conn3x_file.web__a",
      "h1/x",
    );
    expect([host, circuit]).toEqual([undefined, undefined]);
  });
});
