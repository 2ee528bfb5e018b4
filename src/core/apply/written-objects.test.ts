import { expect, test } from "vitest";
import { kinds } from "../../resources/index.ts";
import { createCanonicalNames } from "../read/canonical-names.ts";
import type { AnyStepImplementation } from "../read/step-facts.ts";
import { createWrittenObjects } from "./written-objects.ts";

const file = kinds.get("conn3x_file") as AnyStepImplementation;
const command = kinds.get("conn3x_command") as AnyStepImplementation;
const object = (path: string, revision: string) => ({ path, id: path, revision });

test("attributes an object that was written with a different revision to another instance", () => {
  const objects = createWrittenObjects();
  objects.recordWrite("h", file, object("/a", "new"));
  expect(objects.isWrittenByAnother("h", file, object("/a", "old"))).toBe(true);
  expect(objects.isWrittenByAnother("h", file, object("/a", "new"))).toBe(false);
  expect(objects.isWrittenByAnother("h", file, object("/b", "old"))).toBe(false);
  expect(objects.isWrittenByAnother("g", file, object("/a", "old"))).toBe(false);
});

test("forgets an object after it is removed", () => {
  const objects = createWrittenObjects();
  objects.recordWrite("h", file, object("/a", "new"));
  objects.recordRemoval("h", file, object("/a", "new"));
  expect(objects.isWrittenByAnother("h", file, object("/a", "old"))).toBe(false);
});

test("does not track commands, which have no object on the host", () => {
  const objects = createWrittenObjects();
  objects.recordWrite("h", command, { run: "true", id: "true", revision: "new" });
  expect(objects.isWrittenByAnother("h", command, { run: "true", id: "true", revision: "old" })).toBe(false);
});

test("recognises an object under an alias of its path", () => {
  const names = createCanonicalNames();
  const objects = createWrittenObjects(names);
  objects.recordWrite("h", file, object("/run/a", "new"));
  const old = object("/var/run/a", "old");
  expect(objects.isWrittenByAnother("h", file, old)).toBe(false);
  names.record("h", { "/var/run/a": "/run/a" });
  expect(objects.isWrittenByAnother("h", file, old)).toBe(true);
  expect(objects.isWrittenByAnother("g", file, old)).toBe(false);
  const line = kinds.get("conn3x_line") as AnyStepImplementation;
  names.record("h", { "/var/run/l": "/run/l" });
  objects.recordWrite("h", line, object("/run/l:^a", "new"));
  expect(objects.isWrittenByAnother("h", line, object("/var/run/l:^a", "old"))).toBe(true);
});
