import { expect, test } from "vitest";
import { checkRequirement, parseRequirementUrl } from "./requirement.ts";

const check = (requirement: string) => checkRequirement(requirement, (text) => text);

// Most cases are examples from PEP 508 and from pip's "Requirement Specifiers".
test.each([
  "A.B-C_D",
  "name>=3,<2",
  "name >= 1.2, < 2.0",
  "name (>=1.0)",
  "name~=1.4.2",
  "name==2.*",
  "name===1!1.0+local",
  "name[quux, strange];python_version<'2.7' and platform_version=='2'",
  "name; os_name=='a' and (os_name=='b' or os_name=='c')",
  "name [fred,bar] @ http://foo.com ; python_version=='2.7'",
  "name @ git+https://example.com/a.git@v1#subdirectory=pkg",
  "name @ file:///srv/shop-1.0.tar.gz",
  "name==1.0 --hash=sha256:2cf24dba --hash=sha256:486ea462",
])("accepts %s", (requirement) => {
  expect(check(requirement)).toBeUndefined();
});

// pip splits the list with Python's str.splitlines, which treats all of these characters as line boundaries.
test.each([..."\n\r\v\f\x1c\x1d\x1e\x85\u2028\u2029"])("refuses the line boundary %j", (boundary) => {
  expect(check(`shop==1.0${boundary}/tmp/evil.whl`)).toBeDefined();
  expect(check(`shop @ https://example.com/a${boundary}/tmp/evil.whl`)).toBeDefined();
});

test.each([
  "shop==1.0 --global-option=x",
  "shop; os_name=='posix' --config-settings=a=b",
  "shop==1.0 -e /tmp/evil",
  "shop==1.0 # comment",
  "shop==1.0\\",
  "shop==1/../../../tmp/evil.whl",
  "shop @ https://example.com/../../../../tmp/evil",
  "shop @ https://example.com/a.zip#subdirectory=../../tmp/evil",
  "shop @ https://example.com/${HOME}",
  "shop @ file:relative",
  "evil.whl",
  "evil.tar.gz[all]",
])("rejects %s because pip would not read it as a plain requirement", (requirement) => {
  expect(check(requirement)).toBeDefined();
});

test("finds the URL of a requirement without its marker", () => {
  expect(parseRequirementUrl("shop[all]@file:///srv/shop;os_name=='posix'")).toBe("file:///srv/shop");
  expect(parseRequirementUrl("shop==1.0")).toBeUndefined();
});
