import { expect, test } from "vitest";
import { mayStartOrStop } from "./batch-rules.ts";

test.for([
  [true, true],
  [false, true],
  [null, false],
])("a step with running = %s makes the next step wait: %s", ([running, waits]) => {
  expect(mayStartOrStop({ running })).toBe(waits);
});
