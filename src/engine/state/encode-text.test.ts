import { createHash } from "node:crypto";
import { describe, expect, it } from "vitest";
import { encodeText } from "./encode-text.ts";

describe("encodeText", () => {
  it.each([
    ["an empty list", []],
    ["small parts", ["a", "", "é", "🐈"]],
    ["parts of all sizes", ["x".repeat(300_000), "é".repeat(200_000), "y", "z".repeat(600_000)]],
  ])("returns the bytes and hash of the joined text for %s", (_, parts) => {
    const whole = Buffer.from(parts.join(""));
    const { bytes, hash } = encodeText(parts.values());
    expect(Buffer.concat([...bytes]).equals(whole)).toBe(true);
    expect(hash).toBe(createHash("sha256").update(whole).digest("hex"));
  });
});
