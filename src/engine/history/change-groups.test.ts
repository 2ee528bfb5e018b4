import { expect, test } from "vitest";
import { groupChanges } from "./change-groups.ts";
import { formatPart, parsePart } from "./record-format.ts";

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

test("keeps each duration at the position of its host, and opens records with and without them", () => {
  const common = { step: "web/config", action: "update", result: "succeeded" } as const;
  const groups = groupChanges([
    { ...common, host: "web1" },
    { ...common, host: "web2", duration: 20 },
    { ...common, host: "web3", duration: 0 },
  ]);
  expect(parsePart("changes", formatPart("changes", groups))).toEqual([
    { ...common, hosts: ["web1", "web2", "web3"], durations: [null, 20, 0] },
  ]);
  const changes = [{ ...common, hosts: ["web1"] }];
  expect(parsePart("changes", JSON.stringify({ format: 1, changes }))).toEqual(changes);
});
