import { expect, test } from "vitest";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import { buildApplyOperations, checkStep, observeObject } from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { timezoneKind as kind } from "./timezone.ts";

const name = "Europe/Berlin";
const berlin = testObject(kind, { name });
const read = (sections: Record<string, string | string[]>) =>
  kind.read.query.parse(encodeResponse(sections), [name])[0]!;
const inTokyo = read({
  [`zone ${name}`]: "../usr/share/zoneinfo/Asia/Tokyo\n",
  [`recorded ${name}`]: "Asia/Tokyo",
});

test("reads the zone from the target of /etc/localtime, as localtime(5) describes", () => {
  expect(inTokyo.state === "present" && observeObject(kind, berlin, inTokyo.facts).name).toBe("Asia/Tokyo");
});

test("replaces the link and Debian's /etc/timezone", () => {
  expect(buildApplyOperations(kind, { object: berlin, found: inTokyo })).toMatchObject([
    { script: { text: expect.stringContaining("ln -s -- /usr/share/zoneinfo/Europe/Berlin") } },
    { do: "put", content: Buffer.from("Europe/Berlin\n") },
  ]);
});

test("does not create /etc/timezone on a host without it", () => {
  expect(buildApplyOperations(kind, { object: berlin, found: read({ [`zone ${name}`]: name }) })).toEqual([]);
});

test("does not change an externally managed zone", () => {
  const desired = testObject(kind, { drift: { mode: null, ignore: ["name"] } });
  expect(buildApplyOperations(kind, { object: desired, found: inTokyo, prior: berlin })).toEqual([]);
});

test("refuses an unknown zone, and marks the plan error as persistent if the name is probably misspelt", () => {
  const found = read({ [`zone ${name}`]: "UTC", [`choices ${name}`]: ["Europe/Berlim", "UTC"] });
  expect(buildApplyOperations(kind, { object: berlin, found })).toMatchObject([
    { do: "refuse", code: "unknown-time-zone" },
  ]);
  expect(checkStep(kind, { object: berlin, found })).toMatchObject([
    { code: "unknown-time-zone", persistent: true },
  ]);
});
