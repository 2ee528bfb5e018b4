import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { listFlaggedSettings } from "../../framework/hook-requests.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { capabilitiesKind } from "./capabilities.ts";

const path = "/usr/bin/ping";
const capabilitiesStep = (values: PlainObject = {}) =>
  testObject(capabilitiesKind, { path, capabilities: ["NET_RAW"], ...values });
const parse = (sections: Record<string, string | readonly string[]>) =>
  capabilitiesKind.read.query.parse(encodeResponse(sections), [path])[0]!;
/** Parses the facts of a file, given the text that `getcap -v` prints after its path. */
const withCapabilities = (text: string) =>
  parse({ file: path, "program getcap": "", set: `${path}${text}\n` });
const matchScript = (command: string) => [{ script: { text: expect.stringContaining(command) } }];

test.each([
  [" cap_net_raw=ep", { capabilities: ["NET_RAW"], flags: null }],
  [" = cap_net_raw+p", { capabilities: ["NET_RAW"], flags: "p" }],
  [" cap_net_admin,cap_net_raw=ep", { capabilities: ["cap_net_admin", "cap_net_raw"] }],
])("reads the getcap output %j", (text, expected) => {
  const found = withCapabilities(text);
  expect(
    found.state === "present" && observeObject(capabilitiesKind, capabilitiesStep(), found.facts),
  ).toMatchObject(expected);
});

test("runs setcap only if the capabilities differ", () => {
  expect(
    buildApplyOperations(capabilitiesKind, {
      object: capabilitiesStep(),
      found: withCapabilities(" cap_net_raw=ep"),
    }),
  ).toEqual([]);
  expect(
    buildApplyOperations(capabilitiesKind, { object: capabilitiesStep(), found: withCapabilities("") }),
  ).toMatchObject(matchScript("cap_net_raw=ep"));
});

test("uses the host's values for externally managed settings", () => {
  expect(listFlaggedSettings(capabilitiesKind, "inheritsHostValue")).toEqual(["capabilities", "flags"]);
});

test("fails to apply if the file is missing, but allows the step to be removed", () => {
  const missing = parse({ file: "", "program getcap": "" });
  expect(
    buildApplyOperations(capabilitiesKind, { object: capabilitiesStep(), found: missing }),
  ).toMatchObject([{ code: "file-not-found" }]);
  expect(buildDeleteOperations(capabilitiesKind, { prior: capabilitiesStep(), found: missing })).toEqual([]);
});

test("removes all capabilities when the step is removed", () => {
  expect(
    buildDeleteOperations(capabilitiesKind, {
      prior: capabilitiesStep(),
      found: withCapabilities(" cap_net_raw=ep"),
    }),
  ).toMatchObject(matchScript("setcap -r"));
});
