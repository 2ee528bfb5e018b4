import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { normalizeArguments } from "./arguments.ts";

const optionNames = {
  flags: new Set(["auto-approve", "refresh", "json"]),
  values: new Set(["var", "state", "chdir"]),
};
const normalize = (...argv: string[]) => normalizeArguments(argv, optionNames);

describe("normalizeArguments", () => {
  it.each<[string[], string[]]>([
    [
      ["plan", "-auto-approve"],
      ["plan", "--auto-approve=true"],
    ],
    [
      ["plan", "--auto-approve"],
      ["plan", "--auto-approve=true"],
    ],
    [["-refresh=false"], ["--refresh=false"]],
    [["-var", "a=b"], ["--var=a=b"]],
    [["-var=a=b"], ["--var=a=b"]],
    [["--var", "a=b"], ["--var=a=b"]],
    [["-var", "-auto-approve"], ["--var=-auto-approve"]],
    [["-var", "a=\n-json"], ["--var=a=\n-json"]],
    [["-var="], ["--var="]],
    [
      ["-chdir=x", "plan"],
      ["--chdir=x", "plan"],
    ],
    [["-var"], ["--var"]],
    [
      ["-unknown", "x"],
      ["--unknown", "x"],
    ],
    [["-unknown=y"], ["--unknown=y"]],
    [["-h"], ["-h"]],
    [["-"], ["-"]],
    [
      ["plan", "--", "-json"],
      ["plan", "--", "-json"],
    ],
    [
      ["a-b", "-1"],
      ["a-b", "-1"],
    ],
  ])("%j → %j", (given, expected) => {
    expect(normalize(...given)).toEqual(expected);
  });

  it("is idempotent and preserves the text of every argument", async () => {
    const argument = fc.oneof(
      fc.constantFrom("-var", "--var", "-json", "--refresh=false", "--", "plan", "-h", "-x=y", "-state=a b"),
      fc.string(),
    );
    await fc.assert(
      fc.property(fc.array(argument), (argv) => {
        const once = normalize(...argv);
        expect(normalize(...once)).toEqual(once);
        const bare = (all: readonly string[]) => all.join("").replaceAll(/=true|[-=]/g, "");
        expect(bare(once)).toBe(bare(argv));
      }),
    );
  });
});
