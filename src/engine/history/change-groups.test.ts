import { expect, test } from "vitest";
import { groupChanges } from "./change-groups.ts";

test("keeps one group for hosts that differ only in their copies", () => {
  const change = { step: "web/motd", action: "update", result: "succeeded" } as const;
  const copy = (host: string) => ({ host, id: `id-${host}`, path: "/etc/motd", directory: "/store" });
  const groups = groupChanges([
    { ...change, host: "a" },
    { ...change, host: "b", copies: [copy("b")] },
    { ...change, host: "c", copies: [copy("c")] },
  ]);
  expect(groups).toEqual([{ ...change, hosts: ["a", "b", "c"], copies: [copy("b"), copy("c")] }]);
});
