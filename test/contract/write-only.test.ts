/**
 * Tests write-only settings, using the `secret_content` of a file. No provider response may contain the secret or data
 * from which it could be guessed. Edits, drift detection and the `drift` block must still work.
 */

import { hash } from "node:crypto";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createProvider } from "../../src/core/create-provider.ts";
import type { PlanResponse, Provider } from "../../src/core/provider.ts";
import { createSessionPool } from "../../src/host/ssh/session-pool.ts";
import { findContradiction } from "../../src/revision/plan-consistency.ts";
import { useDemoHost } from "../../src/sdk/testing/demo-test-host.ts";
import {
  createDriver,
  normalizeSettings,
  type StoredInstance,
} from "../../src/sdk/testing/engine-simulator.ts";
import { isEntries } from "../../src/values/compact-entries.ts";
import { getFields } from "../../src/values/nested-values.ts";
import { fromPlain, isPlainObject, type PlainObject, toPlain } from "../../src/values/plain-data.ts";
import { schemaType } from "../../src/values/schema/schema.ts";
import { Unknown, type Value } from "../../src/values/value.ts";

const type = "conn3x_file";
const secret = "t0ps3cret-w0rd";
const stage = useDemoHost();
let provider: Provider;
beforeAll(() => {
  provider = createProvider({ sessions: createSessionPool() });
});
afterAll(() => provider.close());

const driver = () => createDriver(provider, type);
const shell = async (script: string) => expect(await stage().shell(script), script).toBe(0);
const file = async (settings: PlainObject = {}) => {
  const path = `${await stage().makeRoot()}/key`;
  return { path, settings: { path, secret_content: secret, ssh: stage().ssh, ...settings } };
};
const object = (value: Value): PlainObject => {
  const plain = toPlain(value);
  if (!isPlainObject(plain)) throw new Error("Expected an object.");
  return plain;
};
const sha256 = hash("sha256", secret, "buffer");
/** The encodings of the secret and its hash that must not appear in stored data. */
const traces = [
  secret,
  Buffer.from(secret).toString("base64"),
  sha256.toString("hex"),
  sha256.toString("base64"),
];

function expectNoTrace(what: string, { state, private: bytes }: StoredInstance): void {
  const text = JSON.stringify(toPlain(state)) + Buffer.from(bytes).toString("latin1");
  for (const trace of traces) expect(text.includes(trace), `${what} holds ${trace}`).toBe(false);
}

test("keeps the secret and its hash out of plans and state", async () => {
  const { path, settings } = await file();
  const planned = await driver().plan(undefined, settings);
  expectNoTrace("plan", { state: planned.planned, private: planned.private });
  const made = await driver().apply(undefined, settings);
  await shell(`[ "$(cat '${path}')" = '${secret}' ]`);
  expectNoTrace("state", made);
  expect(object(made.state)).toMatchObject({ secret_content: null, sha256: null, secret_intact: true });
  await shell(`echo >>'${path}'`);
  const drifted = await driver().read(made);
  expectNoTrace("refreshed state", drifted);
  expect(object(drifted.state)).toMatchObject({ sha256: null, content: null, secret_intact: false });
});

test.each([
  ["a new file", "true", {}, "600"],
  ["a file that replaces a link", "ln -s /etc/passwd key", {}, "600"],
  ["an existing file", "install -m 640 /dev/null key", {}, "640"],
  ["a new file whose mode is set", "true", { mode: "0644" }, "644"],
])("chooses the mode of %s", async (_, prepare, more, mode) => {
  const { path, settings } = await file(more);
  await shell(`cd "$(dirname '${path}')" && ${prepare}`);
  await driver().apply(undefined, settings);
  await shell(`[ "$(stat -c %a '${path}')" = ${mode} ]`);
});

test("does not reveal the secret in the output of a failed validation", async () => {
  const { settings } = await file({ validate: "cat %s >&2; false" });
  const { diagnostics } = await driver().apply(undefined, settings);
  expect(diagnostics).toMatchObject([{ detail: expect.stringContaining("did not pass validation") }]);
  for (const trace of traces) expect(JSON.stringify(diagnostics)).not.toContain(trace);
});

test("keeps externally changed content in warn mode when another setting is updated", async () => {
  const { path, settings } = await file({ drift: { mode: "warn" }, mode: "0600" });
  const made = await driver().apply(undefined, settings);
  await shell(`echo theirs >'${path}'`);
  const drifted = await driver().read(made);
  const left = await driver().plan(drifted, settings);
  expect(left.decision.action).toBe("none");
  expect(left.diagnostics).toMatchObject([
    { severity: "warning", detail: expect.stringContaining("secret_content") },
  ]);
  const beside = { ...settings, mode: "0640" };
  const changed = await driver().apply(drifted, beside);
  expect(changed.diagnostics).toEqual([]);
  await shell(`[ "$(cat '${path}')" = theirs ] && [ -n "$(find '${path}' -perm 640)" ]`);
  expect((await driver().plan(await driver().read(changed), beside)).decision.action).toBe("none");
  // Editing the secret in the configuration overrides the external change.
  await driver().apply(changed, { ...beside, secret_content: "another" });
  await shell(`[ "$(cat '${path}')" = another ]`);
});

test("writes an edited secret in warn mode if the file has not drifted", async () => {
  const { path, settings } = await file({ drift: { mode: "warn" } });
  const made = await driver().apply(undefined, settings);
  const changed = await driver().apply(await driver().read(made), { ...settings, secret_content: "another" });
  expect(changed.decision.action).toBe("update");
  await shell(`[ "$(cat '${path}')" = another ]`);
});

test("produces a consistent plan if the secret differs when the plan is repeated (A2)", async () => {
  const { settings } = await file();
  const made = await driver().apply(undefined, settings);
  const edits = [
    { ...settings, mode: "0640" },
    { ...settings, secret_content: "another" },
    { ...settings, mode: "0640", secret_content: "another" },
  ];
  const plans: PlanResponse[] = [];
  for (const edited of edits) plans.push(await driver().plan(made, edited));
  for (const first of plans)
    for (const second of plans)
      expect(findContradiction(withoutMode(first.planned), withoutMode(second.planned))).toBe(undefined);
});

/** Removes `mode` and `revision`, which may differ between the plans for reasons other than the secret. */
const withoutMode = ({ type, data }: Value): Value => {
  if (!isEntries(data)) throw new Error("Expected an object.");
  return { type, data: new Map([...data].filter(([name]) => name !== "mode" && name !== "revision")) };
};

test("plans an update for an unknown secret, and no change once it turns out to be the same", async () => {
  const { settings } = await file();
  const made = await driver().apply(undefined, settings);
  const schema = provider.schema.resources.get(type)!;
  const config = fromPlain(
    normalizeSettings(schema, { ...settings, secret_content: new Unknown() }),
    schemaType(schema),
  );
  const response = await provider.planResource({
    type,
    prior: made.state,
    priorPrivate: made.private,
    config,
  });
  expect(response.decision).toMatchObject({ action: "update", reasons: [{ kind: "unknown_input" }] });
  expect(object(response.planned).secret_content).toBe(null);
  expect((await driver().plan(made, settings)).decision.action).toBe("none");
});

test("removes and restores the stored hash when switching between content and secret_content", async () => {
  const { path, settings } = await file();
  const open = { ...settings, secret_content: null, content: secret };
  const made = await driver().apply(undefined, open);
  expect(object(made.state).sha256).toBe(sha256.toString("hex"));
  const hidden = await driver().apply(made, settings);
  expectNoTrace("state", hidden);
  const back = await driver().apply(await driver().read(hidden), open);
  expect(object(back.state)).toMatchObject({
    content: secret,
    secret_intact: null,
    sha256: sha256.toString("hex"),
  });
  expect(Buffer.from(back.private).toString()).not.toContain("scrypt");
  await shell(`[ "$(cat '${path}')" = '${secret}' ]`);
});

test("deletes the file and stores no trace of the secret when the step is skipped", async () => {
  const { path, settings } = await file();
  const made = await driver().apply(undefined, settings);
  const skipped = await driver().apply(made, { ...settings, when: false });
  expectNoTrace("state", skipped);
  await shell(`! [ -e '${path}' ]`);
});

test("deletes a file that was written through a link, unless it has changed since", async () => {
  const { path, settings } = await file();
  for (const [change, isLeft] of [
    ["true", false],
    [`echo theirs >'${path}.target'`, true],
  ] as const) {
    await shell(`: >'${path}.target'; ln -sf '${path}.target' '${path}'`);
    const made = await driver().apply(undefined, { ...settings, follow: true, on_remove: "delete" });
    await shell(change);
    await driver().apply(made, undefined);
    await shell(`${isLeft ? "" : "! "}[ -e '${path}.target' ]`);
  }
});

test("imports a file with mode 0600 without its content, and then plans no changes", async () => {
  const { path, settings } = await file();
  const { address, port, user } = stage().ssh;
  await shell(`printf %s '${secret}' >'${path}' && chmod 600 '${path}'`);
  provider.configure(
    fromPlain(
      { ssh: { ...stage().ssh, bastion: [] }, circuit_logins: null },
      schemaType(provider.schema.provider),
    ),
  );
  const { imported, diagnostics } = await provider.importResource(
    type,
    `ssh://${user}@${address}:${port}${path}`,
  );
  expect(diagnostics).toEqual([]);
  const [instance] = imported;
  expectNoTrace("import", instance!);
  const read = await driver().read(instance!);
  const login = { address: address!, port: port!, user: user! };
  const same = await driver().plan(read, { ...settings, ssh: login });
  expect(same.decision.action).toBe("none");
  const other = await driver().plan(read, { ...settings, ssh: login, secret_content: "another" });
  expect(other.decision.action).toBe("update");
});

// OpenTofu replaces a handler whenever the planned revision is unknown, even if the apply then keeps it.
test.each([
  ["line", "line", { regexp: "^t0p" }],
  ["block", "content", { name: "db" }],
  ["ini", "value", { key: "pw" }],
  ["json_value", "value", { key: ["pw"] }],
  ["yaml_value", "value", { key: ["pw"] }],
  ["toml_value", "value", { key: ["pw"] }],
])("%s plans the same revision when %s moves to its secret form and back", async (kind, name, others) => {
  const edit = createDriver(provider, `conn3x_${kind}`);
  const settings = { path: `${await stage().makeRoot()}/app`, create: true, ssh: stage().ssh, ...others };
  let stored = await edit.apply(undefined, { ...settings, [name]: secret });
  const { revision } = object(stored.state);
  for (const form of [`secret_${name}`, name]) {
    const { planned } = await edit.plan(stored, { ...settings, [form]: secret });
    expect(getFields(planned)!.get("revision")!.data, form).toBe(revision);
    stored = await edit.apply(stored, { ...settings, [form]: secret });
  }
});
