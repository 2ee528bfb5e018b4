import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { validateHostName, validateUserName } from "../../../src/host/shell/validate-host-and-user.ts";

const refusedBySsh = (...args: string[]): boolean =>
  /contains invalid characters/.test(
    spawnSync("ssh", ["-F", "none", "-G", ...args], { encoding: "utf8" }).stderr,
  );
const punctuation = "!\"#$%&'()*+,-./:;<=>?[\\]^_`{|}~";

describe.skipIf(spawnSync("ssh", ["-V"]).error !== undefined)("rejects the same names as OpenSSH", () => {
  it.each(["a?b", "?b", "a?"])("host names of the form %s", (form) => {
    const names = [...punctuation, "é"].map((sign) => form.replace("?", () => sign));
    const refused = names.filter((name) => validateHostName(name) !== undefined);
    // OpenSSH only rejects commas since version 10.1. "@" is not tested because it would separate a user name.
    expect(refused).toEqual(names.filter((name) => name.includes(",") || refusedBySsh("--", name)));
  });

  it.each(["a?b", "?b", "a?"])("user names of the form %s", (form) => {
    const names = [...punctuation, "é"].map((sign) => form.replace("?", () => sign));
    const refused = names.filter((name) => validateUserName(name) !== undefined);
    expect(refused).toEqual(names.filter((name) => refusedBySsh("-l", name, "--", "host")));
  });
});

it("accepts common host and user names", () => {
  for (const host of [
    "web1",
    "WEB1.example.com",
    "10.0.0.1",
    "2001:db8::1",
    "fe80::1%eth0",
    "münchen",
    "a_b",
    "xn--a",
  ]) {
    expect(validateHostName(host)).toBeUndefined();
  }
  for (const user of ["root", "first.last", "DOMAIN\\user", "user@realm", "machine$", "a b", "www-data"]) {
    expect(validateUserName(user)).toBeUndefined();
  }
});

it("rejects control characters and names that look like options", () => {
  for (const name of ["", "-oProxyCommand=x", "a\nb", "a\0b", "a\u001b[m", "a\u0085b", "a\u007f"]) {
    expect(validateHostName(name)).toMatch(/^must /);
    expect(validateUserName(name)).toMatch(/^must /);
  }
  expect(validateHostName("a b")).toMatch(/^must /);
  expect(validateUserName("a -b")).toMatch(/^must /);
});
