import { expect, test } from "vitest";
import { createDependencyResolver } from "./stored-dependencies.ts";

const resolveDependency = createDependencyResolver([
  "conn3x_file.a",
  "module.m[0].conn3x_file.a",
  "module.m[1].conn3x_file.a",
  'module.m[1].module.n["x"].conn3x_file.b',
  "module.other.conn3x_file.a",
]);

test.each([
  ["conn3x_file.b", "conn3x_file.a", ["conn3x_file.a"]],
  ["conn3x_file.b", "conn3x_file.gone", []],
  ["conn3x_file.b", "module.m.conn3x_file.a", ["module.m[0].conn3x_file.a", "module.m[1].conn3x_file.a"]],
  ["module.m[1].conn3x_file.b", "module.m.conn3x_file.a", ["module.m[1].conn3x_file.a"]],
  ['module.m[0].module.n["x"].conn3x_file.a', "module.m.module.n.conn3x_file.b", []],
  [
    'module.m[1].module.k["y"].conn3x_file.a',
    "module.m.module.n.conn3x_file.b",
    ['module.m[1].module.n["x"].conn3x_file.b'],
  ],
  ["module.m[0].conn3x_file.a", "module.other.conn3x_file.a", ["module.other.conn3x_file.a"]],
])("resolves the dependency of %s on %s", (resource, dependency, expected) => {
  expect(resolveDependency(resource, dependency)).toEqual(expected);
});
