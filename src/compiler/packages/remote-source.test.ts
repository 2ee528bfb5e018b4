/** `test/engines/remote-modules.test.ts` compares the accepted forms with OpenTofu. */
import { expect, test } from "vitest";
import { maskSourceCredentials, matchesComponent, parseRemoteSource } from "./remote-source.ts";

test.each([
  ["github.com/a/b", "git::https://github.com/a/b.git", "."],
  ["github.com/a/b.git/c//d?ref=x/y", "git::https://github.com/a/b.git?ref=x/y", "c/d"],
  ["bitbucket.org/a/b//c/", "git::https://bitbucket.org/a/b.git", "c"],
  ["git@example.com:a/b.git//c?depth=1&ref=v1", "git::ssh://git@example.com/a/b.git?ref=v1", "c"],
  ["git::ssh://me%40a@[::1]:22/b", "git::ssh://me%40a@[::1]:22/b", "."],
  ["git::https://token@example.com/b//c/../d", "git::https://example.com/b", "d"],
  ["https://me:pw@example.com:443/a.zip//*", "https://example.com/a.zip", "*"],
  ["https://example.com/a?archive=tgz", "https://example.com/a?archive=tgz", "."],
])("splits %s into a package and a subdirectory", (source, address, subdirectory) => {
  expect(parseRemoteSource(source)).toMatchObject({ package: { address }, subdirectory });
});

test("distinguishes archives by their other parameters without revealing them", () => {
  const addresses = ["?id=first", "?id=second"].map((query) => {
    const parsed = parseRemoteSource(`https://example.com/a.zip${query}`);
    return "package" in parsed ? parsed.package.address : "";
  });
  expect(new Set(addresses).size).toBe(2);
  expect(addresses.join()).not.toMatch(/first|second/);
});

test.each([
  "git::ext::sh -c id",
  "git::me@host:a",
  "git::--upload-pack=id",
  "git::ssh://-oProxyCommand=id/a",
  "git::ssh://%2DoProxyCommand=id/a",
  "git::ssh://-oProxyCommand=id@host/a",
  "git::ssh://me:password@host/a",
  "git@-oProxyCommand=id:a",
  "git::https://host/a?ref=--upload-pack=id",
  "git::https://host/a?ref=main:refs/heads/x",
  "git::https://host/a?ref=a%0Ab",
  "git::https://host/a\n",
  "git::https://host/a//..",
  "git::https://host/a//b/../../c",
  "github.com/a/b/../../c",
  "https://host/a.zip?checksum=sha256:abc",
  `https://host/a.zip?checksum=sha256:${"0".repeat(32)}`,
  `https://host/a?checksum=${"0".repeat(64)}`,
])("rejects %j", (source) => {
  expect(parseRemoteSource(source)).toMatchObject({ isInvalid: true });
});

test.each([
  "hashicorp/consul/aws",
  "example.com/a/b/c",
  "/srv/modules/a",
  "s3::https://s3.amazonaws.com/a/b.zip",
  "oci://example.com/a",
  "hg::https://example.com/a",
  "http://example.com/a.zip",
  "git::git://example.com/a",
  "git::ext://example.com/a",
  "git::ssh://example.com/a?sshkey=abc",
  "https://example.com/a.tar.xz",
  "https://example.com/a.zip?checksum=file:https://example.com/sums",
])("leaves %s to an external engine", (source) => {
  expect(parseRemoteSource(source)).toMatchObject({ isInvalid: false });
});

test.each([
  ["git::https://token@host/a?ref=v1", "git::https://…@host/a?ref=v1"],
  ["http://me:p@ss@host/a?key=value&bare&archive=zip", "http://…@host/a?key=…&…&archive=zip"],
  ["git::ssh://me:password@host/a", "git::ssh://me:…@host/a"],
  ["git::https://me:pass/word@host/a", "git::https://…@host/a"],
  ["git::ssh://me:pass/word@host/a", "git::ssh://me:…@host/a"],
  ["https://host:8443/a@1.zip", "https://host:8443/a@1.zip"],
  ["git::ssh://git@host:22/a?depth=1", "git::ssh://git@host:22/a?depth=1"],
])("masks the credentials of %s", (source, masked) => {
  expect(maskSourceCredentials(source)).toBe(masked);
});

test.each([
  ["lib", "lib", true],
  ["lib", "lib-1", false],
  ["*", "lib", true],
  ["lib-*.*", "lib-1.0", true],
  ["lib-*.*", "lib-100", false],
  ["ab*bc", "abc", false],
  ["a**c", "ac", true],
  ["l?b", "lib", false],
  [`${"*a".repeat(25)}b`, "a".repeat(60), false],
])("matches the subdirectory pattern %s against %s", (pattern, name, expected) => {
  expect(matchesComponent(pattern, name)).toBe(expected);
});
