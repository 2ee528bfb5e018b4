import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { linkQuery } from "../../files/link/facts.ts";
import needsLibrary from "../requirements/facts.sh";
import { requirementsQuery } from "../requirements/facts.ts";
import pathFactsLibrary from "./path-facts.sh";
import { buildPathsScript } from "./path-facts.ts";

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
    const scripts = [
      buildPathsScript([[path, true]], true),
      linkQuery.buildScript([[path, ""]], false),
      requirementsQuery.buildScript([{ type: "space", name: path }], false),
    ];
    for (const { text } of scripts) expect(shell(text).error).toBeUndefined();
  }
});
