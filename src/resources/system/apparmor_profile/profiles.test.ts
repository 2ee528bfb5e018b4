import { expect, test } from "vitest";
import { parseDeclaredProfiles, parseLoadedProfiles } from "./profiles.ts";

test.each([
  [
    "#include <tunables/global>\n@{d}=/{a,b}\n/{usr/,}bin/a {\n /x/{a,b} r, # }\n profile child {\n }\n}",
    ["/{usr/,}bin/a enforce"],
  ],
  [
    "abi <abi/3.0>,\nprofile a /bin/a flags=(attach_disconnected, complain)\n{\n}\nprofile b {}",
    ["a complain", "b enforce"],
  ],
  ['profile "a b" (kill){\n ^hat {\n }\n}', ["a b kill"]],
  ["profile a /bin/a flags=(unconfined) {\n userns,\n}", ["a unconfined"]],
  ["# profile a {\n", []],
])("finds the top-level profiles in %j", (policy, expected) => {
  expect(parseDeclaredProfiles(policy).map(({ name, mode }) => `${name} ${mode}`)).toEqual(expected);
});

test("parses a loaded profile whose name contains parentheses", () => {
  expect([...parseLoadedProfiles("a (b) (complain)\n")]).toEqual([["a (b)", "complain"]]);
});
