import { describe, expect, test } from "vitest";
import { ownObject } from "../../model/created-keys.ts";
import { type ResourceSchema, string } from "../../values/schema/schema.ts";
import { stringValue } from "../../values/value.ts";
import {
  decodePlanned,
  encodePlanned,
  extractRemovedPrivateData,
  privateDataForCreate,
  privateDataForDelete,
} from "./planned-private-data.ts";
import { decodePrivate, encodePrivate, noPrivateData, type PrivateData } from "./private-data.ts";

const schema: ResourceSchema = {
  version: 0,
  description: "A test object.",
  attributes: { mode: string({ optional: true, description: "A mode." }) },
  blocks: {},
};

const toText = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

const persistent: PrivateData = {
  applied: new Map([["mode", stringValue("0644")]]),
  created: [ownObject, ["key file:a", "key:b"]],
  machine: { id: "m1" },
  readAt: "web1:22",
  secrets: new Map([["password", "hash"]]),
  exact: new Map([["path", "/a"]]),
  unsettled: true,
  claimed: ["mode"],
  imported: true,
};

describe("the two codecs", () => {
  test("keep the format of existing states", () => {
    expect(toText(encodePrivate(schema, persistent))).toBe(
      '{"applied":{"mode":"0644"},"claimed":["mode"],"created":[[],["key file:a","key:b"]],"exact":{"path":"/a"},' +
        '"imported":true,"machine":"m1","read_at":"web1:22","secrets":{"password":"hash"},"unsettled":true}',
    );
    expect(encodePrivate(schema, noPrivateData)).toHaveLength(0);
    expect(encodePlanned(schema, persistent, {})).toEqual(encodePrivate(schema, persistent));
  });

  test("each decode only their own part", () => {
    const planned = { creating: "/a", begun: true, replaced: Buffer.from("{}"), shown: ["curl"] };
    const bytes = encodePlanned(schema, persistent, planned);
    expect(decodePlanned(bytes)).toEqual(planned);
    expect(decodePrivate(schema, bytes)).toEqual(persistent);
  });

  test.each(["", "not JSON", "[]", '{"creating":1,"shown":[1]}'])("treat %j as empty", (text) => {
    expect(decodePlanned(Buffer.from(text))).toEqual({});
    expect(decodePrivate(schema, Buffer.from(text))).toEqual(noPrivateData);
  });
});

describe("a planned create", () => {
  const interrupted = privateDataForCreate(schema, new Uint8Array(), "/a", false);

  test("passes the private data of a replaced object to its delete", () => {
    const old = encodePrivate(schema, persistent);
    expect(toText(extractRemovedPrivateData(privateDataForCreate(schema, old, "/b", false)))).toBe(
      toText(old),
    );
  });

  test("owns an existing object only if an interrupted run was creating the same object", () => {
    expect(toText(privateDataForCreate(schema, interrupted, "/a", true))).toBe(
      '{"begun":true,"created":[[]],"creating":"/a"}',
    );
    expect(toText(privateDataForCreate(schema, interrupted, "/b", true))).toBe('{"creating":"/b"}');
  });

  test("keeps its origin when it was interrupted and the object is then deleted", () => {
    expect(toText(extractRemovedPrivateData(privateDataForDelete(schema, interrupted)))).toBe(
      '{"created":[[]]}',
    );
  });
});
