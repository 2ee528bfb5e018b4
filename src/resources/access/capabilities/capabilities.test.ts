import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { capabilitiesKind } from "./capabilities.ts";

const path = "/usr/bin/ping";
const capabilitiesStep = (values: PlainObject = {}) =>
  testObject(capabilitiesKind, { path, capabilities: ["NET_RAW"], ...values });
const parse = (sections: Record<string, string | readonly string[]>) =>
  capabilitiesKind.facts.parse(encodeResponse(sections), [path])[0]!;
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
    found.state === "present" && capabilitiesKind.observe(found.facts, capabilitiesStep()),
  ).toMatchObject(expected);
});

test("runs setcap only if the capabilities differ", () => {
  expect(capabilitiesKind.operate(capabilitiesStep(), withCapabilities(" cap_net_raw=ep"))).toEqual([]);
  expect(capabilitiesKind.operate(capabilitiesStep(), withCapabilities(""))).toMatchObject(
    matchScript("cap_net_raw=ep"),
  );
});

test("uses the host's values for externally managed settings", () => {
  expect(capabilitiesKind.inheritsHostValue).toEqual(["capabilities", "flags"]);
});

test("fails to apply if the file is missing, but allows the step to be removed", () => {
  const missing = parse({ file: "", "program getcap": "" });
  expect(capabilitiesKind.operate(capabilitiesStep(), missing)).toMatchObject([{ code: "file-not-found" }]);
  expect(capabilitiesKind.remove(capabilitiesStep(), missing)).toEqual([]);
});

test("removes all capabilities when the step is removed", () => {
  expect(capabilitiesKind.remove(capabilitiesStep(), withCapabilities(" cap_net_raw=ep"))).toMatchObject(
    matchScript("setcap -r"),
  );
});
