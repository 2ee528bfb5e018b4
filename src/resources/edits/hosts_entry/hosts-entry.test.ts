import { expect, test } from "vitest";
import { createEditTester } from "../../framework/text/testing/edits.ts";
import { hostsEntryKind } from "./hosts-entry.ts";

const { edit, imported } = createEditTester(hostsEntryKind, { name: "db", addresses: ["10.0.0.1"] });

test.each([
  ["both families", "", { addresses: ["10.0.0.1", "fd00::1"] }, "10.0.0.1\tdb\nfd00::1\tdb\n"],
  ["other spellings", "FD00:0::01   DB # c\n", { addresses: ["fd00::1"] }, "unchanged"],
  ["an old line goes", "10.0.0.9 db\n10.0.0.1 db\n", {}, "10.0.0.1 db\n"],
  ["localhost stays", "127.0.0.1 db localhost # c\n", {}, "10.0.0.1\tdb\n127.0.0.1\tlocalhost # c\n"],
  [
    "localhost is nobody's alias",
    "127.0.0.1 db localhost\n",
    { aliases: [] },
    "10.0.0.1\tdb\n127.0.0.1\tlocalhost\n",
  ],
  ["other names and comments do not count", "10.0.0.1 db2 # db", {}, "10.0.0.1 db2 # db\n10.0.0.1\tdb\n"],
  ["aliases are exact", "10.0.0.1 db old # c\n", { aliases: ["sql"] }, "10.0.0.1\tdb sql # c\n"],
  ["absent", "10.0.0.1 web db\n::2 db\n", { state: "absent" }, "10.0.0.1\tweb\n"],
])("%s", (_, before, settings, after) => expect(edit(before, settings)).toBe(after));

test("an import reads addresses and aliases", () =>
  expect(imported("10.0.0.1 db sql\n", "/db")).toMatchObject({
    name: "db",
    addresses: ["10.0.0.1"],
    aliases: ["sql"],
  }));
