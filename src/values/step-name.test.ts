import { expect, test } from "vitest";
import { displayName, type StepIdentity } from "./step-name.ts";

test.each<[string, Omit<StepIdentity, "address">]>([
  ["web / config on web1", { circuit: "web", member: "config", host: "web1" }],
  ["db / postgresql / package on db1", { circuit: "db", member: "postgresql/package", host: "db1" }],
  ['web / tool["a/b"] on web1', { circuit: "web", member: "tool", ownKey: "a/b", host: "web1" }],
  ['web / site["a/b"] / root on web1', { circuit: "web", member: 'site["a/b"]/root', host: "web1" }],
  ["web / line (handler) on web1", { circuit: "web", member: "line", host: "web1", sharesStepName: true }],
  ["web / config", { circuit: "web", member: "config" }],
  ["conn3x_file.motd", {}],
])("names an instance %s", (name, identity) => {
  expect(displayName({ address: "conn3x_file.motd", ...identity })).toBe(name);
});
