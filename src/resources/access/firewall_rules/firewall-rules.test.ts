import { expect, test } from "vitest";
import { nftables } from "../../framework/firewall/nftables.ts";
import { parseRule } from "../../framework/firewall/rule.ts";
import { ufw } from "../../framework/firewall/ufw.ts";
import { parseSections } from "../../framework/query-output-sections.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import { observeObject } from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { firewallRulesKind } from "./firewall-rules.ts";

const allowPorts = (...ports: readonly number[]) => ports.map((port) => parseRule(`allow ${port}`));

function parse(backend: typeof ufw, sections: Record<string, readonly string[]>) {
  const firewall = backend.parse(parseSections(encodeResponse(sections)), "");
  if (typeof firewall !== "object") throw new Error(`The firewall was not detected: ${firewall}`);
  return firewall;
}

// ufw stores a comment in hexadecimal. Port 9 has no comment, so it is outside the list.
const ufwFirewall = parse(ufw, {
  ufw: ["ENABLED=no"],
  ufw4: [1, 2, 3, 9].map(
    (port) =>
      `### tuple ### allow tcp ${port} 0.0.0.0/0 any 0.0.0.0/0 in${port === 9 ? "" : " comment=636f6e6e3378206f726465726564"}`,
  ),
});

test.for([
  [[1, 2, 3], []],
  [[1, 5, 2, 3], ["insert 2: 5"]],
  [[1, 3], ["delete: 2"]],
  [
    [1, 3, 2],
    ["delete: 3", "insert 2: 3"],
  ],
  [[1, 2, 3, 5], ["insert 4: 5"]],
  [
    [1, 2, 3, 9],
    ["delete: 9", "allow: 9"],
  ],
] as const)("ufw changes the list 1, 2, 3 to %j with the commands %j", ([ports, expected]) => {
  const commands = ufwFirewall.list.replace(allowPorts(...ports)).apply!.text.replaceAll("'", "");
  const found = [...commands.matchAll(/ufw (insert \d+|\w+).* port (\d+)/g)];
  expect(found.map(([, verb, port]) => `${verb}: ${port}`)).toEqual(expected);
});

const listed = (port: number) => `\t\ttcp dport ${port} accept comment "conn3x ordered"`;
const single = "\t\ttcp dport 2 drop";

test.for([
  ["in order", [listed(1), listed(2), single], true],
  ["swapped", [listed(2), listed(1), single], false],
  ["below another rule", [listed(1), single, listed(2)], false],
] as const)("nftables detects a live list that is %s", ([, live, isLive]) => {
  const saved = [listed(1), listed(2), single];
  const { list } = parse(nftables, { "nft-installed": [], "nft-stored": saved, "nft-running": live });
  expect([list.isSaved(allowPorts(1, 2)), list.isLive(allowPorts(1, 2))]).toEqual([true, isLive]);
});

test.for([
  ["deny 80", "tcp dport 80"],
  ["deny all from 10.9.0.1/32", "ip saddr 10.9.0.1"],
  ["deny all from 10.0.0.0/08", "ip saddr 10.0.0.0/8"],
  ["deny all from 2001:db8::1/128", "ip6 saddr 2001:db8::1"],
  ["deny all from 2001:DB8::/32", "ip6 saddr 2001:db8::/32"],
  ["deny all from 2001:0db8:0:0:0:0:0:1", "ip6 saddr 2001:db8::1"],
  ["deny all from 64:ff9b::10.9.0.1", "ip6 saddr 64:ff9b::a09:1"],
] as const)("keeps the configured spelling of %s", ([rule, match]) => {
  const table = [`\t\t${match} drop comment "conn3x ordered"`];
  const firewall = parse(nftables, { "nft-installed": [], "nft-stored": table, "nft-running": table });
  const object = testObject(firewallRulesKind, { rules: [rule] });
  expect(observeObject(firewallRulesKind, object, { backend: "nftables", firewall })).toMatchObject({
    rules: [rule],
    in_sync: true,
  });
});
