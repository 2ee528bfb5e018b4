import { expect, test } from "vitest";
import { EarlierChanges } from "./earlier-changes.ts";

test("does not count an instance as another change, however often it is planned", () => {
  const changes = new EarlierChanges();
  expect(changes.hasOthers("service nginx")).toBe(false);
  changes.announce("service nginx");
  changes.announce("service nginx");
  expect(changes.hasOthers("service nginx")).toBe(false);
  expect(changes.hasOthers("package nginx")).toBe(true);
  changes.announce("package nginx");
  expect(changes.hasOthers("service nginx")).toBe(true);
});
