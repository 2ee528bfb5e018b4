import { expect, test } from "vitest";
import { toObjectRequest } from "../../framework/hook-requests.ts";
import { buildApplyOperations, buildDeleteOperations } from "../../framework/step-lifecycle.ts";
import { present, testObject } from "../../framework/testing/test-object.ts";
import { createEditTester } from "../../framework/text/testing/edits.ts";
import { textFile } from "../../framework/text/testing/files.ts";
import { hostsEntryKind } from "./hosts-entry.ts";

const { edit, imported, planned } = createEditTester(hostsEntryKind, { name: "db", addresses: ["10.0.0.1"] });

test.each([
  [
    "writes one line each for an IPv4 and an IPv6 address",
    "",
    { addresses: ["10.0.0.1", "fd00::1"] },
    "10.0.0.1\tdb\nfd00::1\tdb\n",
  ],
  [
    "accepts equivalent spellings of names and addresses",
    "FD00:0::01   DB # c\n",
    { addresses: ["fd00::1"] },
    "unchanged",
  ],
  ["removes a line with an outdated address", "10.0.0.9 db\n10.0.0.1 db\n", {}, "10.0.0.1 db\n"],
  [
    "keeps localhost when it shares a line with the name",
    "127.0.0.1 db localhost # c\n",
    {},
    "10.0.0.1\tdb\n127.0.0.1\tlocalhost # c\n",
  ],
  [
    "does not remove localhost as an extra alias",
    "127.0.0.1 db localhost\n",
    { aliases: [] },
    "10.0.0.1\tdb\n127.0.0.1\tlocalhost\n",
  ],
  ["does not match longer names or comments", "10.0.0.1 db2 # db", {}, "10.0.0.1 db2 # db\n10.0.0.1\tdb\n"],
  [
    "replaces the existing aliases with the configured ones",
    "10.0.0.1 db old # c\n",
    { aliases: ["sql"] },
    "10.0.0.1\tdb sql # c\n",
  ],
  [
    "removes the name from all lines if its state is absent",
    "10.0.0.1 web db\n::2 db\n",
    { state: "absent" },
    "10.0.0.1\tweb\n",
  ],
])("%s", (_, before, settings, after) => expect(edit(before, settings)).toBe(after));

test.each([
  ["127.0.1.1 other SQL\n", 1],
  ["10.0.0.1 sql\n", 0],
  ["fd00::1 sql\n", 0],
  ["127.0.1.1 db sql\n", 0],
  ["127.0.1.1 sql2 # sql\n", 0],
])("checks whether %j overrides an alias", (text, warnings) =>
  expect(planned(text, { aliases: ["sql"] })).toHaveLength(warnings),
);

test("imports the addresses and aliases", () =>
  expect(imported("10.0.0.1 db sql\n", "/db")).toMatchObject({
    name: "db",
    addresses: ["10.0.0.1"],
    aliases: ["sql"],
  }));

test.each([
  ["10.0.0.9 db sql\n", "10.0.0.1\tdb sql\n", ""],
  ["10.0.0.9 web db sql\n", "10.0.0.1\tdb\n10.0.0.9\tweb sql\n", "10.0.0.9\tweb sql\n"],
  ["127.0.0.1 db localhost\n", "10.0.0.1\tdb\n127.0.0.1\tlocalhost\n", "127.0.0.1\tlocalhost\n"],
])("moves and removes only the name's own aliases in %j if the step omits them", (before, moved, removed) => {
  const unset = Object.fromEntries(Object.keys(hostsEntryKind.schema.attributes).map((name) => [name, null]));
  const entry = { ...unset, id: "db", name: "db", addresses: ["10.0.0.1"] };
  const found = { state: "present", facts: textFile(before) } as const;
  expect(buildApplyOperations(hostsEntryKind, { object: entry, found, prior: entry })).toMatchObject([
    { content: Buffer.from(moved) },
  ]);
  expect(buildDeleteOperations(hostsEntryKind, { prior: entry, found })).toMatchObject([
    { content: Buffer.from(removed) },
  ]);
});

test("leaves an alias in place if another step declares it as its name", () => {
  const entry = testObject(hostsEntryKind, { id: "db", name: "db", addresses: ["10.0.0.1"] });
  const keys = hostsEntryKind.occupies.claims!({
    ...toObjectRequest(hostsEntryKind, { ...entry, name: "SQL" }),
    realNames: undefined,
  }).map(({ key }) => key);
  const ownership = { created: [], kept: keys };
  const found = present(textFile("10.0.0.9 db sql\n"));
  expect(
    buildApplyOperations(hostsEntryKind, { object: entry, found, prior: entry, ownership }),
  ).toMatchObject([{ content: Buffer.from("10.0.0.1\tdb\n10.0.0.9\tsql\n") }]);
  expect(buildDeleteOperations(hostsEntryKind, { prior: entry, found, ownership })).toMatchObject([
    { content: Buffer.from("10.0.0.9\tsql\n") },
  ]);
});
