import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { buildApplyOperations, buildDeleteOperations } from "../../framework/step-lifecycle.ts";
import { describeOperations, present, testObject } from "../../framework/testing/test-object.ts";
import { textFile } from "../../framework/text/testing/files.ts";
import type { SelinuxFacts } from "./facts.ts";
import { selinuxKind as kind } from "./selinux.ts";

const enforcing: SelinuxFacts = {
  config: textFile("SELINUX=enforcing\n"),
  storedMode: "enforcing",
  liveMode: "enforcing",
  storedBoolean: undefined,
  liveBoolean: false,
  booleans: [],
  type: undefined,
  hasSemanage: true,
};
const disabled = {
  config: textFile("SELINUX=disabled\n"),
  storedMode: "disabled",
  liveMode: "disabled",
} as const;

test.each<[string, PlainObject, Partial<SelinuxFacts>, string[]]>([
  [
    "sets the mode in the kernel and the file",
    { mode: "permissive" },
    {},
    ["setenforce 0", "SELINUX=permissive"],
  ],
  // selinux(8): files that were written while SELinux was disabled have no labels.
  [
    "schedules a relabel when SELinux is switched on",
    { mode: "permissive" },
    disabled,
    ["/.autorelabel", "SELINUX=permissive"],
  ],
  [
    "refuses to switch directly from disabled to enforcing",
    { mode: "enforcing" },
    disabled,
    ["refused: selinux-disabled"],
  ],
  [
    "sets a boolean persistently",
    { boolean: "nis_enabled", enabled: true },
    {},
    ["setsebool -P nis_enabled on"],
  ],
  [
    "relabels the files of a new rule",
    { files: "/srv/web(/.*)?", type: "httpd_sys_content_t" },
    {},
    ["semanage fcontext -a", "restorecon -R /srv/web"],
  ],
  [
    "does not change a rule that is up to date",
    { port: "8080/tcp", type: "http_port_t" },
    { type: "http_port_t" },
    [],
  ],
])("%s", (_, settings, facts, expected) => {
  const operations = buildApplyOperations(kind, {
    object: testObject(kind, settings),
    found: present({ ...enforcing, ...facts }),
  });
  expect(describeOperations(operations)).toEqual(expected.map((text) => expect.stringContaining(text)));
});

test("deletes a port rule, but keeps the mode", () => {
  const rule = testObject(kind, { port: "8080/tcp", type: "http_port_t" });
  expect(
    describeOperations(
      buildDeleteOperations(kind, { prior: rule, found: present({ ...enforcing, type: "http_port_t" }) }),
    ),
  ).toEqual(["semanage port -d -p tcp 8080"]);
  expect(
    buildDeleteOperations(kind, {
      prior: testObject(kind, { mode: "enforcing" }),
      found: present(enforcing),
    }),
  ).toEqual([]);
});
