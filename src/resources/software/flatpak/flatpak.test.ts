/** The list has the columns `ref` and `origin` of flatpak-list(1). */
import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import { buildApplyOperations, buildDeleteOperations } from "../../framework/step-lifecycle.ts";
import { asRemoval, scriptContaining, withHostOutput } from "../shared/host-output.test-helper.ts";
import { flatpakKind as kind } from "./flatpak.ts";

const [name, ref, commit] = ["org.test.One", "org.test.One/x86_64/stable", "a".repeat(64)];
const hostOutput = encodeResponse({
  flatpak: "",
  list: `${ref}\tfirst`,
  remote: "first",
  [`${ref}/active`]: commit,
});
const flags = "--system --noninteractive -y";
const { read, observe } = withHostOutput(kind, hostOutput);

test.each<[PlainObject, PlainObject]>([
  [{ name }, { state: null, remote: null, commit: null }],
  [
    { name, remote: "second", commit: "b".repeat(64) },
    { remote: "first", commit },
  ],
  [{ name, state: "absent" }, { state: "present" }],
  [{ name: "org.test.On" }, { state: "absent" }],
  [{ name: `${name}//beta` }, { state: "absent" }],
])("reads %j as %j", (settings, observed) => {
  expect(observe(settings)).toMatchObject(observed);
});

test.each<[PlainObject, readonly unknown[]]>([
  [{ name, remote: "first", commit }, []],
  [{ name, drift: { ignore: ["remote", "commit"] } }, []],
  [{ name: "org.test.Two" }, [scriptContaining(`flatpak install ${flags} org.test.Two//`)]],
  [
    { name, commit: "b".repeat(64) },
    [scriptContaining(`flatpak update ${flags} --commit=${"b".repeat(64)} ${ref}`)],
  ],
  [
    { name, remote: "second", remote_url: "https://example.com/a" },
    [scriptContaining("--from second https://example.com/a"), scriptContaining(`--reinstall second ${ref}`)],
  ],
  [{ name, remote: "second" }, [{ do: "refuse", code: "unknown-flatpak-remote" }]],
])("returns the expected operations for %j", (settings, operations) => {
  expect(buildApplyOperations(kind, read(settings))).toMatchObject(operations);
});

test("uninstalls on deletion, unless the step declared the application absent", () => {
  expect(buildDeleteOperations(kind, asRemoval(read({ name })))).toMatchObject([
    scriptContaining(`flatpak uninstall ${flags} ${ref}`),
  ]);
  expect(buildDeleteOperations(kind, asRemoval(read({ name, state: "absent" })))).toEqual([]);
});
