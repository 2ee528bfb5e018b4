import { expect, test } from "vitest";
import { kinds } from "../../../resources/index.ts";
import { change } from "../testing/plan-builders.ts";
import { objectTitle } from "./step-title.ts";

const steps = [...kinds.values()].filter(({ role }) => role === "step").map(({ name }) => name);

test.each(steps)(
  "shows only the kind name %s if the object exists neither before nor after the change",
  (kind) => {
    expect(objectTitle(change({ kind, decision: { action: "none" } }))).toBe(kind);
  },
);
