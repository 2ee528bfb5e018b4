import { expect, test } from "vitest";
import { EditError } from "../../framework/text/text-file.ts";
import { withinTime } from "./edit.ts";

test("aborts an endless loop and still runs later calls", () => {
  const endless = () => {
    for (;;);
  };
  expect(() => withinTime(endless, 0.01)).toThrow(EditError);
  expect(withinTime(() => 1)).toBe(1);
});
