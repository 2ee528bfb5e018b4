import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { ResponseError } from "../../../framework/fact-query.ts";
import { parseDetails, parseInstalled } from "./query.ts";

/** Reads a fixture with output that was captured on Debian 12. */
const readFixture = (name: string) => readFileSync(join(import.meta.dirname, `fixtures/${name}.txt`), "utf8");
const names = [
  "conn3x-demo",
  "conn3x-lib",
  "conn3x-broken",
  "nosuch",
  "apt",
  "libc6:amd64",
  "libc6:i386",
  "mail-transport-agent",
  "awk",
  "nginx-ligh.",
  "base-files",
];

describe("parseInstalled", () => {
  const inventory = parseInstalled(readFixture("installed"), names);

  test.each([
    ["conn3x-demo", { state: "configured", version: null, held: false }],
    ["conn3x-lib", { state: "installed", version: "2.0", held: true }],
    ["conn3x-broken", { state: "broken", version: "1.0" }],
    ["nosuch", { state: "absent", version: null }],
    ["apt", { state: "installed", version: "2.6.1", held: false }],
    ["libc6:amd64", { state: "installed" }],
    ["libc6:i386", { state: "absent" }],
    ["mail-transport-agent", { state: "absent" }],
    ["awk", { state: "absent", providers: [] }],
  ])("parses the state of %s", (name, state) => {
    expect(inventory.packages.get(name)).toMatchObject(state);
  });

  test("treats a name with the native architecture as an alias of the plain name", () => {
    const real = names.map((name) => inventory.packages.get(name)!.realName);
    expect(real).toEqual(names.map((name) => (name === "libc6:amd64" ? "libc6" : undefined)));
    const missing = parseInstalled("amd64\nwhole\nstatus 1\n", ["x:amd64", "x:i386", "x"]).packages;
    expect([...missing.values()].map(({ realName }) => realName)).toEqual(["x", undefined, undefined]);
  });

  test("reports an interrupted installation if a package is half-configured", () => {
    expect(inventory.interrupted).toBe(true);
    expect(parseInstalled("amd64\nwhole\nstatus 1\n", ["a"]).interrupted).toBe(false);
  });

  test("does not match a plain name to a package of a foreign architecture", () => {
    const foreign = "amd64\nwhole\nlibc6\ti386\tinstall\tinstalled\t2.36\nstatus 0\n";
    const { packages } = parseInstalled(foreign, ["libc6", "libc6:i386"]);
    expect(packages.get("libc6")).toMatchObject({ state: "absent" });
    expect(packages.get("libc6:i386")).toMatchObject({ state: "installed" });
  });

  test.each<[string, string]>([
    ["empty output", ""],
    ["a failure of dpkg-query", "amd64\nwhole\nstatus 2\n"],
    ["a missing status", "amd64\nwhole\n"],
    ["a row in an unexpected format", "amd64\nwhole\nlibc6 2.36\nstatus 0\n"],
    ["output without the integrity line", "amd64\nstatus 0\n"],
  ])("rejects %s", (_, output) => {
    expect(() => parseInstalled(output, ["libc6"])).toThrow(ResponseError);
  });
});

describe("parseDetails", () => {
  const { packages } = parseDetails(readFixture("more"), parseInstalled(readFixture("installed"), names));

  test.each([
    ["conn3x-demo", ["2.0", "1.0"]],
    ["conn3x-lib", ["2.0", "1.0"]],
    ["apt", ["2.6.1"]],
    ["libc6:amd64", ["2.36-9+deb12u14"]],
    ["nosuch", []],
    // apt treated the name as a pattern and listed nginx-light.
    ["nginx-ligh.", []],
    // This name only appears in the metadata of other packages.
    ["mail-transport-agent", undefined],
  ])("parses the available versions of %s as %j", (name, versions) => {
    expect(packages.get(name)?.available).toEqual(versions);
  });

  test("lists the installed providers of a virtual package", () => {
    expect(packages.get("awk")?.providers).toEqual(["mawk"]);
    expect(packages.get("mail-transport-agent")?.providers).toEqual([]);
  });

  test("rejects incomplete output", () => {
    const inventory = parseInstalled("amd64\nwhole\nstatus 1\n", ["a"]);
    expect(() => parseDetails("providers\n", inventory)).toThrow(ResponseError);
  });

  test("reports an unlisted package as unavailable only if the host has package lists", () => {
    const inventory = parseInstalled("amd64\nwhole\nstatus 1\n", ["a"]);
    const more = (lists: string) =>
      parseDetails(`providers\navailable\n${lists}end\n`, inventory).packages.get("a");
    expect(more("lists\n")?.available).toEqual([]);
    expect(more("")).not.toHaveProperty("available");
  });
});
