import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import { present, testObject } from "../../framework/testing/test-object.ts";
import { httpRequestKind as kind } from "./http-request.ts";

const url = "http://localhost/flags/a";
const object = (settings: PlainObject = {}) => testObject(kind, { url, body: '{"on":true}', ...settings });

const found = (body: string) => ({ body, canonical: body });

const read = (body: string, status: number, settings?: PlainObject) =>
  kind.facts.parse(encodeResponse({ stdout: `${body}\n${status}`, status: "0", stderr: "" }), [
    kind.facts.subject(object(settings)),
  ])[0];

// RFC 9110, section 15: only 404 and 410 mean that the resource does not exist.
test.each([
  [200, present(found('{"on":true}'))],
  [404, present(null)],
  [410, present(null)],
  [301, { state: "unreadable" }],
  [401, { state: "unreadable" }],
  [503, { state: "unreadable" }],
])("interprets the status %i", (status, expected) => {
  expect(read('{"on":true}', status)).toMatchObject(expected);
});

test("selects the object inside a wrapper", () => {
  expect(read('{"data":{"on":true}}', 200, { select: "data" })).toEqual(present(found('{"on":true}')));
});

test("does not report keys that the server adds as drift", () => {
  expect(kind.observe(found('{"id":7,"on":true}'), object())).toEqual(object());
});

test.each<[string, PlainObject, string | null, string[]]>([
  ["an object that is up to date", {}, '{"id":7,"on":true}', []],
  ["an object that differs", {}, '{"on":false}', [`PUT ${url}`]],
  ["an absent object", {}, null, [`PUT ${url}`]],
  [
    "an absent object with create_url",
    { create_url: "http://localhost/flags" },
    null,
    ["POST http://localhost/flags"],
  ],
  ["an externally managed body", { body: null, drift: { mode: null, ignore: ["body"] } }, '{"on":false}', []],
])("chooses the request for %s", (_, settings, current, requests) => {
  const operations = kind.operate(
    object(settings),
    present(current === null ? null : found(current)),
    object(),
  );
  expect(operations).toMatchObject(requests.map((written) => ({ written })));
});

test("deletes only an object that exists", () => {
  expect(kind.remove(object(), present(found("{}")))).toMatchObject([{ written: `DELETE ${url}` }]);
  expect(kind.remove(object(), present(null))).toEqual([]);
});
