/** Checks that every step kind declares the host objects that it manages, so that two steps on one are compared (G1). */
import { describe, expect, test } from "vitest";
import { toObjectRequest } from "../../src/resources/framework/hook-requests.ts";
import { kinds } from "../../src/resources/index.ts";
import { contracts } from "./kinds.ts";

/** The kinds that manage no object. `command` is not among them, because it declares the path in `creates`. */
const withoutObject: Readonly<Record<string, string>> = {
  ansible: "Conn3x does not know the objects of a role.",
  assert: "It only evaluates a condition.",
  custom_facts: "It only reads the host.",
  facts: "It only reads the host.",
  find: "It only reads the host.",
  getent: "It only reads the host.",
  query: "It only reads the host.",
  read_file: "It only reads the host.",
  stat: "It only reads the host.",
  package_upgrade: "It names no package, and skips those whose version another step sets.",
  reboot: "A reboot is an event and leaves no object.",
  wait_for: "It only reads the host.",
};

/** The kinds whose ID is their only claim. Steps with the same ID are compared by their observed settings. */
const claimedById: Readonly<Record<string, string>> = {
  custom: "The user names the object, and its scripts can do anything.",
  debconf: "Only this kind writes the debconf database, in which a question has one name.",
  flatpak: "Only this kind installs applications, and an application has one ID.",
  http_request: "The URL is the only known name of the remote object.",
  release_directory: "Only this kind writes below PATH/releases, and the ID is the path of the release.",
  release_retention: "Only this kind deletes releases, and the ID is the path of their directory.",
  selinux: "Only this kind writes the policy store, and the ID names the boolean, port or file pattern.",
};

const steps = [...kinds.values()].filter((kind) => kind.role === "step");

describe.each(steps)("the step $name", (kind) => {
  test("declares claims, or has a reason for not doing so", () => {
    const object = {
      ...Object.fromEntries(Object.keys(kind.schema.attributes).map((name) => [name, null])),
      ...contracts.get(kind.type)!.valid,
    };
    const claims = kind.occupies.claims?.({ ...toObjectRequest(kind, object), realNames: undefined }) ?? [];
    const isExempt = kind.name in withoutObject || kind.name in claimedById;
    const declares = isExempt
      ? claims.some(({ role }) => role !== "needs")
      : kind.occupies.claims !== undefined;
    expect(declares).toBe(!isExempt);
  });
});

test.each(Object.keys(claimedById))("%s has an identity and observed settings to compare", (name) => {
  const attributes = Object.values(kinds.get(`conn3x_${name}`)!.schema.attributes);
  expect(attributes.some(({ identity }) => identity)).toBe(true);
  expect(attributes.some(({ observed }) => observed)).toBe(true);
});

test.each(Object.keys(withoutObject))("%s has nothing to remove", (name) => {
  expect(kinds.get(`conn3x_${name}`)!.schema.attributes.on_remove).toBeUndefined();
});
