import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import { createFunctionTable } from "../../../lang/eval/functions/function-table.ts";
import { createScope } from "../../../lang/eval/scope.ts";
import { parseTestExpression } from "../../../lang/eval/testing.ts";
import { unmarkDeep } from "../../../values/marks.ts";
import { children, getPath, isWhollyKnown } from "../../../values/nested-values.ts";
import { formatPath } from "../../../values/path.ts";
import { fromPlain, type PlainObject, toPlain } from "../../../values/plain-data.ts";
import { dynamicType } from "../../../values/type.ts";
import { describeUnevaluated, findUnevaluated } from "../../../values/unevaluated-value.ts";
import { mapValue, objectValue, stringValue, tupleValue, type Value } from "../../../values/value.ts";
import { jinjaFunctions } from "../jinja-functions.ts";
import { callProviderFunction } from "../provider-functions.ts";
import { jinjaInventory, readRecordedValues } from "../testing/jinja-inventory.ts";
import { type InventoryConversionOptions, readAnsibleHosts } from "./hosts.ts";

const root = mkdtempSync(join(tmpdir(), "conn3x-inventory-"));
afterAll(() => rmSync(root, { recursive: true }));

function read(hosts: string, variables: string, options?: InventoryConversionOptions): Value {
  const directory = join(root, String(readdirSync(root).length));
  mkdirSync(join(directory, "group_vars"), { recursive: true });
  writeFileSync(join(directory, "hosts"), hosts);
  writeFileSync(join(directory, "group_vars/all"), variables);
  return readAnsibleHosts("hosts", directory, options);
}

const readFixture = (options: InventoryConversionOptions): Value =>
  readAnsibleHosts("hosts.ini", join(jinjaInventory, ".."), options);
const get = (value: Value, path: string): Value =>
  getPath(
    value,
    path.split(".").map((attribute) => ({ attribute })),
  )!;
const getError = (value: Value, path: string): string =>
  describeUnevaluated(findUnevaluated(get(value, path))!).description;

test.each(["ansible_password", "hostvars.a.ansible_password"])("treats a copy of %s as a secret", (name) => {
  const variables = `ansible_password: hunter2\ncopy: "x{{ ${name} }}"\nother: "{{ copy }}"\n`;
  const { paths } = unmarkDeep(get(read("a", variables, { vaultPassword: "" }), "a.vars"));
  expect(paths.map(({ path }) => formatPath(path))).toEqual(["copy", "other"]);
  const ignored = read("a", variables, { ignore: ["ansible_password"] });
  expect(getError(ignored, "a.vars.copy")).toContain("only if the vault_password option is set");
});

test("tells how to encode all variables of a host if one has a copy for Jinja", () => {
  const scope = createScope(
    { host: get(read("a", "ports: {80: http}"), "a") },
    createFunctionTable({ baseDirectory: root }),
  );
  const encode = (text: string) => evaluate(parseTestExpression(`jsonencode(${text})`), scope);
  const [advice] = /\{ for .*\}/.exec(encode("host.vars").diagnostics[0]!.detail)!;
  expect(encode(advice).value.data).toBe('{"ports":{"80":"http"}}');
});

describe("with the vault password", () => {
  const hosts = readFixture({ vaultPassword: "fixture" });
  // Ansible can evaluate the first two in a play without facts and roles, but another play may give another value.
  const unevaluated =
    "with_default peer_fact from_fact uses_fact partly loop_a loop_b invalid vault_braces".split(" ");

  test.each(Object.entries(readRecordedValues()))(
    "evaluates the variables of %s like Ansible",
    (host, recorded) => {
      const { vars, address, user, port, become_password } = (toPlain(hosts) as PlainObject)[
        host
      ] as PlainObject;
      const login = { ansible_host: address, ansible_user: user, ansible_port: port };
      const found = Object.entries({
        ...(vars as PlainObject),
        ...login,
        ansible_become_pass: become_password,
      });
      const expected = Object.entries(recorded).map(([name, json]) => [name, JSON.parse(json)] as const);
      const spelled = { mode: "0400", version: "1.10", ...(host === "db1" && { ini_version: "1.10" }) };
      const isCompared = ([name]: readonly [string, unknown]) =>
        !unevaluated.includes(name) && !name.startsWith("conn3x_");
      expect(Object.fromEntries(found.filter(isCompared))).toEqual({
        ...Object.fromEntries(expected.filter(isCompared)),
        ...spelled,
      });
      for (const name of unevaluated)
        expect(
          findUnevaluated(get(getPath(hosts, [{ attribute: host }])!, `vars.${name}`)),
          name,
        ).toBeDefined();
    },
  );

  test.each(Object.entries(readRecordedValues()))(
    "lets Jinja see the types and orders of %s that Ansible has",
    (name, recorded) => {
      const all = toPlain(hosts) as PlainObject;
      const options = { hosts: all, host: { ...(all[name] as PlainObject), name } };
      const evaluate = jinjaFunctions.find((one) => one.name === "jinja_value")!.call!;
      // `peer_fact` needs the facts of a host, and login secrets are not variables.
      const { peer_fact: _, ansible_become_pass: __, ...expected } = recorded;
      const found = Object.keys(expected).map((key) => [
        key,
        evaluate([`{{ ${key} | to_json }}`, {}, options], root),
      ]);
      expect(Object.fromEntries(found)).toEqual(expected);
    },
  );

  test("marks only the values that are derived from vaulted data", () => {
    const paths = unmarkDeep(get(hosts, "web1")).paths.map(({ path }) =>
      formatPath(path).replace(/^vars\./, ""),
    );
    const expected = `become_password vault_db_password vault_token vault_map vault_braces overridden uses_overridden inline
      uses_inline db_password db.password dsn peer_password users[0].token conn3x_jinja_vars.vault_map`;
    expect(paths.sort()).toEqual(expected.split(/\s+/).sort());
  });

  test("has no vaulted text outside the sensitive values", () => {
    const listPublic = (value: Value): unknown =>
      value.marks ? null : typeof value.data === "string" ? value.data : [...children(value)].map(listPublic);
    expect(JSON.stringify(listPublic(hosts))).not.toContain("hunter2");
    expect(getError(hosts, "web1.vars.vault_braces")).not.toContain("hunter2");
  });

  test.each([
    [
      "with_default",
      /^group_vars\/all\/main.yml:51: "with_default" needs "role_setting", which the inventory does not/,
    ],
    [
      "uses_fact",
      /:53: "uses_fact" uses "from_fact" \(group_vars\/all\/main.yml:52\), which needs "ansible_facts"/,
    ],
    ["partly", /:57: "partly" needs "role_setting"/],
    ["loop_a", /"loop_a" refers to itself in a recursive loop/],
    ["invalid", /:61: "invalid" cannot be evaluated/],
  ])("reports the location and the cause for %s", (name, message) => {
    expect(getError(hosts, `web1.vars.${name}`)).toMatch(message);
  });

  test("lists the names that an unevaluated variable needs", () => {
    expect(toPlain(get(hosts, "web1.vars.conn3x_unevaluated_names"))).toMatchObject({
      uses_fact: ["from_fact", "db_password", "ansible_facts"],
      partly: ["role_setting"],
    });
  });
});

describe("without decryption", () => {
  test("returns only the names and groups of hosts that have an encrypted file", () => {
    const host = get(readFixture({ isPreview: true }), "db1");
    expect(["address", "vars", "groups"].map((name) => isWhollyKnown(get(host, name)))).toEqual([
      false,
      false,
      true,
    ]);
  });

  test("with skip_vaulted, leaves only the values unknown that need a missing name", () => {
    const vars = get(readFixture({ isPreview: true, skipVaulted: true }), "web1.vars");
    const unknown = ["url", "db.host", "db.password", "uses_inline"].filter(
      (name) => !isWhollyKnown(get(vars, name)),
    );
    expect(unknown).toEqual(["db.password", "uses_inline"]);
  });
});

test("replaces the address of only the host whose connection variable is unevaluated", () => {
  const hosts = read("a login=me\nb", "ansible_user: '{{ login }}'");
  expect(toPlain(get(hosts, "a"))).toMatchObject({ address: "a", user: "me" });
  expect(getError(hosts, "b.address")).toContain('group_vars/all:1: "ansible_user" needs "login"');
});

test("does not evaluate a template that reads a deferred variable or a fact", () => {
  const variables = "x: 1\ny: '{{ x }}'\nansible_fqdn: a\nz: '{{ ansible_fqdn }}'";
  const hosts = read("a", variables, { defer: ["x"] });
  for (const name of ["y", "z"])
    expect(getError(hosts, `a.vars.${name}`)).toContain("is set during the play");
});

test("does not reveal a secret in the error of a template that uses it", () => {
  const variables = "x: '{{ {}[vault_db_password] }}'\ny: \"{{ lookup('vars', vault_db_password) }}\"";
  const playbookDirectory = join(root, "secret");
  mkdirSync(join(playbookDirectory, "host_vars"), { recursive: true });
  writeFileSync(join(playbookDirectory, "host_vars/db1"), variables);
  const hosts = readFixture({ vaultPassword: "fixture", playbookDirectory });
  for (const name of ["x", "y"]) expect(getError(hosts, `db1.vars.${name}`)).not.toContain("hunter2");
});

test.each(["a\nb namespace=prod", "b namespace=prod\na"])(
  "does not share a result between hosts if one redefines a global function, in %j",
  (lines) => {
    const hosts = read(lines, "x: '{{ namespace is string }}'");
    expect(["a", "b"].map((name) => toPlain(get(hosts, `${name}.vars.x`)))).toEqual([false, true]);
  },
);

describe("the Jinja functions", () => {
  const definition = jinjaFunctions.find(({ name }) => name === "jinja_value")!;
  const evaluate = (x: Value) =>
    callProviderFunction(
      definition,
      [stringValue("{{ x }}"), objectValue({ x, y: stringValue("b") })],
      ".",
      false,
    );
  const genuine = get(read("a", "x: 'a{{ y }}'"), "a.vars.x");
  const decoded = fromPlain(toPlain(genuine), dynamicType);

  test("evaluate a value that the inventory has left unevaluated", () => {
    expect(evaluate(genuine)).toEqual(stringValue("ab"));
  });

  test.each([
    ["decoded data", decoded],
    ["a nested list", objectValue({ list: tupleValue([decoded]) })],
    ["a map", mapValue(get(decoded, "conn3x_unevaluated").type, decoded.data as ReadonlyMap<string, Value>)],
    ["an object without a seal", fromPlain({ conn3x_unevaluated: { template: "{{ y }}" } }, dynamicType)],
  ])("reject an imitation of such a value in %s", (_, forged) => {
    expect(evaluate(forged)).toEqual({
      error: expect.stringContaining("does not come from ansible_inventory"),
    });
  });

  test("do not quote a vaulted template in an error", () => {
    const vaulted = findUnevaluated(get(readFixture({ vaultPassword: "fixture" }), "db1.vars.vault_braces"))!;
    expect(evaluate(vaulted)).toEqual({ error: expect.stringMatching(/vault\.yml:\d+: .* is not shown/) });
  });
});

test("adds no reserved variables if HCL loses nothing", () => {
  expect(toPlain(get(read("a\nb", "x: { a: 1, b: '{{ 1.5 }}' }"), "a.vars"))).toEqual({
    x: { a: 1, b: 1.5 },
  });
});

test("lists a sorted dictionary in conn3x_key_order only if its keys also occur in another order", () => {
  const hosts = read("a", "x: [{ b: 1, a: 1 }, { a: 1, b: 1 }, { c: 1, d: 1 }]");
  expect(toPlain(get(hosts, "a.vars.conn3x_key_order"))).toEqual([
    ["b", "a"],
    ["a", "b"],
  ]);
});

test("ends a long chain of variables with an error", () => {
  const chain = Array.from({ length: 100 }, (_, index) => `v${index}: '{{ v${index + 1} }}'\n`);
  expect(getError(read("a", `${chain.join("")}v100: 1`), "a.vars.v0")).toContain("chain of more than");
});

test("shares a result between hosts unless they differ in a variable that it reads", () => {
  const variables = `own: "{{ inventory_hostname }}"\nall: "{{ groups.all | map('extract', hostvars, 'own') | list }}"\nx: 1\ny: "{{ [x] }}"`;
  const hosts = read("h[1:2000]\nother x=2", variables);
  expect(get(hosts, "h2000.vars.all")).toBe(get(hosts, "other.vars.all"));
  expect(get(hosts, "h2000.vars.y")).toBe(get(hosts, "h1.vars.y"));
  expect(toPlain(get(hosts, "other.vars.y"))).toEqual([2]);
});
