import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { script } from "../../../host/shell/script.ts";
import { firewalld } from "../../framework/firewall/firewalld.ts";
import { nftables } from "../../framework/firewall/nftables.ts";
import {
  findCoveringRule,
  findEffectiveRule,
  formatRule,
  parseRuleSettings,
  ruleFromSettings,
} from "../../framework/firewall/rule.ts";
import { ufw } from "../../framework/firewall/ufw.ts";
import { toObjectRequest, validateConfig } from "../../framework/hook-requests.ts";
import { buildSectionsScript, parseSections } from "../../framework/query-output-sections.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import { buildApplyOperations, buildDeleteOperations } from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { describeRulesets } from "./differences.ts";
import { firewallRuleKind } from "./firewall-rule.ts";

const rule = (text: string) => ruleFromSettings(parseRuleSettings(text));
const toSections = (sections: Record<string, readonly string[]>) => parseSections(encodeResponse(sections));

test.each([
  ["8000-8100", "8080", true],
  ["8000-8100", "8050-8200", false],
  ["53", "53/udp", false],
  ["22", "22 from 10.0.0.0/8", true],
  ["22 from 10.0.0.0/8", "22", false],
  ["22", "all from 10.0.0.0/8", false],
  ["vrrp", "vrrp from 10.0.0.1", true],
  ["vrrp", "esp", false],
  ["vrrp", "112", false],
  ["vrrp from 10.0.0.0/8", "all from 10.0.0.0/8", false],
  ["all from 10.0.0.0/8", "esp from 10.0.0.1", true],
  ["1-65535", "esp", false],
  ["all from 10.0.0.0/8", "22 from 10.1.0.0/16", true],
  ["all from 10.0.0.0/16", "22 from 10.0.0.0/8", false],
])("the rule %s matches all the traffic of %s: %s", (outer, inner, covers) => {
  expect(findCoveringRule([rule(outer)], rule(inner)) !== undefined).toBe(covers);
});

test.each([
  [22, "192.0.2.1", "allow 22/tcp"],
  [23, "192.0.2.1", "reject 20-30/tcp"],
  [53, "192.0.2.1", "deny all"],
  [22, "10.9.0.1", "deny all from 10.0.0.0/8"],
  [22, "10.1.0.1", "allow 22/tcp from 10.1.0.0/16"],
  [80, "2001:db8::1", "allow all from 2001:db8::/32"],
  [22, undefined, "allow all from 2001:db8::/32"],
])("matches a connection to port %s from %s with the rule %s", (port, client, expectedRule) => {
  const rules = [
    "deny all",
    "reject 20-30",
    "22",
    "53/udp",
    "deny all from 10.0.0.0/8",
    "22 from 10.1.0.0/16",
    "all from 2001:DB8:0::/32",
  ];
  expect(formatRule(findEffectiveRule(rules.map(rule), port, client)!)).toBe(expectedRule);
});

test("ufw: inserts a rule before broader IPv4 and IPv6 rules, and counts a profile as one entry", () => {
  const tuples = (any: string) =>
    [
      `allow udp 137,138 ${any} any ${any} Samba - in`,
      `allow tcp 139,445 ${any} any ${any} Samba - in`,
      `allow any 5 ${any} any ${any} out_eth0`,
      `deny tcp 10:90 ${any} any ${any} in comment=6869`,
    ].map((tuple) => `### tuple ### ${tuple}`);
  const firewall = ufw.parse(
    toSections({ ufw: ["ENABLED=no", "IPV6=yes"], ufw4: tuples("0.0.0.0/0"), ufw6: tuples("::/0") }),
    "",
  );
  if (typeof firewall !== "object") throw new Error("ufw was not found");
  expect(new Set(firewall.stored.map(formatRule))).toEqual(new Set(["deny 10-90/tcp"]));
  expect(firewall.edit({ add: [rule("80")], remove: [] }).apply!.text).toBe(
    "ufw insert 6 allow from ::/0 to any port 80 proto tcp\nufw insert 3 allow from 0.0.0.0/0 to any port 80 proto tcp",
  );
});

test("firewalld: reads a zone's ports as rules, and suggests the closest name for an unknown zone", () => {
  const zones = toSections({
    "running:": ["public (active)", "  ports: 80/tcp 5-9/udp"],
    "zones:pubilc": ["dmz public"],
  });
  expect(firewalld.parse(zones, "")).toMatchObject({
    running: [rule("80"), rule("5-9/udp")],
    stored: [],
  });
  expect(firewalld.parse(zones, "pubilc")).toContain('Did you mean "public"?');
});

test("firewalld: reports an error if the permanent rules cannot be listed", () => {
  const stubs = script`systemctl() { :; }; firewall-cmd() { [ "$1" != --permanent ] && echo public; }`;
  const stdout = execFileSync("bash", {
    input: buildSectionsScript(stubs, firewalld.buildQuery([""], false)).text,
  });
  expect(firewalld.parse(parseSections(stdout), "")).toContain("exited with status 1");
});

test.each([
  [{ port: "22" }, "allow 22/tcp from anywhere"],
  [{ action: "deny" }, "deny all"],
  [{ port: "53", protocol: "udp", zone: "dmz", state: "absent" }, "53/udp in dmz"],
])("displays %j as %j", (values, title) => {
  expect(
    firewallRuleKind.display?.title?.(
      toObjectRequest(firewallRuleKind, testObject(firewallRuleKind, values)),
    ),
  ).toBe(title);
});

test("requires a port only if the protocol is configured", () => {
  const check = (protocol: string | null) =>
    validateConfig(firewallRuleKind, testObject(firewallRuleKind, { action: "deny", protocol }));
  expect(check(null)).toEqual([]);
  expect(check("tcp")).toMatchObject([{ code: "missing-argument" }]);
});

test("fails to add a rule on a host without a firewall, but allows the step to be removed", () => {
  const step = testObject(firewallRuleKind, { port: "22" });
  expect(buildApplyOperations(firewallRuleKind, { object: step, found: { state: "absent" } })).toMatchObject([
    { code: "firewall-not-found" },
  ]);
  expect(buildDeleteOperations(firewallRuleKind, { prior: step, found: { state: "absent" } })).toEqual([]);
});

const savedTable = [
  "iif lo accept",
  "tcp dport 22 accept",
  "meta l4proto { 1, 58 } accept",
  "tcp dport 80 reject",
];
const liveTable = [
  'iif "lo" accept',
  "tcp dport 22 accept",
  "meta l4proto { icmp, ipv6-icmp } accept",
  "tcp dport 80 reject with icmp port-unreachable",
];

test.each([
  ["no difference", liveTable, []],
  [
    "an extra rule",
    [...liveTable, "tcp dport 8000 accept"],
    ["The live ruleset has an extra rule: `tcp dport 8000 accept`."],
  ],
  ["a flushed table", [], ["The live ruleset is missing the rule `allow 22/tcp`."]],
  [
    "a different rule that is missing",
    liveTable.slice(0, -1),
    ["The live ruleset is missing other saved rules."],
  ],
])("nftables: describes %s, regardless of how nft formats the saved rules", (_, live, sentences) => {
  const indented = (statements: readonly string[]) => statements.map((statement) => `\t\t${statement}`);
  const sections = { "nft-installed": [], "nft-stored": indented(savedTable), "nft-running": indented(live) };
  const firewall = nftables.parse(toSections(sections), "");
  if (typeof firewall !== "object") throw new Error("nftables was not found");
  expect(describeRulesets(firewall, rule("22")).map(({ text }) => text)).toEqual(sentences);
});
