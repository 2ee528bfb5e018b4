import { expect, test } from "vitest";
import { prepareDirectory, readLocally } from "../../framework/testing/read-locally.ts";
import { readFileKind } from "./read-file.ts";

test("returns binary content only as Base64, and nothing for a missing file", () => {
  const root = prepareDirectory("printf '\\377' >binary");
  expect(readLocally(readFileKind, { path: `${root}/binary`, sensitive: false })).toMatchObject({
    exists: true,
    content: null,
    content_base64: "/w==",
  });
  expect(readLocally(readFileKind, { path: `${root}/missing` })).toMatchObject({
    exists: false,
    content_base64: null,
  });
});

test("puts a secret only into the sensitive attributes", () => {
  const path = `${prepareDirectory("printf abc >secret")}/secret`;
  expect(readLocally(readFileKind, { path, sensitive: true })).toMatchObject({
    content: null,
    content_base64: null,
    sensitive_content: "abc",
  });
});
