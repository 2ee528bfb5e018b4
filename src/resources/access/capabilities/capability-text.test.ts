import { expect, test } from "vitest";
import { parseCapabilities } from "./capability-text.ts";

test.each([
  ["", {}],
  [" cap_chown,cap_kill=ep", { cap_chown: "ep", cap_kill: "ep" }],
  [" = cap_kill+pe", { cap_kill: "ep" }],
  [" cap_kill=eip cap_chown+ep cap_kill-p", { cap_kill: "ei", cap_chown: "ep" }],
  [" = 39+p", { cap_bpf: "p" }],
])("parses %j", (text, sets) => expect(Object.fromEntries(parseCapabilities(text))).toEqual(sets));

test("applies a clause without names to all capabilities", () =>
  expect(parseCapabilities("=ep cap_kill-ep").size).toBe(40));
