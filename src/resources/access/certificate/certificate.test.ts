import { expect, test } from "vitest";
import { certificateKind } from "./certificate.ts";

test.each([
  ["/etc/ssl/ca.key", true],
  [null, false],
])("with key_path = %s, a removal reports data loss: %s", (keyPath, expected) => {
  expect(certificateKind.dataLoss?.onRemoval?.({ key_path: keyPath })).toBe(expected);
});
