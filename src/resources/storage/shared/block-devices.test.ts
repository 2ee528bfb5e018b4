import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { parseSections } from "../../framework/query-output-sections.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import { parseDevice, requireBlank } from "./block-devices.ts";

// The cases follow "EXIT STATUS" and "--output export" in blkid(8).
test.each([
  ["STATUS=2\n", { state: "blank" }],
  ["DEVNAME=/dev/a\nPART_ENTRY_SCHEME=gpt\nPART_ENTRY_TYPE=0fc6\n", { state: "blank" }],
  ["DEVNAME=/dev/a\nPTTYPE=gpt\n", { state: "used", type: "gpt partition table" }],
  ["DEVNAME=/dev/a\nLABEL=a\\ b\nTYPE=crypto_LUKS\n", { state: "used", type: "crypto_LUKS", label: "a b" }],
  ["blkid: error: /dev/a: No medium found\nSTATUS=2\n", { state: "unknown" }],
  ["blkid: /dev/a: ambivalent result\nSTATUS=8\n", { state: "unknown" }],
  ['/dev/a: TYPE="ext4"\n', { state: "unknown" }],
  ["", { state: "unknown" }],
])("interprets the blkid output %j", (output, device) => {
  const sections = parseSections(encodeResponse({ "node /dev/a": "block", "probed /dev/a": output }));
  expect(parseDevice(sections, "/dev/a")).toMatchObject(device);
});

test.runIf(process.platform === "linux").each([
  ["accepts a device without signatures", "/dev/zero", "return 2", true],
  ["accepts an empty partition", "/dev/zero", "echo PART_ENTRY_TYPE=0fc6", true],
  ["rejects a device with a signature", "/dev/zero", "echo TYPE=xfs", false],
  ["rejects conflicting signatures", "/dev/zero", "return 8", false],
  ["rejects a device that cannot be read", "/", "return 2", false],
])("the final check before formatting %s", (_, path, blkid, passes) => {
  const { status } = spawnSync("sh", ["-c", `blkid() { ${blkid}; }\n${requireBlank(path).text}`]);
  expect(status === 0).toBe(passes);
});
