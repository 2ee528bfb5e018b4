import { expect, test } from "vitest";
import { DirectoryRegistry } from "./directory-registry.ts";

test("needs a parent until the last object below it is released", () => {
  const registry = new DirectoryRegistry();
  registry.use("one", { paths: ["/srv/app/one"], needsParents: true });
  registry.use("one", { paths: ["/srv/app/one", "/srv/app/key"], needsParents: false });
  registry.use("two", { paths: ["/srv/app/two"], needsParents: true });
  registry.release("two");
  registry.release("two");
  expect([registry.isNeeded("/srv/app"), registry.isDeclared("/srv/app")]).toEqual([true, false]);
  registry.release("one");
  expect(["/srv/app", "/srv/app/key"].map((path) => registry.isNeeded(path))).toEqual([false, false]);
});

test("does not need the parents of an object that only protects its own path", () => {
  const registry = new DirectoryRegistry();
  registry.use("kept", { paths: ["/srv/app"], needsParents: false });
  expect(["/srv/app", "/srv"].map((path) => registry.isNeeded(path))).toEqual([true, false]);
});
