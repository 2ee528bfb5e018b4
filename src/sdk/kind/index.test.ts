import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import * as api from "./index.ts";

const read = (path: string): string => readFileSync(join(import.meta.dirname, path), "utf8");
const [, section = ""] = read("../../../docs/reference/kind-api.md").split("\n## Exports\n");

/** Returns the sorted names in one column of the reference's table. */
const listDocumented = (column: number): readonly string[] =>
  section
    .split("\n")
    .flatMap((row) => row.split("|")[column]?.match(/(?<=`)\w+(?=`)/g) ?? [])
    .sort();

test("exports exactly the values that the reference lists", () => {
  expect(Object.keys(api).sort()).toEqual(listDocumented(2));
});

// Types do not exist at run time, so the module must be a single list of names that this test can read.
test("exports exactly the types that the reference lists", () => {
  const [, list = ""] = /^\/\*\*.*?\*\/\nexport \{([^}]*)\} from "[^"]+";\n$/s.exec(read("index.ts")) ?? [];
  expect(list.match(/(?<=\btype )[^,]+/g)?.sort()).toEqual(listDocumented(3));
});
