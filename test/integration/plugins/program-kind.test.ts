import { hash } from "node:crypto";
import { existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { afterAll, beforeEach, describe, expect, test } from "vitest";
import { createProvider } from "../../../src/core/index.ts";
import { createSessionPool } from "../../../src/host/ssh/index.ts";
import { createProgramKind } from "../../../src/plugins/resource/plugin-resource-type.ts";
import { encodeChanges } from "../../../src/plugins/resource/requests.ts";
import {
  fakeSchema,
  fakeSend,
  type MethodHandlers,
  type Request,
} from "../../../src/plugins/resource/testing/fake-kind.ts";
import { useDemoHost } from "../../../src/sdk/testing/demo-test-host.ts";
import {
  createDriver,
  normalizeSettings,
  type StoredInstance,
} from "../../../src/sdk/testing/engine-simulator.ts";
import { getAttribute } from "../../../src/sdk/testing/fixture.ts";
import { at } from "../../../src/values/path.ts";
import { fromPlain, type PlainObject } from "../../../src/values/plain-data.ts";
import { schemaType } from "../../../src/values/schema/schema.ts";
import { Unknown } from "../../../src/values/value.ts";

const name = "conn3x-resource-word";
const stage = useDemoHost();
const sessions = createSessionPool();
afterAll(() => sessions.close());
let path: string;
beforeEach(async () => {
  path = `${await stage().makeRoot()}/word`;
});

const settings = (more: PlainObject = {}) => ({ path, word: "one", ssh: stage().ssh, ...more });
const create = (more?: PlainObject) => run().apply(undefined, settings(more));

/** Creates a driver for a well-behaved plug-in, in which the given handlers override individual methods. */
function run(handlers?: MethodHandlers) {
  const requests: Record<string, Request> = {};
  const kind = createProgramKind(
    name,
    fakeSend(handlers, (method, request) => Object.assign(requests, { [method]: request })),
  );
  const { type, schema } = kind;
  const provider = createProvider({ sessions, kinds: new Map([[type, kind]]) });
  const dependencies = [{ address: "conn3x_file.a", action: "replace" }] as const;
  /** Plans a change. Unlike the driver's `plan`, it returns errors instead of failing the test. */
  const tryPlan = (stored: StoredInstance, more: PlainObject) => {
    const config = fromPlain(normalizeSettings(schema, settings(more)), schemaType(schema));
    return provider.planResource({
      type,
      config,
      prior: stored.state,
      priorPrivate: stored.private,
      dependencies,
    });
  };
  return { ...createDriver(provider, type), provider, tryPlan, requests };
}

const protocolViolation = (detail: string) => [
  {
    severity: "error",
    summary: `Plug-in ${name} violated the protocol`,
    detail: expect.stringContaining(detail),
  },
];

describe("an invalid plug-in schema", () => {
  const attribute = (more: object) => ({
    attributes: [...fakeSchema.attributes, { name: "a", type: "string", optional: true, ...more }],
  });
  test.each([
    [attribute({ name: "ssh" }), "reserved name"],
    [attribute({ name: "revision" }), "reserved name"],
    [attribute({ name: "constructor" }), "reserved name"],
    [attribute({ name: "A b" }), "lower-case"],
    [attribute({ name: "word" }), "the same name"],
    [attribute({ type: "text" }), 'unknown type "text"'],
    [attribute({ required: true }), "must be exactly one of: required"],
    [attribute({ identity: true }), "must be required or have a default"],
    [attribute({ defaultJson: "[" }), "not a JSON-encoded string"],
    [attribute({ follows: ["b"] }), '"b", which is not in the schema'],
    [attribute({ writeOnly: true, computed: true }), "is write-only"],
    [attribute({ pathRole: "written" }), "has the unknown path role"],
    [{ attributes: [] }, "does not declare an identity attribute"],
    [{ id: "x" }, "does not include {path}"],
    [{ id: "{path}{tokens}" }, "does not mark as identity"],
    [{ optionalMethods: ["Apply"] }, "not an optional method"],
  ])("is rejected: case %#", (change, error) => {
    expect(() => run({ GetSchema: () => ({ ...fakeSchema, ...change }) })).toThrow(error);
  });

  test.each(["file", "template", "service_action", "lifecycle"])(
    "is rejected if the kind is named %s",
    (taken) => {
      expect(() => createProgramKind(`conn3x-resource-${taken}`, fakeSend())).toThrow(
        "has a conflicting name",
      );
    },
  );
});

test("X12: the plug-in receives changes, sensitive values and dependencies, but no login secrets", async () => {
  const { tryPlan, requests } = run({ Changed: () => ({ action: "REPLACE" }) });
  const ssh = { ...stage().ssh, become_password: "login-secret" };
  const { decision } = await tryPlan(await create({ tokens: { "a/b": "old" } }), {
    word: new Unknown(),
    tokens: { "a/b": "new" },
    ssh,
  });
  expect(decision.action).toBe("replace");
  expect(requests.Changed).toMatchObject({
    proposed: "UPDATE",
    dependencies: [{ address: "conn3x_file.a", action: "REPLACE" }],
  });
  expect(new Set(requests.Changed!.changes)).toEqual(
    new Set([
      { path: "/word", before: { json: '"one"' }, after: { json: "null", unknown: [""] } },
      { path: "/tokens/a~1b", before: { json: '"old"' }, after: { json: '"new"' }, sensitive: true },
    ]),
  );
  expect(requests.Plan!.config.unknown).toEqual(["/word"]);
  expect(requests.PlanCheck!.found).toEqual({ factsJson: '"one"' });
  expect(JSON.parse(requests.Changed!.new.json).ssh.address).toBe("127.0.0.1");
  expect(requests.PlanCheck!.login).toMatchObject({ port: stage().ssh.port });
  expect(JSON.stringify(requests)).not.toMatch(/login-secret|PRIVATE KEY/);
});

test("removes the secrets of the login and its bastions from encoded changes", () => {
  const secrets = { password: "s", passphrase: "s", private_key: "s" };
  const ssh = { ...secrets, proxy_command: "s", bastion: [{ ...secrets, address: "jump" }] };
  const changes = [
    { path: at("ssh"), after: ssh },
    { path: at("ssh", "bastion", 0, "password"), after: "s" },
    { path: at("password"), after: "its own" },
  ].map((change) => ({ ...change, before: null, unknown: false, sensitive: true }));
  expect(encodeChanges({ changes }).changes).toMatchObject([
    { path: "/ssh", after: { json: '{"bastion":[{"address":"jump"}]}' } },
    { path: "/password", after: { json: '"its own"' } },
  ]);
});

test("applies a default, plans no change for it, and restores it after drift", async () => {
  const unset = settings({ word: null });
  const made = await create(unset);
  expect((await run().plan(await run().read(made), unset)).decision.action).toBe("none");
  writeFileSync(path, "other");
  expect((await run().apply(await run().read(made), unset)).diagnostics).toEqual([]);
  expect(readFileSync(path, "utf8")).toBe("usual");
});

test("does not store a write-only value, but detects edits, drift and a failure to write it", {
  timeout: 60_000,
}, async () => {
  const word = { name: "word", type: "string", optional: true, observed: true, writeOnly: true };
  const handlers: MethodHandlers = {
    GetSchema: () => ({ ...fakeSchema, attributes: [fakeSchema.attributes[0], word] }),
    Parse: ({ stdout }) => ({
      found: [
        stdout === undefined ? { absent: true } : { factsJson: `{"word":"${hash("sha256", stdout)}"}` },
      ],
    }),
    Observe: () => ({}),
  };
  const made = await run(handlers).apply(undefined, settings());
  expect([readFileSync(path, "utf8"), getAttribute(made.state, "word")]).toEqual(["one", null]);
  const older = run(handlers).provider.upgradeState("conn3x_word", 0, JSON.stringify({ path, word: "one" }));
  expect(getAttribute(older.value!, "word")).toBeNull();
  const actionFor = async (word: string) => {
    const { read, plan } = run(handlers);
    return (await plan(await read(made), settings({ word }))).decision.action;
  };
  expect([await actionFor("one"), await actionFor("two")]).toEqual(["none", "update"]);
  const idle = await run({ ...handlers, Operate: () => ({}) }).apply(made, settings({ word: "two" }));
  expect(idle.diagnostics).toMatchObject([{ summary: "Failed to verify the change" }]);
  writeFileSync(path, "other");
  expect(await actionFor("one")).toBe("update");
});

test("runs operations in order and preserves large numbers exactly", async () => {
  const operations = [
    { put: { path, content: Buffer.from("o"), mode: "0640", validate: "test -s %s" } },
    { run: { script: `cat >>${path}`, stdin: Buffer.from("ne"), purpose: "append" } },
    { wait: { script: `grep one ${path}`, purpose: "the word" } },
  ];
  const { apply, requests } = run({
    Operate: () => ({ operations }),
    Plan: () => ({ computedJson: '{"size":9007199254740993}' }),
  });
  const { diagnostics, state } = await apply(undefined, settings());
  expect(diagnostics).toEqual([]);
  expect([readFileSync(path, "utf8"), statSync(path).mode & 0o777]).toEqual(["one", 0o640]);
  expect(getAttribute(state, "size")).toBe(9007199254740993n);
  expect(requests.Operate!.want.json).toContain("9007199254740993");
});

describe("validation of plug-in responses", () => {
  test.each([
    ["Changed", { action: "NONE" }, "reports no change"],
    ["Changed", {}, "action 0, but the action must be NONE"],
    ["Changed", Buffer.from([8, 7]), "action 7, but the action must be NONE"],
    ["Plan", { computedJson: '{"colour":1}' }, '"colour", which is not in the schema'],
    ["Plan", { computedJson: '{"revision":"0"}' }, '"revision", which is not in the schema'],
    ["Plan", { computedJson: '{"word":"x"}' }, "does not mark as computed"],
    ["Plan", { computedJson: '{"size":[]}' }, "not a JSON-encoded number"],
    ["Plan", { replace: ["path"] }, "that attribute is unchanged"],
    ["Plan", Buffer.from([0x2a, 0]), "field 5 is unknown"],
    [
      "Plan",
      Buffer.from(
        fakeSend({ Operate: () => ({ operations: [{ run: { script: "reboot" } }] }) })(
          "/Operate",
          Buffer.alloc(0),
        ),
      ),
      "not encoded as a JSON object",
    ],
  ])("rejects an invalid response during planning: case %#, %s", async (method, response, error) => {
    const { diagnostics } = await run({ [method]: () => response }).tryPlan(await create(), { word: "two" });
    expect(diagnostics).toMatchObject(protocolViolation(error));
  });

  test.each([
    ["Parse", {}, "0 results instead of 1"],
    ["Parse", { found: [{}] }, "does not set facts, absent or unreadable"],
    ["Observe", {}, 'is missing the observed attribute "word"'],
    ["Observe", { observedJson: '{"word":"one","ssh":{}}' }, '"ssh", which is not in the schema'],
    ["Observe", { observedJson: '{"word":"one","path":"/etc"}' }, "does not mark as observed"],
  ])("keeps the state during a read if %s returns %j", async (method, response, error) => {
    const made = await create();
    expect(await run({ [method]: () => response }).read(made)).toMatchObject({
      state: made.state,
      diagnostics: protocolViolation(error),
    });
  });

  test.each(["exit 1", "if (", "set -e; false; true"])(
    "does not treat a failed query as a missing object: %s",
    async (script) => {
      const made = await create();
      const { read, apply } = run({ Query: () => ({ script }) });
      const kept = { state: made.state, diagnostics: [{ summary: "Failed to read from the host" }] };
      expect(await read(made)).toMatchObject(kept);
      expect(await apply(made, undefined)).toMatchObject(kept);
    },
  );

  test.each([
    [{}, "other than put, run or wait"],
    [{ put: { path: "a" } }, "path is relative"],
    [{ put: { path: "/a", mode: "999" } }, "octal"],
    [{ run: { script: "\0", purpose: "a" } }, "NUL"],
  ])("runs no operations if the response includes the invalid operation %j", async (operation, error) => {
    const { apply } = run({ Operate: () => ({ operations: [{ put: { path } }, operation] }) });
    expect((await apply(undefined, settings())).diagnostics).toMatchObject(protocolViolation(error));
    expect(existsSync(path)).toBe(false);
  });

  test.each([
    ["Operate", 'afterwards "word" is "one" instead of "two"'],
    ["Remove", "the object still exists"],
  ])("detects that %s wrongly returned no operations", async (method, problem) => {
    const made = await create();
    const wanted = method === "Remove" ? undefined : settings({ word: "two" });
    expect(await run({ [method]: () => ({}) }).apply(made, wanted)).toMatchObject({
      state: made.state,
      diagnostics: [{ detail: expect.stringContaining(`${problem}. Either the plug-in ${name}`) }],
    });
  });

  test("does not run operations that the plug-in returns during a plan", async () => {
    writeFileSync(path, "theirs");
    const { plan, requests } = run();
    await plan(undefined, settings());
    expect(requests.Operate).toBeDefined();
    expect(readFileSync(path, "utf8")).toBe("theirs");
  });
});

test.each([
  ["Operate", false, /^Because of \(sensitive value\)\.\s+This step made no changes to the host/],
  ["Operate", true, /reports that the host is in an unsafe state/],
  ["Observe", false, /This step changed the host/],
])(
  "an error in %s reports the condition of the host (reported as unsafe: %s)",
  async (method, hostUnsafe, detail) => {
    const { apply } = run({
      [method]: () => ({ error: { summary: "No", detail: "Because of hunter2.", hostUnsafe } }),
    });
    expect((await apply(undefined, settings({ tokens: { a: "hunter2" } }))).diagnostics).toMatchObject([
      { summary: `Plug-in ${name}: No`, detail: expect.stringMatching(detail) },
    ]);
  },
);

test("names the plug-in if its script fails partway, and records the created object", async () => {
  const script = `printf one >${path}; exit 3`;
  const { apply } = run({ Operate: () => ({ operations: [{ run: { script, purpose: "try" } }] }) });
  const { diagnostics, state } = await apply(undefined, settings());
  expect(diagnostics).toMatchObject([
    { detail: expect.stringContaining(`plug-in ${name} may have changed the host`) },
  ]);
  expect(getAttribute(state, "path")).toBe(path);
});
