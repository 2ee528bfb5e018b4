import { expect, test } from "vitest";
import { validateConfig } from "../../framework/hook-requests.ts";
import { createEditTester } from "../../framework/text/testing/edits.ts";
import { iniKind } from "./ini.ts";

const { edit, imported } = createEditTester(iniKind, { section: "s", key: "k", value: "v" });

test.each([
  ["does not change a line that differs only in spacing", "[s]\n  k   =v \n", {}, "unchanged"],
  ["preserves spacing and comments", "[s]\n# k\n; k = 1\n\tk  = 2\n", {}, "[s]\n# k\n; k = 1\n\tk  = v\n"],
  ["ignores the same key in another section", "[DEFAULT]\nk=v\n[s]\n", {}, "[DEFAULT]\nk=v\n[s]\nk=v\n"],
  [
    "recognises a section header that contains spaces",
    "[ s ] # c\na = 1\n\n[t]\n",
    {},
    "[ s ] # c\na = 1\nk = v\n\n[t]\n",
  ],
  ["accepts any character in the comment after a header", "[s] # \u2028c\nk=v\n", {}, "unchanged"],
  [
    "inserts the key below its commented-out default",
    "[s]\n  ;k = 0\ninclude=x\n",
    {},
    "[s]\n  ;k = 0\nk=v\ninclude=x\n",
  ],
  ["creates a missing section", "a=1", {}, "a=1\n\n[s]\nk=v\n"],
  [
    "places a key without a section before the first header",
    "a=1\n[s]\nk=v\n",
    { section: null },
    "a=1\nk=v\n[s]\nk=v\n",
  ],
  ["does not match a longer key with the same prefix", "[s]\nkk=v\n", {}, "[s]\nkk=v\nk=v\n"],
  [
    "removes a later duplicate that would override the value",
    "[s]\nk=v\n[t]\n[s]\nk=2\n",
    {},
    "[s]\nk=v\n[t]\n[s]\n",
  ],
  [
    "writes one line for each value of a repeated key",
    "[s]\nk=1\na=1\n",
    { value: null, values: ["", "2"] },
    "[s]\nk=\nk=2\na=1\n",
  ],
  ["writes a key without a value", "[s]\n", { value: "", separator: "" }, "[s]\nk\n"],
  ["supports whitespace as the separator", "k\t\t1\n", { section: null, separator: " " }, "k\t\tv\n"],
  ["preserves an inline comment", "[s]\nk = 'a #b'\t# c\n", { inline_comments: true }, "[s]\nk = v\t# c\n"],
  ["matches case-insensitively with ignore_case", "[S]\nK=1\n", { ignore_case: true }, "[S]\nK=v\n"],
  [
    "replaces a value that is continued with a backslash",
    "[s]\nk=1 \\\n  --b=2\na=1\n",
    {},
    "[s]\nk=v\na=1\n",
  ],
  [
    "replaces a value that is continued by indentation",
    "[s]\nk = 1\n  two>=2\na = 1\n",
    {},
    "[s]\nk = v\na = 1\n",
  ],
  [
    "does not treat an indented assignment as a continuation line",
    "[s]\nk = 1\n  a b = 1\n",
    {},
    "[s]\nk = v\n  a b = 1\n",
  ],
  ["preserves a byte order mark", "\ufeff[s]\nk=1\n", {}, "\ufeff[s]\nk=v\n"],
  [
    "removes all occurrences of the key if its state is absent",
    "[s]\n;k=0\nk=1\nk=2\n",
    { state: "absent" },
    "[s]\n;k=0\n",
  ],
])("%s", (_, before, settings, after) => expect(edit(before, settings)).toBe(after));

// The expected results were checked with Python's configparser.
test.each([
  ["/f", "a = one[name=x]\n  mail-whois[name=x, dest=root]\n"],
  ["/f", "a = one\n    k=2\n"],
  ["/f", "a =\n  k = 1\n  b = 2\n"],
  ["/f", "a = A=1,\n  k=2\n"],
  ["/f", "a = one\n  two\n# c\n\n  k=2\n"],
  ["/etc/fail2ban/jail.local", "a = one\n k = 2\n"],
  ["/etc/fail2ban/jail.local", "a = one\n# k = 0\n  [two]\n"],
])("treats the indented lines in %s as one value: %j", (path, entry) => {
  expect(edit(`[s]\n${entry}`, { path, separator: " = " })).toBe(`[s]\n${entry}k = v\n`);
  expect(edit(`[s]\n${entry}\n# z\nz = 1\n`, { path, key: "a" })).toBe("[s]\na = v\n\n# z\nz = 1\n");
});

test("does not join indented keys in a Samba file", () =>
  expect(edit("[s]\nk =\n    a = 1\n", { path: "/etc/samba/smb.conf" })).toBe("[s]\nk = v\n    a = 1\n"));

test("does not indent a new key deeper than the other keys", () =>
  expect(edit("[s]\na = 1\n b = 2\n")).toBe("[s]\na = 1\n b = 2\nk = v\n"));

test.each([
  ["/f", null, "[PHP]\nk = 1\n", "[PHP]\nk = v\n"],
  ["/f", null, "[PHP]\n[Date]\n;k = 1\n", "[PHP]\n[Date]\n;k = 1\nk = v\n"],
  ["/f", "PHP", "[PHP]\n[Date]\nk = 1\n", "[PHP]\n[Date]\nk = v\n"],
  ["/f", null, "[PHP]\nk = 1\n[PATH=/a]\nk = 2\n", "[PHP]\nk = v\n[PATH=/a]\nk = 2\n"],
  ["/etc/php/8.2/cli/conf.d/a.ini", null, "[opcache]\nk = 1\n", "[opcache]\nk = v\n"],
  ["/etc/php/8.2/fpm/pool.d/a.conf", "a", "[a]\n[b]\nk = 1\n", "[a]\nk = v\n[b]\nk = 1\n"],
])("sets the key that PHP uses in %s with the section %s: %j", (path, section, before, after) =>
  expect(edit(before, { path, section })).toBe(after),
);

test("keeps the PHP extensions that another section loads", () =>
  expect(edit("extension=v\n[PHP]\nextension=gd\n", { section: null, key: "extension" })).toBe("unchanged"));

test("refuses a value that would be parsed as a comment", () =>
  expect(edit("", { value: "a #b", inline_comments: true })).toContain(
    "would not contain the configured value",
  ));

test("imports a single value or a list of values", () => {
  expect(imported("[s]\nk=1\n", "/f:[s]k")).toMatchObject({
    section: "s",
    key: "k",
    value: "1",
    values: null,
  });
  expect(imported("k=1\nk=2\n", "/f:k")).toMatchObject({ section: null, value: null, values: ["1", "2"] });
});

test("warns about a value that ends with a backslash", () => {
  const warning = [{ severity: "warning", summary: "Value ends with a backslash" }];
  expect(validateConfig(iniKind, { value: "a\\", values: null })).toMatchObject(warning);
  expect(validateConfig(iniKind, { value: null, values: ["a", "b\\"] })).toMatchObject(warning);
  expect(validateConfig(iniKind, { value: "a\\b", values: null })).toEqual([]);
});

const routes =
  "[Route]\nDestination=10.1.0.0/16\nGateway=10.0.0.1\n\n[Route]\nDestination=10.2.0.0/16\nGateway=10.0.0.1\n";
const route = { path: "/etc/systemd/network/a.network", section: "Route", key: "Gateway" };

test.each([{ value: "10.0.0.1" }, { value: "10.0.0.2" }, { state: "absent", value: null }])(
  "refuses to choose among records for %j",
  (settings) => expect(edit(routes, { ...route, ...settings })).toContain("set section_with"),
);

test("accepts a value that exactly one record has, and an absent key that none has", () => {
  expect(edit(routes, { ...route, key: "Destination", value: "10.2.0.0/16" })).toBe("unchanged");
  expect(edit(routes, { ...route, key: "Metric", state: "absent" })).toBe("unchanged");
});

test("edits, adds and removes the record that section_with selects", () => {
  const select = (network: number) => ({
    ...route,
    section_with: `Destination=10.${network}.0.0/16`,
    value: "gw",
  });
  expect(edit(routes, select(1))).toBe(routes.replace("10.0.0.1", "gw"));
  expect(edit(routes, select(3))).toBe(`${routes}\n[Route]\nDestination=10.3.0.0/16\nGateway=gw\n`);
  expect(createEditTester(iniKind).remove(edit(routes, select(3)), select(3))).toBe(routes);
  expect(edit(routes, { ...select(2), key: "Destination", state: "absent" })).toBe(
    `${routes.split("\n\n")[0]}\n`,
  );
  expect(edit(routes, { ...select(2), key: "Destination" })).toContain("another key");
  expect(imported(routes, `${route.path}:[Route][Destination=10.2.0.0/16]Gateway`)).toMatchObject({
    value: "10.0.0.1",
  });
});

test.each([
  ["/etc/mysql/my.cnf", "s", "a_b", "[S]\nx=1\n loose-a-b = 1\n", "[S]\nx=1\n loose-a-b = v\n"],
  ["/etc/mysql/my.cnf", "s", "x", "[s]\nx=1\n skip-y\n", "[s]\nx=v\n skip-y\n"],
  ["/etc/ssl/openssl.cnf", "s", "a_b", "[s]\na-b=1\n", "[s]\na-b=1\na_b=v\n"],
  ["/etc/postgresql/15/main/postgresql.conf", null, "a_b", "# a_b is\nA_B  'x=1'\n", "# a_b is\nA_B  v\n"],
  ["/etc/samba/smb.conf", "s", "read only", "[S]\nReadOnly = 1\n", "[S]\nReadOnly = v\n"],
  ["/etc/gitconfig", 'a "b"', "k", '[A "b"]\nK=1\n[a "B"]\nk=1\n', '[A "b"]\nK=v\n[a "B"]\nk=1\n'],
  ["/etc/fail2ban/jail.local", "s", "k", "[s]\nK=1\n", "[s]\nK=v\n"],
])("compares names as the program of %s does", (path, section, key, before, after) => {
  expect(edit(before, { path, section, key })).toBe(after);
});

test.each([
  ["a_b=v\nA-B=1\n", "a_b", "a_b=v\n"],
  ["a_b=v\nskip-a-b\n", "a_b", "a_b=v\n"],
  ["disable-a-b\nx=1\n", "a_b", "x=1\na_b=v\n"],
  ["skip-a=v\nenable-a\n", "skip_a", "skip-a=v\n"],
])("removes the MySQL options in %j that override %s", (before, key, after) => {
  expect(edit(`[s]\n${before}`, { path: "/etc/my.cnf", section: "s", key })).toBe(`[s]\n${after}`);
});

test("selects a WireGuard peer whose key has a comment", () => {
  const peer = { path: "/etc/wireguard/wg0.conf", section: "Peer", section_with: "PublicKey=a=" };
  const other = "[Peer]\nPublicKey = b=\n";
  const content = `${other}\n[Peer]\nPublicKey = a= # laptop\nAllowedIPs = 10.0.0.3/32\n`;
  expect(edit(content, { ...peer, key: "PublicKey", state: "absent" })).toBe(other);
  expect(edit(content, { ...peer, key: "AllowedIPs" })).toBe(content.replace("10.0.0.3/32", "v"));
});
