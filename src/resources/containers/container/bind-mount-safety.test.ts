import { expect, test } from "vitest";
import { listContainerHostPaths } from "./bind-mount-safety.ts";

// Both engines parse the value of --mount as one line of CSV.
test.each([
  ["type=bind,src=/srv/a,dst=/m", "/srv/a"],
  ['type=bind,"src=/srv/a,b/data",dst=/m', "/srv/a,b/data"],
  ['"source=/srv/a""b/data",type=bind,dst=/m', '/srv/a"b/data'],
  ['dst=/m,"volume-opt=device=/srv/a,b/data"', "/srv/a,b/data"],
])("checks the whole host path of --mount=%s", (mount, path) => {
  expect(listContainerHostPaths({ volumes: [], options: [`--mount=${mount}`] })).toEqual([path]);
});
