import { expect, test } from "vitest";
import type { Stored } from "../../framework/index.ts";
import { describeLostSettings } from "./lost-settings.ts";
import type { SshdSettings } from "./schema.ts";

const step = (keyword: string, match: string | null = null) =>
  ({ name: "a", settings: { [keyword]: "alice" }, match }) as Stored<SshdSettings>;

test.for([
  [step("AllowUsers"), step("allowusers"), /^$/],
  [step("AllowGroups", "Address ::1"), step("AllowGroups", "Address ::1"), /^$/],
  [step("AllowUsers"), step("AllowUsers", "Address ::1"), /no longer restricts/],
  [step("AllowUsers"), step("AllowGroups"), /no longer restricts/],
  [step("DenyUsers"), step("DenyUsers"), /denied users/],
] as const)("describes the removal of %j beside %j as %s", ([removed, remaining, expected]) => {
  expect(describeLostSettings(removed, [remaining]).join()).toMatch(expected);
});
