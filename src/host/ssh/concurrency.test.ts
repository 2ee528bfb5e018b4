import { expect, test } from "vitest";
import { retain } from "./concurrency.ts";

test("closes a shared resource once after its last user releases it, and ignores repeated releases", () => {
  const shared = { users: 0 };
  let ended = 0;
  const [first, second] = [retain(shared, () => ended++), retain(shared, () => ended++)];
  first();
  first();
  expect([shared.users, ended]).toEqual([1, 0]);
  second();
  second();
  expect([shared.users, ended]).toEqual([0, 1]);
});
