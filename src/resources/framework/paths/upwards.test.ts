import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { linkFacts } from "../../files/link/facts.ts";
import needsLibrary from "../needs/facts.sh";
import { needFacts } from "../needs/facts.ts";
import pathFactsLibrary from "./path-facts.sh";
import { askPaths } from "./path-facts.ts";

const shell = (input: string) => spawnSync("/bin/sh", [], { input, timeout: 5000, encoding: "utf8" });

test.each([
  ["/a/b c", "/a"],
  ["/a", ""],
  ["", ""],
  ["a/b", "a"],
  ["a", ""],
])("the ancestor search moves from %j to %j", (path, parent) => {
  for (const library of [needsLibrary, pathFactsLibrary]) {
    const [goUp, name] = /case \$(\w+) in \*\/\*\).*?esac/.exec(library)!;
    expect(shell(`${name}='${path}'; ${goUp}; printf '<%s>' "$${name}"`).stdout).toBe(`<${parent}>`);
  }
});

test("path queries terminate for a path that is not absolute", () => {
  for (const path of ["null", "a/b", ""]) {
    const asked = [
      askPaths([[path, true]], true),
      linkFacts.ask([[path, ""]], false),
      needFacts.ask([{ what: "space", name: path }], false),
    ];
    for (const { text } of asked) expect(shell(text).error).toBeUndefined();
  }
});
