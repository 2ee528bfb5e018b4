import { expect, test } from "vitest";
import { parseFreeze } from "./freeze-file.ts";

const parse = (content: string, now = "1000") =>
  parseFreeze(`machine a,b,c\nfreeze ${now} ${Buffer.from(content).toString("hex")}\n`);

test("expires by the host's clock, and never if that is unknown", () => {
  const content = "by: alice\r\nuntil: 1970-01-01T00:16:40Z\r\nINC-42\r\n";
  expect(parse(content, "999")).toEqual({ by: "alice", until: "1970-01-01T00:16:40Z", reason: "INC-42" });
  expect(parse(content, "1000")).toBeUndefined();
  expect(parse(content, "")).toBeDefined();
});

test.for(["1970-02-30T00:00:00Z", "1970-01-01", "0", "tomorrow"])("does not expire at %s", (time) => {
  expect(parse(`until: ${time}`, "99999999")).toEqual({ reason: `until: ${time}` });
});

test("shortens the text, and replaces control characters", () => {
  const { by, reason } = parse(`by: \x1b[2J\u202e\n\x07\t${"x".repeat(5000)}`)!;
  expect(`${by}${reason}`).not.toMatch(/[\p{Cc}\u202e]/u);
  expect(reason.length).toBeLessThan(220);
});
