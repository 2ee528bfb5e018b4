/** The records follow /var/lib/dpkg/diversions, in which ":" is the holder of a local diversion. */
import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { listFlaggedSettings, withDefaults } from "../../framework/hook-requests.ts";
import { soleOwnership } from "../../framework/ownership.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import { buildApplyOperations, buildDeleteOperations } from "../../framework/step-lifecycle.ts";
import { asRemoval, scriptContaining, withHostOutput } from "../shared/host-output.test-helper.ts";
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
  expect(buildApplyOperations(kind, read(settings))).toMatchObject(operations);
});

test("keeps an externally managed target", () => {
  const settings = observe({ path: "/etc/issue", to: "/etc/issue.orig", drift: { ignore: ["to"] } });
  expect(listFlaggedSettings(kind, "inheritsHostValue")).toContain("to");
  expect(buildApplyOperations(kind, { ...read(settings), prior: settings })).toEqual([]);
});

test.each<[PlainObject, readonly unknown[]]>([
  [{ path: "/etc/issue" }, [scriptContaining("c3x_divert --rename --remove")]],
  [{ path: "/etc/issue", rename: false }, [scriptContaining("c3x_divert --no-rename --remove")]],
  [{ path: "/bin/sh" }, []],
  [{ path: "/etc/motd" }, []],
])("deletes only a local diversion: %j", (settings, operations) => {
  expect(buildDeleteOperations(kind, asRemoval(read(settings)))).toMatchObject(operations);
});

test("states that a deletion with rename = false leaves the diverted file in place", () => {
  const describe = (rename: boolean) => {
    const { object: prior, found } = read({ path: "/etc/issue", rename });
    return kind.removal!.describe!({
      prior: withDefaults(kind, prior),
      facts: found.state === "present" && found.facts,
      ownership: soleOwnership,
    });
  };
  expect(describe(false)).toContain("keeps /etc/issue.distrib, if it exists, because rename is false");
  expect(describe(true)).toEqual([]);
});
