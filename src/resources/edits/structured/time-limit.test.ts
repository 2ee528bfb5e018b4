import { expect, test } from "vitest";
import { EditError } from "../../framework/text/text-file.ts";
import { runWithTimeLimit } from "./edit.ts";

test("aborts an endless loop and still runs later calls", () => {
  const endless = () => {
    for (;;);
  };
  expect(() => runWithTimeLimit(endless, 0.01)).toThrow(EditError);
  expect(runWithTimeLimit(() => 1)).toBe(1);
});
