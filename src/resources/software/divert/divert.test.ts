/** The records follow /var/lib/dpkg/diversions, in which ":" is the holder of a local diversion. */
import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import { scriptContaining, withHostOutput } from "../shared/host-output.test-helper.ts";
import { divertKind as kind } from "./divert.ts";

const hostOutput = encodeResponse({
  "program dpkg-divert": "",
  "to /etc/issue": "/etc/issue.distrib",
  "holder /etc/issue": ":",
  "to /bin/sh": "/bin/sh.distrib",
  "holder /bin/sh": "dash",
});
const { read, observe } = withHostOutput(kind, hostOutput);

test.each<[string | null, string | null]>([
  [null, null],
  ["/etc//issue.distrib", "/etc//issue.distrib"],
  ["/etc/issue.orig", "/etc/issue.distrib"],
])("reads the target %j as %j", (to, observed) => {
  expect(observe({ path: "/etc/issue", to })).toMatchObject({ to: observed });
});

test.each<[PlainObject, readonly unknown[]]>([
  [{ path: "/etc/issue" }, []],
  [{ path: "/etc/motd" }, [scriptContaining("--divert /etc/motd.distrib --add")]],
  [{ path: "/etc/motd", rename: false }, [scriptContaining("else how=--no-rename")]],
  [
    { path: "/etc/issue", to: "/etc/issue.orig" },
    [scriptContaining("mv -- /etc/issue.distrib /etc/issue.orig")],
  ],
  [{ path: "/bin/sh" }, [{ do: "refuse", code: "file-diverted-by-package" }]],
])("returns the expected operations for %j", (settings, operations) => {
  expect(kind.operate(...read(settings))).toMatchObject(operations);
});

test("keeps an externally managed target", () => {
  const settings = observe({ path: "/etc/issue", to: "/etc/issue.orig", drift: { ignore: ["to"] } });
  expect(kind.inheritsHostValue).toContain("to");
  expect(kind.operate(...read(settings), settings)).toEqual([]);
});

test.each<[PlainObject, readonly unknown[]]>([
  [{ path: "/etc/issue" }, [scriptContaining("c3x_divert --rename --remove")]],
  [{ path: "/etc/issue", rename: false }, [scriptContaining("c3x_divert --no-rename --remove")]],
  [{ path: "/bin/sh" }, []],
  [{ path: "/etc/motd" }, []],
])("deletes only a local diversion: %j", (settings, operations) => {
  expect(kind.remove(...read(settings))).toMatchObject(operations);
});

test("states that a deletion with rename = false leaves the diverted file in place", () => {
  const describe = (rename: boolean) => {
    const [prior, found] = read({ path: "/etc/issue", rename });
    return kind.describeRemoval!(prior, found.state === "present" && found.facts, false);
  };
  expect(describe(false)).toContain("keeps /etc/issue.distrib, if it exists, because rename is false");
  expect(describe(true)).toEqual([]);
});
