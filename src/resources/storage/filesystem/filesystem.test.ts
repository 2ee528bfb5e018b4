import { expect, test } from "vitest";
import { toConfigRequest } from "../../framework/hook-requests.ts";
import type { FilesystemFacts } from "./facts.ts";
import { filesystemKind } from "./filesystem.ts";

test.each<[FilesystemFacts["device"], string | null, boolean]>([
  [{ state: "missing" }, "ext4", true],
  [{ state: "missing" }, null, false],
  [{ state: "blank", isFile: false }, "ext4", false],
])("for the device %j and overwrite = %s, a plan reports data loss: %s", (device, overwrite, expected) => {
  const facts = { device, available: [], hasRoom: false, fstab: [] };
  expect(
    filesystemKind.removal?.dataLoss?.onApply?.({
      ...toConfigRequest(filesystemKind, { type: "xfs", overwrite }),
      facts,
    }),
  ).toBe(expected);
});
