/** The directory names follow PyPA's "Recording installed projects", and the project names PEP 503. */
import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import { buildApplyOperations, buildDeleteOperations } from "../../framework/step-lifecycle.ts";
import { asRemoval, scriptContaining, withHostOutput } from "../shared/host-output.test-helper.ts";
import { pythonEnvironmentKind as kind } from "./python-environment.ts";

const applied = {
  path: "/opt/venv",
  packages: ["typing_extensions"],
  versions: { "typing-extensions": "4.12.2" },
  differing: [],
};
const working = { environment: "", project: "typing_extensions-4.12.2.dist-info" };
const upgraded = { ...working, project: "typing_extensions-4.13.0.dist-info" };
const host = (sections: Record<string, string>) => withHostOutput(kind, encodeResponse(sections));

test.each<[Record<string, string>, string[]]>([
  [working, []],
  [upgraded, ["the version of typing-extensions is 4.13.0 instead of 4.12.2"]],
  [{ environment: "" }, ["typing-extensions 4.12.2 is no longer installed"]],
  [{ ...working, changed: "" }, ["the requirements file has changed"]],
])("reads the host output %j as the drift %j", (sections, differing) => {
  expect(host(sections).observe(applied)).toMatchObject({ versions: applied.versions, differing });
});

test.each<[string, Record<string, string>, PlainObject, object[]]>([
  ["leaves an up-to-date environment alone", working, {}, []],
  [
    "creates a missing environment with python3",
    {},
    { versions: null },
    [scriptContaining("python3 -I -m venv")],
  ],
  ["restores the recorded version", upgraded, {}, [scriptContaining("typing-extensions==4.12.2")]],
  [
    "uninstalls a package that was removed from the list",
    working,
    { packages: [], versions: null },
    [scriptContaining("uninstall -y typing-extensions")],
  ],
  [
    "enables the system site packages",
    working,
    { system_site_packages: true, versions: null },
    [scriptContaining("--system-site-packages")],
  ],
  ["leaves externally managed content alone", upgraded, { differing: null }, []],
  ["refuses a missing interpreter", { no_python: "" }, {}, [{ do: "refuse", code: "interpreter-not-found" }]],
  [
    "refuses a directory with other files",
    { occupied: "" },
    {},
    [{ do: "refuse", code: "path-type-conflict" }],
  ],
])("%s", (_, sections, settings, operations) => {
  const { read } = host(sections);
  const { object: prior } = read(applied);
  expect(buildApplyOperations(kind, { ...read({ ...applied, ...settings }), prior })).toMatchObject(
    operations,
  );
});

test("deletes only a directory that is an environment", () => {
  expect(buildDeleteOperations(kind, asRemoval(host(working).read(applied)))).toMatchObject([
    scriptContaining("rm -f pyvenv.cfg"),
  ]);
  expect(buildDeleteOperations(kind, asRemoval(host({ occupied: "" }).read(applied)))).toEqual([]);
});
