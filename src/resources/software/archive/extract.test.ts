import { expect, test } from "vitest";
import { selectExtractedFiles } from "./extract.ts";

const entries = ["./", "./app-1/", "./app-1/app.conf", "./app-1/doc/", "./app-1/doc/a.md", "app-1//bin/run"];
const unset = { strip: null, include: null, exclude: null };

test.for([
  [{}, ["app-1/app.conf", "app-1/doc/a.md", "app-1/bin/run"]],
  [{ strip: 1 }, ["app.conf", "doc/a.md", "bin/run"]],
  [{ strip: 1, exclude: ["doc", "*.conf"] }, ["bin/run"]],
  [{ strip: 1, include: ["doc", "bin"], exclude: ["*.md"] }, ["bin/run"]],
] as const)("selects the files that are extracted with %j", ([settings, names]) => {
  expect(selectExtractedFiles({ ...unset, ...settings }, entries)).toEqual(names);
});
