import { expect, test } from "vitest";
import { kinds } from "../../../resources/index.ts";
import { change } from "../testing/planned.ts";
import { objectTitle } from "./subject.ts";

const steps = [...kinds.values()].filter(({ role }) => role === "step").map(({ name }) => name);

test.each(steps)("names only the kind %s if the object exists neither before nor after", (kind) => {
  expect(objectTitle(change({ kind, decision: { action: "none" } }))).toBe(kind);
});
