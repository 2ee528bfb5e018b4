/**
 * Runs ShellCheck on complete scripts as they are sent to a host: those of the contract cases, and the session's own shell code.
 *
 * A case that needs no lab host is created, edited, repaired and removed on the demo host. For every case, including those of the lab,
 * the kind's query also runs on the demo host, and its operations are rendered without being run.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { stripShell } from "../../../scripts/shell-text.mjs";
import { createProvider } from "../../../src/core/create-provider.ts";
import { plainObject } from "../../../src/core/terraform-value-conversion.ts";
import { putNewScript } from "../../../src/host/shell/create-files-script.ts";
import { putScript } from "../../../src/host/shell/put-file-script.ts";
import { raw, Script } from "../../../src/host/shell/script.ts";
import {
  beginUnconfirmedChange,
  confirmChange,
  rollBackAbandonedChange,
  rollBackChange,
} from "../../../src/host/shell/unconfirmed-change.ts";
import { createBecomeDialogue } from "../../../src/host/ssh/auth/become-prompt.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import type { Session } from "../../../src/host/ssh/session.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { listMarks } from "../../../src/host/ssh/shell/command-marker.ts";
import { createRequestWriter } from "../../../src/host/ssh/shell/request-writer.ts";
import * as shellLines from "../../../src/host/ssh/shell/shell-command-lines.ts";
import { demoSession } from "../../../src/host/ssh/testing/demo-session.ts";
import { isResponseError } from "../../../src/resources/framework/fact-query.ts";
import {
  toObjectRequest,
  toReadRequest,
  withDefaults,
} from "../../../src/resources/framework/hook-requests.ts";
import type { Kind } from "../../../src/resources/framework/kind.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
} from "../../../src/resources/framework/step-lifecycle.ts";
import { kinds } from "../../../src/resources/index.ts";
import { useDemoHost } from "../../../src/sdk/testing/demo-test-host.ts";
import { createDriver, normalizeSettings } from "../../../src/sdk/testing/engine-simulator.ts";
import type { LifecycleCase } from "../../../src/sdk/testing/lifecycle-case.ts";
import { fromPlain, type PlainObject } from "../../../src/values/plain-data.ts";
import { schemaType } from "../../../src/values/schema/schema.ts";
import { nullValue, Unknown } from "../../../src/values/value.ts";
import { demoUnits } from "../../contract/demo-units.ts";
import { contracts } from "../../contract/kinds.ts";
import { checkScripts, listFiles, repositoryRoot } from "./shellcheck.ts";

/** The checks that do not apply to a rendered script. */
const inapplicable = [
  // Interpolated values are single-quoted on purpose, and many contain a dollar sign or a backslash.
  ...["SC1003", "SC2016"],
  // One rendering has constants where the template has values, may have lists of one element, and may omit optional arguments.
  ...["SC2041", "SC2043", "SC2050", "SC2066", "SC2119", "SC2120", "SC2194", "SC2195"],
  // The libraries are replaced, so their calls of a script's functions and the scopes of their variables are not visible.
  ...["SC2030", "SC2031", "SC2317"],
  // A variable may be set for a branch that this rendering omits. Concatenated queries each define the same functions again.
  ...["SC2034", "SC2218"],
];

/** Each library with the variables that it sets, and those that it expects from its caller or another library. */
const libraries = listFiles("src/*.sh")
  .map((file) => stripShell(readFileSync(join(repositoryRoot, file), "utf8")))
  .sort((a, b) => b.length - a.length)
  .map((code) => {
    const assigned = new Set(code.match(/\b[a-z]\w*(?==)|(?<=\bfor )\w+/g));
    const expected = new Set(code.match(/(?<=\$\{?)[a-z]\w*/g)).difference(assigned);
    return { code, assigned, expected };
  });

/**
 * Replaces each library with a command that sets and reads the variables that it shares with the rest of the script. Its other
 * variables would only slow ShellCheck down. `libraries.test.ts` checks the libraries themselves, whose suppressions are no longer
 * part of the text.
 */
function replaceLibraries(text: string): string {
  let rest = text;
  const replaced = [];
  for (const [index, { code, assigned, expected }] of libraries.entries()) {
    if (!rest.includes(code)) continue;
    const placeholder = `<library ${index}>`;
    const uses = [...expected].map((name) => `\${${name}-}`).join("");
    rest = rest.split(code).join(`export ${placeholder} uses="${uses}"`);
    replaced.push({ placeholder, assigned });
  }
  const words = new Set(rest.match(/\w+/g));
  for (const { placeholder, assigned } of replaced)
    rest = rest.replaceAll(placeholder, [...assigned.intersection(words)].join(" "));
  return rest;
}

const checked = new Set<string>();

/** Checks whether a script is new. Scripts that differ only in random names and in quoted paths or words count as one. */
function isNewScript(text: string): boolean {
  const key = text.replace(/(?<=[ =])'[\w./-]+'(?=[\s;])/g, "''").replace(/[0-9a-f]{8,}|case-\w{6}/g, "");
  return checked.size < checked.add(key).size;
}

function findProblems(texts: Iterable<string>): readonly string[] {
  const scripts = [...texts].filter(isNewScript).map((text) => ({ text: replaceLibraries(text) }));
  const findings = checkScripts(scripts, inapplicable).map(
    ({ script, line, code, message }) => `SC${code} ${message} In: ${script.text.split("\n")[line - 1]}`,
  );
  return [...new Set(findings)];
}

const stage = useDemoHost({ units: demoUnits });
const queryHost = demoSession();
const pool = createSessionPool();
afterAll(() => pool.close());

/** Returns a provider whose sessions add each script to `texts`. */
function createRecordingProvider(texts: Set<string>) {
  const record = (session: Session): Session => ({
    ...session,
    query(script, ...rest) {
      texts.add(script.text);
      return session.query(script, ...rest);
    },
    mutate(script, ...rest) {
      texts.add(script.text);
      return session.mutate(script, ...rest);
    },
    run(request) {
      texts.add(request.script);
      return session.run(request);
    },
  });
  return createProvider({
    sessions: { session: (login) => record(pool.session(login)), close: async () => {} },
  });
}

async function runLifeCycle(
  type: string,
  row: Omit<LifecycleCase, "type">,
  texts: Set<string>,
): Promise<void> {
  const { ssh, shell, makeRoot } = stage();
  const root = await makeRoot();
  const driver = createDriver(createRecordingProvider(texts), type);
  await shell(row.prepare?.(root) ?? "true");
  const created = await driver.apply(undefined, { ...row.settings(root), ssh });
  await shell(row.drift?.script(root) ?? "true");
  const repaired = await driver.apply(await driver.read(created), { ...row.settings(root), ssh });
  const edited = await driver.apply(repaired, { ...(row.edited ?? row.settings)(root), ssh });
  await driver.apply(edited, undefined);
}

/** Returns the planned object, with null for each value that is known only after the apply. */
async function planObject(kind: Kind, settings: PlainObject, texts: Set<string>): Promise<PlainObject> {
  const type = schemaType(kind.schema);
  const { planned } = await createRecordingProvider(texts).planResource({
    type: kind.type,
    prior: nullValue(type),
    config: fromPlain(normalizeSettings(kind.schema, { ...settings, ssh: stage().ssh }), type),
    priorPrivate: new Uint8Array(),
  });
  const entries = Object.entries(plainObject(planned));
  return Object.fromEntries(entries.map(([name, value]) => [name, value instanceof Unknown ? null : value]));
}

/** Returns the queries and the operations of a kind for an object. Only the query that changes nothing is run. */
async function renderHooks(kind: Kind, object: PlainObject): Promise<unknown> {
  if (kind.role === "action") return kind.run({ ...toObjectRequest(kind, object), started: undefined });
  const subjects = [kind.read.query.subject(withDefaults(kind, object))];
  const query = kind.read.query.buildScript(subjects, false);
  const rendered = [
    query,
    kind.read.query.buildScript(subjects, true),
    buildApplyOperations(kind, { object, found: { state: "absent" } }),
  ];
  const { stdout } = await queryHost.session.query(query);
  try {
    const [found] = kind.read.query.parse(stdout, subjects);
    if (found?.state !== "present") return rendered;
    const followUp = kind.read.followUp?.buildProbe({
      ...toReadRequest(kind, object, found.facts),
      purpose: "act",
    });
    return [
      rendered,
      followUp,
      buildApplyOperations(kind, { object, found }),
      buildDeleteOperations(kind, { prior: object, found }),
    ];
  } catch (error) {
    // This machine may lack the service that the kind manages, such as a database server.
    if (isResponseError(error)) return rendered;
    throw error;
  }
}

/** Returns the text of every script inside a value. */
function findScripts(value: unknown): readonly string[] {
  if (value instanceof Script) return [value.text];
  if (typeof value !== "object" || value === null || Buffer.isBuffer(value)) return [];
  return Object.entries(value).flatMap(([name, inner]) =>
    name === "script" && typeof inner === "string" ? [inner] : findScripts(inner),
  );
}

test.for([...contracts.values()].map((contract) => [contract.type, contract] as const))(
  "ShellCheck accepts the scripts of %s",
  { timeout: 180_000 },
  async ([type, { life = [], labLife = [], owned = [], valid }]) => {
    const kind = kinds.get(type)!;
    const texts = new Set<string>();
    for (const row of life) await runLifeCycle(type, row, texts);
    const root = await stage().makeRoot();
    const variants = [
      ...labLife.flatMap(({ settings, edited = settings }) => [settings(root), edited(root)]),
      ...owned.map(({ settings }) => settings(root)),
      valid,
    ];
    for (const settings of new Map(variants.map((one) => [JSON.stringify(one), one])).values()) {
      const rendered = await renderHooks(kind, await planObject(kind, settings, texts));
      for (const text of findScripts(rendered)) texts.add(text);
    }
    expect(findProblems(texts)).toEqual([]);
  },
);

test("ShellCheck reports a variable that neither a script nor its library sets", () => {
  expect(findProblems([`${libraries[0]!.code}\necho "$c3x_typo"`])).toContainEqual(
    expect.stringMatching(/^SC2154 c3x_typo /),
  );
});

test("ShellCheck accepts the scripts that write files", () => {
  const file = { path: "/srv/a", content: Buffer.from("a"), follow: true, parents: true, backup: false };
  const variants = [{}, { mode: 0o640, owner: "a" }, { group: "b", backup: true }, { validate: "true %s" }];
  const requests = variants.map((variant) => ({ ...file, ...variant }));
  const source = raw("printf a");
  const scripts = [
    ...requests.map((request) => putScript(request, source, "0")),
    putScript({ ...requests[0]!, content: { sha256: "0".repeat(64), size: 2 ** 30 } }, undefined, "0"),
    ...requests.map((request) => putScript({ ...request, inPlace: true }, source, "0")),
    putNewScript(
      requests.map((request) => ({ ...request, source })),
      "0",
    ),
  ];
  expect(findProblems(findScripts(scripts))).toEqual([]);
});

test("ShellCheck accepts the scripts of an automatic rollback", () => {
  const pending = { id: "0", directory: "/run/a", seconds: 1 };
  const begin = beginUnconfirmedChange({ ...pending, change: raw("true"), undo: raw("true") });
  expect(
    findProblems(
      findScripts([begin, confirmChange(pending), rollBackChange(pending), rollBackAbandonedChange]),
    ),
  ).toEqual([]);
});

test("ShellCheck accepts the shell code of a session", () => {
  const login = resolveLogin({ address: "localhost", become: true });
  const ignoredEvents = { send() {}, up() {}, refused() {} };
  const requests = [
    { script: "true", isTidy: true },
    { script: "true", isTidy: true },
    { script: "true", link: { chain: 0, position: 0 } },
  ];
  const commands = [
    shellLines.withInputLength(1, shellLines.inSubshell("true", "channel")),
    shellLines.inOwnShell("true", "nothing", "mark"),
    shellLines.withTimeLimit("true", "channel", 1),
    shellLines.withTimeLimit("true", "nothing", 1, "mark"),
  ];
  const scripts = [
    shellLines.bootstrapLine("nonce", login, "facts"),
    shellLines.prologue("token", "facts", login),
    shellLines.prologue("token", "host", login),
    createRequestWriter("token", false)(requests, 0),
    createRequestWriter("token", true)(requests, 0),
    ...commands.map((command) => shellLines.requestLine("token", 0, command, "; exit")),
    listMarks.text,
    ...(["sudo", "doas", "su"] as const).map(
      (becomeMethod) =>
        createBecomeDialogue({ ...login, becomeMethod }, "facts", false, ignoredEvents).command,
    ),
  ];
  // A request is a single line, so it has no place for a directive.
  const accepted = [
    // These commands run only if BASH_VERSION is set.
    /^SC3040 .* pipefail is undefined/,
    /^SC3044 .* 'shopt' is undefined/,
    // The variables are process IDs.
    /^SC2086 .* In: .*; for conn3x_p in /,
  ];
  const problems = findProblems(scripts.flatMap(withNestedScripts));
  expect(problems.filter((problem) => !accepted.some((pattern) => pattern.test(problem)))).toEqual([]);
});

/** Returns a script and the scripts that it passes to `/bin/sh -c` in single quotes. */
function withNestedScripts(text: string): readonly string[] {
  const nested = [...text.matchAll(/\/bin\/sh -c '((?:'\\''|[^'])*)'/g)];
  return [text, ...nested.flatMap(([, quoted]) => withNestedScripts(quoted!.replaceAll("'\\''", "'")))];
}
