import { describe, expect, it } from "vitest";
import { SourceFile } from "../../../diagnostics/source.ts";
import { parseFile } from "../../../lang/hcl/parse/parse.ts";
import { at } from "../../../values/path.ts";
import { settingRange } from "./setting-source-range.ts";

const file = new SourceFile(
  "main.tf",
  `path = "/a"
environment = { A = "x", null = "y" }
steps = [{ port = 1 }, { port = 2 }]
ssh {
  address = "10.0.0.1"
  bastion {
    address = "first"
  }
  bastion {
    address = "second"
    port    = 99
  }
}
login {
  dynamic "bastion" {
    for_each = try([for hop in each.value.bastion : hop], [{ address = "third" }])
    content {
      address = bastion.value.address
    }
  }
}
`,
);
const { body } = parseFile(file);

type Steps = readonly (string | number | { readonly key: string })[];

const sourceTextAt = (...steps: Steps): string | undefined => {
  const range = settingRange(body, at(...steps));
  return range && file.text.slice(range.start, range.end);
};

describe("settingRange", () => {
  it.each<[title: string, steps: Steps, text: string | undefined]>([
    ["finds a top-level setting", ["path"], '"/a"'],
    ["finds a map element", ["environment", { key: "A" }], '"x"'],
    ["finds a map element whose key is a keyword", ["environment", { key: "null" }], '"y"'],
    [
      "falls back to the whole map for an element that is not in the source",
      ["environment", { key: "B" }],
      '{ A = "x", null = "y" }',
    ],
    ["finds an attribute of a list element", ["steps", 1, "port"], "2"],
    ["finds a setting in a nested block", ["ssh", "address"], '"10.0.0.1"'],
    ["finds a setting in the first repeated block", ["ssh", "bastion", 0, "address"], '"first"'],
    ["finds a setting in a later repeated block", ["ssh", "bastion", 1, "port"], "99"],
    ["falls back to the block for a missing setting", ["ssh", "bastion", 0, "port"], "bastion"],
    ["falls back to the parent block for a missing block", ["ssh", "bastion", 2, "port"], "ssh"],
    ["finds a setting in a dynamic block's collection", ["login", "bastion", 0, "address"], '"third"'],
    ["returns undefined for a missing top-level setting", ["mode"], undefined],
  ])("%s", (_, steps, text) => {
    expect(sourceTextAt(...steps)).toBe(text);
  });
});
