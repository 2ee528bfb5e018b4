import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { present, testObject } from "../../framework/testing/test-object.ts";
import { textFile } from "../../framework/text/testing/files.ts";
import { limitsKind as kind } from "./limits.ts";

const path = "/etc/security/limits.d/www.conf";
const rendered = "# Managed by Conn3x.\n@www soft nofile 8192\n";
const object = (values: PlainObject = {}) =>
  testObject(kind, { name: "www", domain: "@www", soft: { nofile: "8192" }, rendered, ...values });

test("reports an edited file as drift in the rendered attribute", () => {
  expect(kind.observe(textFile("* hard core 0\n"), object())).toEqual(
    object({ rendered: "* hard core 0\n" }),
  );
});

test("imports the limits of the first domain and treats a hyphen as both soft and hard", () => {
  const file = textFile("@www - nofile 64 # comment\n@www hard core 0\nbob soft nproc 5\n");
  expect(kind.observe(file, testObject(kind, { name: "www", id: null }))).toMatchObject({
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
  expect(kind.operate(object(values), present(textFile(text)))).toMatchObject(operations);
});

test("fails if nofile is above fs.nr_open", () => {
  const found = present({ ...textFile(undefined), maxOpenFiles: 4096 });
  expect(kind.planCheck!(object(), found)).toMatchObject([{ code: "open-files-limit-too-high" }]);
  expect(kind.operate(object(), found)[0]).toMatchObject({ do: "refuse", code: "open-files-limit-too-high" });
});

test("deletes the file if it exists", () => {
  expect(kind.remove(object(), present(textFile(rendered)))).toMatchObject([{ purpose: `remove ${path}` }]);
  expect(kind.remove(object(), present(textFile(undefined)))).toEqual([]);
});
