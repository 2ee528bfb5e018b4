import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { withDefaults } from "../../framework/hook-requests.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { present, testObject } from "../../framework/testing/test-object.ts";
import { httpRequestKind as kind } from "./http-request.ts";

const url = "http://localhost/flags/a";
const object = (settings: PlainObject = {}) => testObject(kind, { url, body: '{"on":true}', ...settings });

const found = (body: string) => ({ body, canonical: body });

const read = (body: string, status: number, settings?: PlainObject) =>
  kind.read.query.parse(encodeResponse({ stdout: `${body}\n${status}`, status: "0", stderr: "" }), [
    kind.read.query.subject(withDefaults(kind, object(settings))),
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
  expect(observeObject(kind, object(), found('{"id":7,"on":true}'))).toEqual(object());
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
  const operations = buildApplyOperations(kind, {
    object: object(settings),
    found: present(current === null ? null : found(current)),
    prior: object(),
  });
  expect(operations).toMatchObject(requests.map((written) => ({ written })));
});

test("deletes only an object that exists", () => {
  expect(buildDeleteOperations(kind, { prior: object(), found: present(found("{}")) })).toMatchObject([
    { written: `DELETE ${url}` },
  ]);
  expect(buildDeleteOperations(kind, { prior: object(), found: present(null) })).toEqual([]);
});
