/**
 * Plans every kind with a secret in each of its string settings. If the kind would write the secret to a world-readable
 * file, the provider must report that or make the file private. Only a kind of this test is applied.
 */
import { chmodSync, existsSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { afterAll, expect, test } from "vitest";
import { createProvider } from "../../src/core/create-provider.ts";
import { protectSecrets } from "../../src/core/exposure/protect-secrets.ts";
import { createSessionPool } from "../../src/host/ssh/session-pool.ts";
import {
  defineStep,
  defineTextFileQuery,
  getFileText,
  type Operation,
  string,
  systemFile,
  writeText,
} from "../../src/resources/framework/index.ts";
import type { StepKind } from "../../src/resources/framework/kind.ts";
import { listInputSettings } from "../../src/resources/framework/secrets/step-secrets.ts";
import { kinds } from "../../src/resources/index.ts";
import { useDemoHost } from "../../src/sdk/testing/demo-test-host.ts";
import { at } from "../../src/values/path.ts";
import { fromPlain, type Plain, type PlainObject } from "../../src/values/plain-data.ts";
import { schemaType } from "../../src/values/schema/schema.ts";
import { nullValue } from "../../src/values/value.ts";
import { contracts } from "./kinds.ts";

const host = useDemoHost();
const root = mkdtempSync("/tmp/conn3x-exposed-");
chmodSync(root, 0o755);
afterAll(() => rmSync(root, { recursive: true }));

const token = "kanarie4711kanarie";
const key = `AGE-SECRET-KEY-1${"QPZRY9X8GF".repeat(5)}`;

/** The reads of these kinds run the user's code, or query a server or a package manager. They write no text file. */
const queriesPrograms =
  /^(?:ansible|command|custom\w*|query|http_request|wait_for|reboot|download|archive|git|release_\w+|package\w*|snap|flatpak|python_environment|mysql_\w+|postgresql_\w+|container\w*|compose)$/;

const stepKinds = [...kinds.values()].filter((kind) => kind.role === "step");

/** Returns a provider for one kind, together with the calls of the kind's `apply` hook. */
function spyOn(kind: StepKind) {
  const calls: { facts: unknown; operations: readonly Operation[] }[] = [];
  const apply: StepKind["apply"] = (request) => {
    const operations = kind.apply(request);
    calls.push({ facts: request.facts, operations });
    return operations;
  };
  const spied = new Map(kinds).set(kind.type, { ...kind, apply });
  return { calls, provider: createProvider({ sessions: createSessionPool(), kinds: spied }) };
}

function toRequest({ type, schema }: StepKind, settings: PlainObject, sensitive?: string) {
  const config = fromPlain({ ...settings, ssh: host().ssh }, schemaType(schema));
  const sensitivePaths = sensitive === undefined ? [] : [at(sensitive)];
  return { type, config, prior: nullValue(config.type), priorPrivate: new Uint8Array(), sensitivePaths };
}

/** Returns a value of the setting's type that contains the secret, or undefined if the type has no strings. */
function toValue({ settings }: StepKind, name: string, secret: string): Plain | undefined {
  const { type } = settings[name]!;
  if (type.kind === "string" || type.kind === "dynamic") return secret;
  if (!("element" in type) || type.element.kind !== "string") return undefined;
  return type.kind === "map" ? { a: secret } : [secret];
}

const listPublicWrites = (operations: readonly Operation[], secret: string) =>
  operations.flatMap((one) =>
    one.do === "put" && (one.mode ?? 0o644) & 0o004 && String(one.content).includes(secret) ? one.path : [],
  );

const tested = new Set<string>();

test.each(stepKinds.filter(({ name }) => !queriesPrograms.test(name)))("$name", async (kind) => {
  const { mode: _mode, ...valid } = contracts.get(kind.type)!.valid;
  const base = { ...valid, ...("create" in kind.settings && { create: true, path: `${root}/new` }) };
  const { calls, provider } = spyOn(kind);
  try {
    for (const name of listInputSettings(kind))
      for (const secret of [token, key]) {
        const value = toValue(kind, name, secret);
        if (value === undefined) continue;
        const config = { ...base, [name]: value };
        const request = toRequest(kind, config, secret === token ? name : undefined);
        if (provider.validateResourceConfig(kind.type, request.config).length > 0) continue;
        calls.length = 0;
        const response = await provider.planResource(request);
        const call = calls.find(({ operations }) => listPublicWrites(operations, secret).length > 0);
        if (call === undefined) continue;
        tested.add(kind.name);
        if (JSON.stringify([response.diagnostics, response.deferredErrors]).includes("secret-exposed"))
          continue;
        // The only other protection is a private mode for a new file.
        const context = { facts: { read: async () => ({ state: "present", facts: [Number.NaN] }) } };
        const writes = { kind, config, ...call, copiedKeys: [] };
        const operations = await protectSecrets({ context } as never, writes);
        expect(operations[0]!.do, name).not.toBe("refuse");
        expect(listPublicWrites(operations, secret), `${name} = ${secret}`).toEqual([]);
      }
  } finally {
    await provider.close();
  }
});

test("the plans above have reached the writes of the kinds", () => {
  const expected = "block file fragments hosts_entry ini json_value known_host line mount sysctl yaml_value";
  expect([...tested]).toEqual(expect.arrayContaining(expected.split(" ")));
});

const noteKind = defineStep({
  name: "note",
  description: "Writes a note, and declares nothing about secrets.",
  example: "",
  settings: {
    name: string({ required: true, identity: true, description: "The name." }),
    text: string({ required: true, observed: true, description: "The text." }),
  },
  occupies: { id: { from: ["name"], format: ({ settings }) => settings.name } },
  read: {
    query: defineTextFileQuery(({ name }: { name: string }) => [`${root}/${name}`, true]),
    exists: ({ facts }) => facts.content !== undefined,
    values: ({ facts }) => ({ text: JSON.parse(getFileText(facts)) }),
  },
  apply: ({ desired, facts }) =>
    writeText(facts, JSON.stringify(desired.text), systemFile(`${root}/${desired.name}`)),
});

test.each([
  ["plain", "hello", undefined, 0o644],
  ["key", `"${key}"\n`, undefined, 0o600],
  ["sensitive", `"${token}"\n`, "text", undefined],
])("a kind without any declaration protects a %s text", async (name, text, sensitive, mode) => {
  const { provider } = spyOn(noteKind);
  const request = toRequest(noteKind, { name, text }, sensitive);
  const plan = await provider.planResource(request);
  const applied = await provider.applyResource({
    ...request,
    planned: plan.planned,
    plannedPrivate: plan.private,
  });
  await provider.close();
  const path = `${root}/${name}`;
  expect(existsSync(path) ? statSync(path).mode & 0o777 : undefined).toBe(mode);
  for (const { diagnostics } of [plan, applied])
    expect(diagnostics.map(({ code }) => code)).toEqual(mode === undefined ? ["secret-exposed"] : []);
});
