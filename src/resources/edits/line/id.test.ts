/** Tests that the ID of a line step does not reveal the text of the line. */
import { expect, test } from "vitest";
import { formatId } from "../../framework/instance-id.ts";
import { lineKind } from "./line.ts";

const path = "/etc/app.conf";
const object = { path, regexp: null, line: "password = hunter2" };
// printf 'password = hunter2' | sha256sum | cut -c 1-12
const digest = "7315f4ef0c7f";

test("builds the ID from the path and either the pattern or a hash of the line", () => {
  const of = (settings: Parameters<typeof formatId>[1]) => formatId(lineKind, settings);
  expect(of(object)).toBe(`${path}:${digest}`);
  expect(of({ ...object, line: "password = hunter3" })).not.toBe(of(object));
  expect(of({ ...object, regexp: "^password" })).toBe(`${path}:^password`);
  expect(of({ path, regexp: null, line: null })).toBe(path);
});
