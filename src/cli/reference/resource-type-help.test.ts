import { describe, expect, it } from "vitest";
import { kinds } from "../../resources/index.ts";
import { formatKind, formatKindList } from "./resource-type-help.ts";
import { splitSettings } from "./resource-type-page.ts";

const all = [...kinds.values()];

describe("the kind reference for terminals", () => {
  it("lists each kind by its block name and wraps lines to the given width", () => {
    const lines = formatKindList(all, 60).split("\n");
    expect(lines.every((line) => line.length <= 60)).toBe(true);
    expect(lines).toContainEqual(expect.stringMatching(/^file +Manages a regular file/));
    expect(lines).toContainEqual(expect.stringMatching(/^handler service +Restarts or reloads/));
  });

  it.each(all.map((kind) => [kind.type, kind] as const))(
    "shows every setting and an example for %s",
    (_, kind) => {
      const text = formatKind(kind, 80);
      for (const name of Object.keys(splitSettings(kind).block.attributes))
        expect(text).toContain(`\n  ${name} (`);
      expect(text).toContain("Example\n\n  step ");
    },
  );

  it("starts with the example and the settings that it uses", () => {
    const [start = ""] = formatKind(kinds.get("conn3x_file")!, 80).split("\nDescription\n");
    expect(start).toMatch(/^file\n\n.*\n\nExample\n/);
    expect(start.match(/(?<=^ {2})\w+(?= \()/gm)).toEqual(["path", "content", "mode", "owner"]);
  });

  it("marks settings that are required, sensitive or checked for drift", () => {
    const text = formatKind(kinds.get("conn3x_file")!, 80);
    expect(text).not.toMatch(/^ {2}(when|later_edits) \(/m);
    expect(text).toContain("  path (string, required, forces replacement)\n");
    expect(text).toMatch(/ {2}secret_content \(string, .*sensitive/);
    expect(text).toMatch(/ {2}mode \(string, checked for drift\)/);
  });
});
