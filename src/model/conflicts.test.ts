import { expect, test } from "vitest";
import type { Claim, Role } from "./claim.ts";
import { ConflictFinder } from "./conflicts.ts";
import type { Step } from "./host-model.ts";
import { pathKey, propertyKey } from "./key.ts";

const claim = (role: Role, path: string, more: Partial<Claim> = {}): Claim => ({
  key: pathKey(path),
  role,
  setting: "s",
  ...more,
});
const colour = (path: string, value: string | undefined, more: Partial<Claim> = {}) =>
  claim("sets", path, { key: propertyKey(pathKey(path), "colour"), value, ...more });
const part = (change: (text: string) => string) =>
  claim("sets", "/a", {
    key: [...pathKey("/a"), "part:"],
    edit: (content) => Buffer.from(change(String(content))),
  });
const adding = (word: string) => part((text) => (text.includes(word) ? text : text + word));
const whole = (text: string, role: Role = "sets") =>
  claim(role, "/a", { key: propertyKey(pathKey("/a"), "content"), edit: () => Buffer.from(text) });
const withEntry = claim("sets", "/a", {
  entries: { list: () => ["b"], claim: (name) => (name === "b" ? [colour("/a/b", "red")] : []) },
});

const toStep = (one: Claim, more: Partial<Step> = {}): Step => ({
  claims: [one],
  isCertain: true,
  isChanging: true,
  ...more,
});
const createFinder = () =>
  new ConflictFinder({ isOverridden: () => true, getContent: () => Buffer.alloc(0) });

test.each<[string, Claim, Claim, string?]>([
  ["different values", colour("/a", "red"), colour("/a", "blue"), "values"],
  ["equal values", colour("/a", "red"), colour("/a", "red")],
  ["a value and any value", colour("/a", "red"), colour("/a", undefined)],
  ["an accepted value", colour("/a", "red"), colour("/a", "warm", { accepts: () => true })],
  ["a rejected value", colour("/a", "red"), colour("/a", undefined, { accepts: () => false }), "values"],
  ["a value that is not restored", colour("/a", "red"), colour("/a", "blue", { isInitialOnly: true })],
  ["the values of an object and its part", colour("/a", "red"), colour("/a/b", "blue")],
  ["a recursive value", colour("/a", "red", { scope: "recursive" }), colour("/a/b", "blue"), "values"],
  ["an exception", colour("/a", "red", { scope: "recursive", except: () => true }), colour("/a/b", "blue")],
  ["a part of a forbidden object", claim("forbids", "/a"), claim("needs", "/a/b"), "forbidden"],
  ["a property of a forbidden object", claim("forbids", "/a"), colour("/a", "red")],
  ["two forbidden objects", claim("forbids", "/a"), claim("forbids", "/a/b")],
  [
    "a part of an exclusive object",
    claim("sets", "/a", { scope: "exclusive" }),
    claim("sets", "/a/b"),
    "unlisted",
  ],
  ["an entry with another value", withEntry, colour("/a/b", "blue"), "values"],
  ["a path beside an entry", withEntry, colour("/a/c", "blue")],
  ["independent edits", adding("x"), adding("y")],
  ["edits that undo each other", adding("x"), part((text) => text.replace("x", "")), "edits"],
  ["an edit that the whole content has", whole("x"), adding("x")],
  ["an edit that the whole content lacks", whole("y"), adding("x"), "edits"],
  ["an edit that overrides delivered content", whole("y", "delivers"), adding("x")],
])("compares %s in either order", (...[, a, b, reason]) => {
  for (const steps of [
    [toStep(a), toStep(b)],
    [toStep(b), toStep(a)],
  ]) {
    const [expected, finder] = [reason ? [{ reason }] : [], createFinder()];
    expect(createFinder().add(steps)).toMatchObject(expected);
    expect(steps.flatMap((step) => finder.add([step]))).toMatchObject(expected);
  }
  expect(createFinder().add([toStep(a), toStep(b, { isCertain: false })])).toEqual([]);
  expect(createFinder().add([a, b].map((one) => toStep(one, { isChanging: false })))).toEqual([]);
});

test("does not compare the steps that only need one object", () => {
  let reads = 0;
  const steps = Array.from(
    { length: 1000 },
    (): Step => ({
      ...toStep(claim("needs", "/a")),
      get isChanging() {
        reads += 1;
        return true;
      },
    }),
  );
  createFinder().add(steps);
  expect(reads).toBeLessThanOrEqual(steps.length);
});

test("runs each of 500 edits only a few times, whether they are added together or one at a time", () => {
  let runs = 0;
  const count = (text: string) => {
    runs += 1;
    return text;
  };
  const [steps, finder] = [Array.from({ length: 500 }, () => toStep(part(count))), createFinder()];
  createFinder().add(steps);
  for (const step of steps) finder.add([step]);
  expect(runs).toBeLessThan(10 * steps.length);
});
