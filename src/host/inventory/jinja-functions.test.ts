import { expect, test } from "vitest";
import type { Plain, PlainObject } from "../../values/plain-data.ts";
import { jinjaFunctions } from "./jinja-functions.ts";

const evaluate = (source: string, variables: PlainObject = {}, options: PlainObject = {}): Plain =>
  jinjaFunctions.find(({ name }) => name === "jinja_value")!.call!([source, variables, options], ".");

const unevaluated = (template: string) => ({ conn3x_unevaluated: { template, file: "all.yml", line: 7 } });
const ansible = {
  hostname: "one",
  default_ipv4: { address: "10.0.0.1", prefix: "24" },
  default_ipv6: {},
  network_interfaces: { eth0: { device: "eth0", mtu: 1500 } },
};
const host = { name: "a.example.org", groups: [], facts: { ansible } };

test("prefers variables to facts, and facts to host variables", () => {
  const vars = { a: "host", b: "host", c: "host", ansible_hostname: "host" };
  const options = { host: { ...host, vars }, optional: ["b", "d"] };
  const variables = { a: "passed", b: null, c: null, d: null };
  expect(evaluate("{{ [a, b, c, d is defined, ansible_hostname] }}", variables, options)).toEqual([
    "passed",
    "host",
    null,
    false,
    "one",
  ]);
});

test("treats a fact as undefined only if Ansible would not define it", () => {
  const source =
    "{{ [ansible_eth0.mtu, ansible_eth1 is defined, ansible_eth0.ipv4 is defined, 'yes' if ansible_default_ipv6 else 'no'] }}";
  expect(evaluate(source, {}, { host })).toEqual([1500n, false, false, "no"]);
});

test.each<[expression: string, options: PlainObject, error: string]>([
  ["ansible_mounts", { host }, 'does not gather Ansible\'s fact "mounts"'],
  ["ansible_facts.date_time", { host }, '"date_time"'],
  ["ansible_default_ipv4.type", { host }, '"default_ipv4.type"'],
  ["ansible_fqdn", { host }, 'host.facts.ansible has no "fqdn"'],
  ["ansible_eth0", {}, "may be a network interface"],
  ["hostvars.b.ansible_hostname", { hosts: { b: {} } }, 'the option "hosts" includes "facts"'],
  ["inventory_hostname", {}, 'the option "host" includes "name"'],
  ["group_names", { host: { name: "a" } }, 'the option "host" includes "groups"'],
  ["ansible_user", { host }, 'the option "host" includes "user"'],
  ["ansible_become", { host }, "connection variable"],
  ["template_path", { host }, "no equivalent"],
  ["groups", { host }, 'Set the option "hosts"'],
  ["groups.db", { play_hosts: { a: {} } }, "do not include the group"],
  ["port", { host: { var_names: ["port"], vars: {} } }, 'uses = ["port"]'],
  ["hostvars.b.port", { host: { var_names: [] }, hosts: { b: { var_names: null } } }, 'uses = ["hostvars"]'],
])("fails for %s even with default or is defined", (expression, options, error) => {
  expect(() => evaluate(`{{ ${expression} | default(1) }}`, {}, options)).toThrow(error);
  expect(() => evaluate(`{{ ${expression} is defined }}`, {}, options)).toThrow(error);
});

test("fails for a membership test of a missing fact", () => {
  expect(() => evaluate("{{ 'mounts' in ansible_facts }}", {}, { host })).toThrow('"mounts"');
});

test("restores the order of keys, and rejects only order-dependent uses of an ambiguous one", () => {
  const variables = { d: { a: 1, b: 2 }, e: { 10: 1, 9: 2 }, conn3x_key_order: [["b", "a"]] };
  expect(evaluate("{{ d | list + e | list }}", variables)).toEqual(["b", "a", "10", "9"]);
  const options = { host: { vars: { conn3x_key_order: [["a", "b"]] } } };
  expect(evaluate("{{ [d.a, d | length, d | dictsort | first] }}", variables, options)).toEqual([
    1n,
    2n,
    ["a", 1n],
  ]);
  expect(() => evaluate("{{ d | list }}", variables, options)).toThrow("ambiguous");
});

test.each<[listed: string[][], expected: string]>([
  [[], "abc"],
  [[["b", "c", "a"]], "bca"],
])("orders a host's dictionary only by the host's own key orders %j", (listed, expected) => {
  const own = { vars: { list: [{ d: { a: 1, b: 2, c: 3 } }], conn3x_key_order: listed } };
  const source = "{{ [list[0].d | join, hostvars.other.list[0].d | join] }}";
  const variables = { conn3x_key_order: [["c", "b", "a"]] };
  expect(evaluate(source, variables, { host: own, hosts: { other: own } })).toEqual([expected, expected]);
});

test("sorts groups whose order is not known only on request", () => {
  const options = { hosts: { a: { groups: ["web", "db"] } } };
  expect(() => evaluate("{{ groups | list }}", {}, options)).toThrow("order of the groups");
  expect(evaluate("{{ groups | dictsort | map('first') }}", {}, options)).toEqual([
    "all",
    "db",
    "ungrouped",
    "web",
  ]);
});

test("evaluates an inventory value with the variables of its own host", () => {
  const vars = { url: [unevaluated("{{ ansible_hostname }}:{{ port | default(80) }}")] };
  const options = {
    host: { ...host, vars },
    hosts: { b: { vars, facts: { ansible: { hostname: "two" } } } },
  };
  expect(evaluate("{{ url + hostvars.b.url }}", { port: 1 }, options)).toEqual(["one:1", "two:80"]);
});

test("reports a cycle through hostvars at the variable's line", () => {
  const hosts = {
    a: { vars: { x: unevaluated("{{ hostvars.b.x }}") } },
    b: { vars: { x: unevaluated("{{ hostvars.a.x }}") } },
  };
  expect(() => evaluate("{{ hostvars.a.x | default(1) }}", {}, { hosts })).toThrow(
    /^all.yml:7: .* refers to itself/,
  );
});

test("returns null for omit, and does not evaluate strings in variables", () => {
  expect(evaluate("{{ a | default(omit) }}")).toBeNull();
  expect(evaluate("{{ a }}", { a: "{{ 1 }}" })).toBe("{{ 1 }}");
});
