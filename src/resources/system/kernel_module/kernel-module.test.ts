import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { buildApplyOperations, observeObject } from "../../framework/step-lifecycle.ts";
import { describeOperations, present, testObject } from "../../framework/testing/test-object.ts";
import { textFile } from "../../framework/text/testing/files.ts";
import type { KernelModuleFacts } from "./facts.ts";
import { kernelModuleKind as kind } from "./kernel-module.ts";

const unloaded: KernelModuleFacts = {
  load: textFile(undefined),
  options: textFile(undefined),
  stored: { state: "on_demand", options: {} },
  loaded: false,
  parameters: new Map(),
  otherDirectives: [],
  builtIn: false,
  hasModprobe: true,
  bootMount: undefined,
  installed: new Set(["dummy"]),
};
const module = (settings: PlainObject) => testObject(kind, { name: "dummy", ...settings });
const apply = (settings: PlainObject, facts: Partial<KernelModuleFacts> = {}, prior?: PlainObject) =>
  describeOperations(
    buildApplyOperations(kind, {
      object: module(settings),
      found: present({ ...unloaded, ...facts }),
      prior,
    }),
  );

test("configures a module to load at boot only after it has loaded successfully", () => {
  expect(apply({}).slice(-2)).toEqual([
    "modprobe dummy",
    "put /etc/modules-load.d/conn3x-dummy.conf: dummy\n",
  ]);
});

// According to modprobe.d(5), blacklist only disables a module's aliases.
test("blocks a module by its name before unloading it", () => {
  expect(apply({ state: "blocked" }, { loaded: true })).toEqual([
    expect.stringContaining("blacklist dummy\ninstall dummy /bin/false\n"),
    "rmmod dummy",
  ]);
});

test.each<[string, PlainObject, Partial<KernelModuleFacts>, PlainObject?]>([
  ["live = false", { live: false }, {}],
  ["a built-in module", {}, { builtIn: true }],
  ["an externally managed state", { drift: { mode: null, ignore: ["state"] } }, {}, module({})],
])("does not run modprobe for %s", (_, settings, facts, prior) => {
  expect(apply(settings, facts, prior)).not.toContain("modprobe dummy");
});

test("refuses a module that the kernel does not have", () => {
  expect(apply({ name: "dumy" })).toEqual(["refused: unknown-kernel-module"]);
});

test("reports a module that was unloaded by hand as drift", () => {
  expect(
    observeObject(kind, module({}), { ...unloaded, stored: { state: "loaded", options: {} } }).state,
  ).toBe("on_demand");
});
