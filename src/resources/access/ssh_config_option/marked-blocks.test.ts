import { expect, test } from "vitest";
import { joinLines, splitLines } from "../../framework/index.ts";
import { setOption } from "./edit.ts";

const mark = (text: string) => text.replace("<", "# BEGIN b").replace(">", "# END b");

test.each([
  ["<\nHost a\n  User u\n>\n", "<\nHost a\n  User u\n>\n  Port 2\n"],
  ["Host a\n<\n  User u\nHost b\n>\n", "Host a\n  Port 2\n<\n  User u\nHost b\n>\n"],
  ["<\nHost b\nHost *\n>\n", "Host a\n    Port 2\n<\nHost b\nHost *\n>\n"],
  ["<\nHost b\n>\n# all\nHost *\n", "<\nHost b\n>\nHost a\n    Port 2\n# all\nHost *\n"],
])("adds an option outside the marked block in %j", (before, after) =>
  expect(String(joinLines(setOption(splitLines(Buffer.from(mark(before))), "a", "Port", ["2"])))).toBe(
    mark(after),
  ),
);
