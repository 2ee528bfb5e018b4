import { expect, test } from "vitest";
import { withAncestors } from "./host-path.ts";

test.each([
  ["/srv/app/current", ["/srv", "/srv/app", "/srv/app/current"]],
  ["/srv", ["/srv"]],
  ["/srv/line\n/file", ["/srv", "/srv/line\n", "/srv/line\n/file"]],
  // `removeExtraSlashes` represents the root directory as the empty string.
  ["", []],
])("lists %j after its ancestors", (path, expected) => {
  expect(withAncestors(path)).toEqual(expected);
});
