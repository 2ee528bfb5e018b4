/** The definition follows "DEB822-STYLE FORMAT" in sources.list(5). */
import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { present, testObject } from "../../framework/testing/test-object.ts";
import { apt } from "../package/apt/apt.ts";
import { scriptContaining } from "../shared/host-output.test-helper.ts";
import { formats } from "./formats.ts";
import { repositoryKind as kind } from "./repository.ts";

const rendered = "Types: deb\nURIs: https://example.com/debian\nSuites: bookworm\nComponents: main\n";
const [enabled, disabled] = [`${rendered}Enabled: yes\n`, `${rendered}Enabled: no\n`];
const vendor = (settings: PlainObject) =>
  testObject(kind, { name: "vendor", url: "https://example.com/debian", suites: ["bookworm"], ...settings });
const facts = (definition: string | null) => ({
  manager: apt,
  format: formats.get("apt"),
  definition,
  keySha256: null,
});

test("reads the enabled flag separately from the definition, and reads the URL for an import", () => {
  expect(observeObject(kind, vendor({}), facts(enabled))).toMatchObject({
    manager: "apt",
    rendered,
    enabled: null,
  });
  expect(observeObject(kind, vendor({ url: null }), facts(disabled))).toMatchObject({
    url: "https://example.com/debian",
    rendered,
    enabled: false,
  });
});

test.each<[string, PlainObject, string | null, readonly unknown[]]>([
  ["leaves an up-to-date file alone", {}, enabled, []],
  ["writes a missing file", {}, null, [scriptContaining(enabled)]],
  ["enables a repository by default", {}, disabled, [scriptContaining(enabled)]],
  [
    "keeps an externally managed enabled flag",
    { enabled: false, drift: { ignore: ["enabled"] } },
    disabled,
    [],
  ],
  ["requires suites with apt", { suites: null }, null, [{ do: "refuse", summary: "Missing suites" }]],
])("%s", (_, settings, definition, operations) => {
  expect(
    buildApplyOperations(kind, { object: vendor(settings), found: present(facts(definition)) }),
  ).toMatchObject(operations);
});

test.each([true, false])("deletes the key only if the step created it: %s", (createdKey) => {
  const operations = buildDeleteOperations(kind, {
    prior: vendor({ key: "KEY" }),
    found: present(facts(enabled)),
    ownership: { created: createdKey ? [["signing key:vendor"]] : [], kept: [] },
  });
  expect(operations).toMatchObject([scriptContaining("/etc/apt/sources.list.d/vendor.sources")]);
  expect(JSON.stringify(operations).includes("/etc/apt/keyrings/vendor.asc")).toBe(createdKey);
});
