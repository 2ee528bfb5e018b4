import { expect, test } from "vitest";
import type { Claim } from "./claim.ts";
import { getKeyPath, pathKey, propertyKey } from "./key.ts";
import { isOverridden } from "./overrides.ts";

const owner = (path: string) => propertyKey(pathKey(path), "owner");
const recursive = { key: owner("/app"), scope: "recursive" } as const;

test.each<[string, Partial<Claim>, boolean]>([
  ["sets it", {}, true],
  ["only needs it", { role: "needs" }, false],
  ["also delivers it", { role: "delivers" }, false],
  ["sets another property", { key: propertyKey(pathKey("/app/var/log"), "mode") }, false],
  ["sets it for a parent", { key: owner("/app") }, false],
  ["sets it recursively", recursive, true],
  ["sets it recursively in a sibling", { ...recursive, key: owner("/app/va") }, false],
  ["sets another property recursively", { ...recursive, key: propertyKey(pathKey("/app"), "mode") }, false],
  ["excepts the file", { ...recursive, except: (key) => getKeyPath(key) === "/app/var/log" }, false],
])("the owner of a delivered file, if a later step %s", (_, claim, expected) => {
  const key = owner("/app/var/log");
  expect(isOverridden(key, [{ key, role: "sets", setting: "owner", ...claim }])).toBe(expected);
});
