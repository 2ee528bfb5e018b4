import { describe, expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { showValues } from "../../../values/schema/schema.ts";
import { Unknown } from "../../../values/value.ts";
import { type ReadPurpose, type ReadResult, ResponseError } from "../../framework/fact-query.ts";
import { toPlanRequest, toReadRequest, validateConfig } from "../../framework/hook-requests.ts";
import type { ScriptOperation } from "../../framework/operation.ts";
import { buildApplyOperations, checkStep, observeObject } from "../../framework/step-lifecycle.ts";
import { apt } from "./apt/apt.ts";
import type { PackageFacts } from "./facts.ts";
import { packageKind } from "./package.ts";
import type { PackageState } from "./shared/package-manager.ts";

const packageObject = (settings: PlainObject): PlainObject => ({
  name: null,
  names: null,
  version: null,
  state: null,
  hold: null,
  update_cache: null,
  cache_valid_time: null,
  lock_timeout: null,
  automatic: null,
  allow_removal: null,
  removed_later: null,
  on_remove: null,
  ...settings,
});
const states = {
  installed: { state: "installed", version: "1.0", held: false, providers: [] },
  held: { state: "installed", version: "1.0", held: true, providers: [] },
  absent: { state: "absent", version: null, held: false, providers: [] },
  configured: { state: "configured", version: null, held: false, providers: [] },
  broken: { state: "broken", version: "1.0", held: false, providers: [] },
  automatic: { state: "installed", version: "1.0", held: false, automatic: true, providers: [] },
  provided: { state: "absent", version: null, held: false, automatic: true, providers: ["exim4"] },
} as const satisfies Record<string, PackageState>;
type StateName = keyof typeof states;

const facts = (packages: Readonly<Record<string, PackageState>>, interrupted = false): PackageFacts => ({
  manager: apt,
  interrupted,
  packages: new Map(Object.entries(packages)),
});
const found = (
  packages: Readonly<Record<string, PackageState>>,
  interrupted = false,
): ReadResult<PackageFacts> => ({
  state: "present",
  facts: facts(packages, interrupted),
});
const listPurposes = (settings: PlainObject, hostState: ReadResult<PackageFacts>) =>
  buildApplyOperations(packageKind, { object: packageObject(settings), found: hostState }).map(
    (operation) => (operation as ScriptOperation).purpose,
  );

describe("operate", () => {
  test.each<[PlainObject, StateName, readonly (string | undefined)[]]>([
    [{}, "installed", []],
    [{}, "provided", []],
    [{}, "absent", ["install p"]],
    [{}, "configured", ["install p"]],
    [{}, "broken", ["install p"]],
    [{ update_cache: false }, "absent", ["install p"]],
    [{ version: "1.0" }, "installed", []],
    [{ version: "1.*" }, "installed", []],
    [{ version: "2.0" }, "installed", ["install p"]],
    [{ version: "1.0" }, "provided", ["install p"]],
    [{ state: "absent" }, "installed", ["remove p"]],
    [{ state: "absent" }, "broken", ["remove p"]],
    [{ state: "absent" }, "absent", []],
    [{ state: "absent" }, "provided", []],
    [{ state: "absent" }, "configured", []],
    [{ state: "purged" }, "configured", ["remove p"]],
    [{ state: "purged" }, "absent", []],
    [{ hold: true }, "installed", ["hold p"]],
    [{ hold: true }, "held", []],
    [{ hold: false }, "held", ["release the hold on p"]],
    [{ hold: false, version: "2.0" }, "held", ["release the hold on p", "install p"]],
    [{ version: "2.0" }, "held", [undefined]],
    [{ state: "absent" }, "held", [undefined]],
    [{ state: "absent", hold: false }, "held", ["release the hold on p", "remove p"]],
    [{ automatic: false }, "automatic", ["mark p as manually installed"]],
    [{ automatic: null }, "automatic", []],
    [{ automatic: false }, "provided", ["mark exim4 as manually installed"]],
    [{ automatic: false, version: "2.0" }, "automatic", ["install p"]],
    [{ hold: true, version: "2.0" }, "held", ["install p", "hold p"]],
    [{ hold: true }, "absent", ["install p", "hold p"]],
  ])("returns the expected operations for %j if the package is %s", (settings, state, expected) => {
    expect(listPurposes({ name: "p", ...settings }, found({ p: states[state] }))).toEqual(expected);
  });

  test("installs only the missing packages, in one transaction", () => {
    const hostState = found({ a: states.absent, b: states.installed, c: states.absent });
    expect(listPurposes({ names: ["c", "a", "b"] }, hostState)).toEqual(["install a, c"]);
  });

  test("completes an interrupted installation first, but only if a change is needed", () => {
    const hostState = found({ p: states.absent }, true);
    expect(listPurposes({ name: "p" }, hostState)).toEqual([
      "finish an interrupted installation",
      "install p",
    ]);
    expect(listPurposes({ name: "p" }, found({ p: states.installed }, true))).toEqual([]);
  });

  test("installs the exact version and allows a downgrade", () => {
    const operations = buildApplyOperations(packageKind, {
      object: packageObject({ name: "p", version: "1.0" }),
      found: found({ p: states.absent }),
    });
    const { script } = operations.at(-1) as ScriptOperation;
    expect(script.text).toContain('c3x_apt "$@" --allow-downgrades install -- p=1.0\n');
  });

  test("passes the preferred release and the choice of recommended packages to every run of apt-get", () => {
    const settings = { name: "pkg", install_recommends: false, default_release: "trixie-backports" };
    const [{ script }] = buildApplyOperations(packageKind, {
      object: packageObject(settings),
      found: found({ pkg: states.absent }),
    }) as [ScriptOperation];
    const runs = script.text.split("\n").filter((line) => line.includes("install -- pkg"));
    expect(runs).not.toEqual([]);
    for (const run of runs) expect(run).toContain(" -o APT::Install-Recommends=false -t trixie-backports ");
  });

  test("refuses to apply if the package manager is not supported", () => {
    const why = "cannot be managed: …";
    expect(
      buildApplyOperations(packageKind, {
        object: packageObject({ name: "p" }),
        found: { state: "unreadable", why },
      }),
    ).toMatchObject([{ do: "refuse" }]);
  });
});

describe("follow-up query", () => {
  const { buildProbe: buildFollowUp } = packageKind.read.followUp!;
  const listQueries = (
    settings: PlainObject,
    state: StateName,
    readPurpose: ReadPurpose,
  ): readonly string[] => {
    const probe = buildFollowUp({
      ...toReadRequest(packageKind, packageObject({ name: "p", ...settings }), facts({ p: states[state] })),
      purpose: readPurpose,
    });
    if (probe === undefined) return [];
    if (probe.type !== "script") throw new Error(probe.type);
    return ["providers", "available", "simulation"].filter((part) =>
      probe.script.text.includes(`echo ${part}`),
    );
  };
  const all = ["providers", "available", "simulation"];
  const providers = ["providers", "available"];
  test.each<[PlainObject, StateName, ReadPurpose, readonly string[]]>([
    // A refresh never simulates, and needs no follow-up query if all packages are installed.
    [{}, "installed", "refresh", []],
    [{}, "absent", "refresh", providers],
    [{ state: "absent" }, "installed", "refresh", []],
    [{}, "absent", "plan_check", all],
    [{ version: "2.0" }, "installed", "plan_check", all],
    [{}, "installed", "plan_check", providers],
    [{ state: "absent" }, "installed", "plan_check", ["simulation"]],
    [{ state: "absent" }, "absent", "plan_check", []],
    [{ state: "absent" }, "installed", "act", []],
    [{}, "absent", "in_place", providers],
  ])(
    "selects the queries for %j if the package is %s and the purpose is %s",
    (settings, state, readPurpose, parts) => {
      expect(listQueries(settings, state, readPurpose)).toEqual(parts);
    },
  );
});

describe("side effects", () => {
  const effects = [
    { action: "remove", name: "x-use1", version: "1" },
    { action: "remove", name: "x-use2", version: "1" },
  ] as const;
  test("ignores a simulation that covered a different change", () => {
    const simulation = { of: ["p", "q"], effects };
    const hostState = { ...facts({ p: states.installed, q: states.provided }), simulation };
    const object = packageObject({ names: ["p", "q"], version: null, state: "present" });
    expect(
      packageKind.plan!.sideEffects!({
        ...toPlanRequest(packageKind, object),
        facts: hostState,
        removals: { named: new Set() },
        changes: [],
      }),
    ).toBeUndefined();
    const unknown = {
      ...facts({ p: { ...states.absent, available: [] } }),
      simulation: { of: ["p"], effects },
    };
    expect(
      packageKind.plan!.sideEffects!({
        ...toPlanRequest(packageKind, packageObject({ name: "p" })),
        facts: unknown,
        removals: { named: new Set() },
        changes: [],
      }),
    ).toBeUndefined();
  });
  const runPlanCheck = (settings: PlainObject, named: readonly string[] = [], others = false) => {
    const hostState = { ...facts({ p: states.installed }), simulation: { of: ["p"], effects } };
    const context = { removals: { named: new Set(named) }, hasOtherChanges: others };
    const object = packageObject({ name: "p", state: "absent", ...settings });
    return checkStep(packageKind, { object, found: { state: "present", facts: hostState }, context });
  };
  test.each<[PlainObject, readonly string[], string | undefined]>([
    [{}, [], '["x-use1", "x-use2"]'],
    [{ allow_removal: ["x-use1"] }, [], '["x-use2"]'],
    [{ allow_removal: ["x-use1"], removed_later: ["x-use2"] }, [], undefined],
    [{ removed_later: new Unknown() }, ["x-use2"], '["x-use1"]'],
    [{ allow_removal: ["*"] }, [], undefined],
  ])("with %j and other steps removing %j, rejects the removal of %s", (settings, named, list) => {
    for (const others of [true, false]) {
      const problems = runPlanCheck(settings, named, others);
      expect(problems.map(({ severity }) => severity)).toEqual(
        list === undefined ? [] : [others ? "warning" : "error"],
      );
      if (list !== undefined) expect(problems[0]!.detail).toContain(`allow_removal = ${list}`);
    }
  });
});

describe("facts", () => {
  const parse = (output: string, ...names: readonly string[]) =>
    packageKind.read.query.parse(Buffer.from(output), [names]);

  test("reads the packages of several steps in one query", () => {
    const output = "apt\namd64\nwhole\na\tall\tinstall\tinstalled\t1.0\nstatus 1\n";
    const reported = packageKind.read.query.parse(Buffer.from(output), [["a"], ["a", "b"]]);
    expect(reported).toMatchObject([{ state: "present" }, { state: "present" }]);
    expect([...(reported[1] as { facts: PackageFacts }).facts.packages.keys()]).toEqual(["a", "b"]);
    expect(packageKind.read.query.buildScript([["a"], ["a", "b"]]).text).toContain("-- a b 2>/dev/null");
  });
  test("reports an unsupported package manager as unreadable rather than absent", () => {
    expect(parse("emerge\n", "a")).toMatchObject([
      { state: "unreadable", why: expect.stringContaining("emerge") },
    ]);
    expect(parse("none\n", "a")).toMatchObject([{ state: "unreadable" }]);
  });
  test("rejects an empty response", () => {
    expect(() => parse("", "a")).toThrow(ResponseError);
  });
});

describe("observe", () => {
  const observe = (settings: PlainObject, packages: Readonly<Record<string, PackageState>>) =>
    observeObject(packageKind, packageObject(settings), facts(packages));

  test.each<[PlainObject, StateName, PlainObject]>([
    [{}, "installed", { state: null, version: "1.0", hold: false }],
    [{ version: "1.*" }, "installed", { version: "1.*" }],
    [{ version: "2.0" }, "installed", { version: "1.0" }],
    [{}, "absent", { state: "absent", version: null }],
    [{}, "broken", { state: "broken", version: "1.0" }],
    [{ state: "present" }, "provided", { state: "present", version: null }],
    [{ state: "absent" }, "installed", { state: "present" }],
    [{ state: "purged" }, "configured", { state: "absent" }],
    [{ hold: true }, "held", { hold: true }],
  ])("returns the observed values for %j if the package is %s", (settings, state, expected) => {
    expect(observe({ name: "p", ...settings }, { p: states[state] })).toMatchObject(expected);
  });

  test.each([true, false])("reports drift from hold = %s if only some packages are held", (hold) => {
    expect(observe({ names: ["a", "b"], hold }, { a: states.held, b: states.installed })).toMatchObject({
      hold: null,
    });
  });

  test("keeps only the names that are in the desired state, in their configured order", () => {
    const packages = { a: states.installed, b: states.absent, c: states.installed };
    expect(observe({ names: ["c", "b", "a"] }, packages)).toMatchObject({ names: ["c", "a"], state: null });
    expect(observe({ names: ["c", "b", "a"], state: "absent" }, packages)).toMatchObject({ names: ["b"] });
  });
});

describe("plan_check", () => {
  const check = (settings: PlainObject, state: PackageState) =>
    checkStep(packageKind, { object: packageObject({ name: "p", ...settings }), found: found({ p: state }) });
  const none = { ...states.absent, available: [] };
  const some = { ...states.absent, available: ["2.0", "1.0"] };

  test.each<[string, PlainObject, PackageState, readonly string[]]>([
    ["warns about an unknown package if the lists will be updated", {}, none, ["warning"]],
    ["rejects an unknown package if the lists will not be updated", { update_cache: false }, none, ["error"]],
    ["accepts an available package", {}, some, []],
    ["accepts an available version", { version: "1.0" }, some, []],
    ["rejects an unavailable version", { version: "3.0", update_cache: false }, some, ["error"]],
    ["accepts a name that may be a virtual package", {}, states.absent, []],
    ["accepts the removal of an unknown package", { state: "absent" }, none, []],
  ])("%s", (_, settings, state, severities) => {
    expect(check(settings, state)?.map(({ severity }) => severity)).toEqual(severities);
  });
});

describe("check", () => {
  const { name, names, version } = packageKind.schema.attributes;
  test.each(["curl", "g++", "libc6:i386", "linux-image-6.1.0-13-amd64", "python3.11", "Judy"])(
    "accepts the package name %s",
    (text) => {
      expect(name?.check?.(text, showValues)).toBeUndefined();
    },
  );
  test.each(["", "curl-", "curl=1.0", "cu*", "-y", "a b", "curl;reboot", "libpython3.?"])(
    "rejects the package name %j",
    (text) => {
      expect(name?.check?.(text, showValues)).toEqual(expect.any(String));
      expect(names?.check?.([text] as never, showValues)).toEqual(expect.any(String));
    },
  );
  test("rejects a version that contains a space", () => {
    expect(version?.check?.("1:2.3~rc1+b1-4", showValues)).toBeUndefined();
    expect(version?.check?.("1.0 -y", showValues)).toEqual(expect.any(String));
  });
  test("ignores the order and duplicates in names", () => {
    expect(names?.equivalent?.(["a", "b"] as never, ["b", "a", "a"] as never)).toBe(true);
    expect(names?.equivalent?.(["a"] as never, ["b"] as never)).toBe(false);
  });
  test.each<[string, PlainObject]>([
    ["Missing package name", {}],
    ["Version requires a single package", { names: ["a"], version: "1" }],
    ["Cannot set the version of an absent package", { name: "a", version: "1", state: "absent" }],
  ])("reports the error: %s", (summary, settings) => {
    expect(validateConfig(packageKind, packageObject(settings))).toMatchObject([{ summary }]);
  });
  test.each<PlainObject>([
    { name: new Unknown(), names: new Unknown(), version: new Unknown(), state: "present" },
    { name: "a", names: new Unknown(), version: "1", state: "present" },
    { name: "a", version: new Unknown(), state: "absent" },
  ])("accepts %j because the unknown values may be valid", (settings) => {
    expect(validateConfig(packageKind, packageObject(settings))).toEqual([]);
  });
});
