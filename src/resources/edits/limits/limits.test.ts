import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  checkStep,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { present, testObject } from "../../framework/testing/test-object.ts";
import { textFile } from "../../framework/text/testing/files.ts";
import { limitsKind as kind } from "./limits.ts";

const path = "/etc/security/limits.d/www.conf";
const rendered = "# Managed by Conn3x.\n@www soft nofile 8192\n";
const object = (values: PlainObject = {}) =>
  testObject(kind, { name: "www", domain: "@www", soft: { nofile: "8192" }, rendered, ...values });

test("reports an edited file as drift in the rendered attribute", () => {
  expect(observeObject(kind, object(), textFile("* hard core 0\n"))).toEqual(
    object({ rendered: "* hard core 0\n" }),
  );
});

test("imports the limits of the first domain and treats a hyphen as both soft and hard", () => {
  const file = textFile("@www - nofile 64 # comment\n@www hard core 0\nbob soft nproc 5\n");
  expect(observeObject(kind, testObject(kind, { name: "www", id: null }), file)).toMatchObject({
    domain: "@www",
    soft: { nofile: "64" },
    hard: { nofile: "64", core: "0" },
  });
});

test.each<[string, string | undefined, PlainObject, object[]]>([
  ["creates a missing file", undefined, {}, [{ do: "put", path, content: Buffer.from(rendered) }]],
  ["does not change an up-to-date file", rendered, {}, []],
  ["keeps externally managed content", "other\n", { rendered: null }, []],
  [
    "recreates a missing file even if its content is externally managed",
    undefined,
    { rendered: null },
    [{ content: Buffer.from(rendered) }],
  ],
])("%s", (_, text, values, operations) => {
  expect(
    buildApplyOperations(kind, { object: object(values), found: present(textFile(text)) }),
  ).toMatchObject(operations);
});

test("fails if nofile is above fs.nr_open", () => {
  const found = present({ ...textFile(undefined), maxOpenFiles: 4096 });
  expect(checkStep(kind, { object: object(), found })).toMatchObject([{ code: "open-files-limit-too-high" }]);
  expect(buildApplyOperations(kind, { object: object(), found })[0]).toMatchObject({
    do: "refuse",
    code: "open-files-limit-too-high",
  });
});

test("deletes the file if it exists", () => {
  expect(buildDeleteOperations(kind, { prior: object(), found: present(textFile(rendered)) })).toMatchObject([
    { purpose: `remove ${path}` },
  ]);
  expect(buildDeleteOperations(kind, { prior: object(), found: present(textFile(undefined)) })).toEqual([]);
});
