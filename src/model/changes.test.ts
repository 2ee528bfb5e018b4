import { expect, test } from "vitest";
import { type Answer, findInvalidatedClaim, HostChanges } from "./changes.ts";
import type { Claim, Role } from "./claim.ts";
import { type Key, pathKey, propertyKey } from "./key.ts";
import { findBreakingTransition } from "./needs.ts";
import { creationKey, deletionKey, type Transition, unlimitedReach } from "./transition.ts";

const claim = (role: Role, key: Key, value?: string): Claim => ({ key, role, value, setting: "any" });
const claimPath = (path: string, type: string) => [
  claim("sets", pathKey(path)),
  claim("sets", propertyKey(pathKey(path), "type"), type),
];

/** Returns a transition at a position in a chain of dependent steps. */
const place = (position: number, values: Partial<Transition>): Transition => ({
  ...{
    claims: [],
    stored: [],
    reach: {},
    isCertain: true,
    isChanging: true,
    isRemoval: false,
    runsFirst: false,
  },
  order: { resource: String(position), predecessors: Array.from({ length: position }, (_, i) => String(i)) },
  ...values,
});
const update = (key: Key, from: string, to: string) => ({
  stored: [claim("sets", key, from)],
  claims: [claim("sets", key, to)],
});

const [file, uid] = [pathKey("/srv/app/conf"), propertyKey(["user:app"], "uid")];
const write = { claims: claimPath("/srv/app/conf", "file") };
const removal = { stored: write.claims, isRemoval: true };
const command = { reach: unlimitedReach };

test.each<[string, Answer, Partial<Transition>, Key]>([
  ["a new value", "yes", update(uid, "1", "2"), uid],
  ["a new value under an unknown condition", "maybe", { ...update(uid, "1", "2"), isCertain: false }, uid],
  ["a new value in an unordered step", "maybe", { ...update(uid, "1", "2"), order: undefined }, uid],
  ["a new value in a later step", "no", place(2, update(uid, "1", "2")), uid],
  ["a change of another object", "no", update(uid, "1", "2"), ["user:web"]],
  ["a change of any object of a type", "maybe", update(uid, "1", "2"), ["user:"]],
  ["a step that only needs the object", "no", { claims: [claim("needs", ["user:app"])] }, uid],
  ["a command", "maybe", command, file],
  ["a key outside the reach", "no", { reach: { allExcept: [["user:"]] } }, uid],
  ["the creation of a parent", "maybe", write, creationKey(pathKey("/srv"))],
  ["a path with a similar name", "maybe", write, pathKey("/mnt/conf")],
  ["the contents of a new directory", "no", { claims: claimPath("/srv", "directory") }, creationKey(file)],
  ["the contents of a new link", "maybe", { claims: claimPath("/srv", "link") }, creationKey(file)],
  ["the deletion of a removed file", "yes", removal, deletionKey(file)],
  ["the creation of a removed file", "no", removal, creationKey(file)],
])("the answer for %s is %s", (_, answer, other, key) => {
  expect(new HostChanges([place(0, other)]).changesBefore(place(1, {}), key)).toBe(answer);
});

const content = propertyKey(file, "content");
const newTarget = update(propertyKey(pathKey("/srv/app"), "target"), "v1", "v2");

test.each<[string, boolean, Partial<Transition>, readonly Claim[]]>([
  ["a new value of a needed property", true, update(uid, "1", "2"), [claim("needs", uid)]],
  ["the same value", false, update(uid, "1", "1"), [claim("needs", uid)]],
  ["a change of a needed object", false, update(uid, "1", "2"), [claim("needs", ["user:app"])]],
  ["a command", false, command, [claim("needs", uid)]],
  ["a write of needed content", true, update(content, "download", "download"), [claim("needs", content)]],
  ["a changed link above a file", true, newTarget, write.claims],
  ["a changed link above a directory", false, newTarget, claimPath("/srv/app/data", "directory")],
])("%s repeats a step: %s", (_, isRepeated, earlier, claims) => {
  expect(findInvalidatedClaim(new HostChanges([place(0, earlier)]), place(1, { claims })) !== undefined).toBe(
    isRepeated,
  );
});

const move = { claims: [claim("forbids", file)], ...command };
const needsFile = claim("needs", file);
const unused: Claim = { ...claim("needs", ["volume:data"]), scope: "exclusive" };
const use = { claims: [claim("creates-if-missing", unused.key)] };

test.each<[string, boolean, readonly Transition[], Claim]>([
  ["a removal", true, [place(0, removal)], needsFile],
  ["a possible removal", false, [place(0, { ...removal, isCertain: false })], needsFile],
  ["a removal before a write", false, [place(0, removal), place(1, write)], needsFile],
  ["a removal whose write comes too late", true, [place(0, removal), place(3, write)], needsFile],
  ["a move before a command", false, [place(0, move), place(1, command)], needsFile],
  ["a move after a command", true, [place(0, command), place(1, move)], needsFile],
  ["an earlier value", true, [place(0, update(uid, "1", "2"))], claim("needs", uid, "1")],
  ["a later value", false, [place(3, update(uid, "1", "2"))], claim("needs", uid, "1")],
  ["an earlier use", true, [place(0, use)], unused],
  ["a later use", false, [place(3, use)], unused],
])("%s leaves a need unmet: %s", (_, isUnmet, others, need) => {
  expect(findBreakingTransition(others, place(2, {}), need) !== undefined).toBe(isUnmet);
});
