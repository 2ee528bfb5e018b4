/** @module The `unordered-loop` rule reports `for_each` on objects whose order on the host changes their effect. */
import { isBlocking, parseFirewallRule, rulesOverlap } from "../../resources/index.ts";
import type { ResourceChange } from "../analyzer.ts";
import {
  getKindName,
  getKnownText,
  getStringSetting,
  getUncommentedText,
  groupByMachine,
  readFirewallRule,
} from "./instance-helpers.ts";
import type { BuiltInRule } from "./rule.ts";

const hbaRules = `[
    "host all intruder all reject",
    "host all all 10.0.0.0/8 scram-sha-256",
  ]`;

export const unorderedLoop: BuiltInRule = {
  id: "unordered-loop",
  description: "for_each does not keep the order of order-sensitive entries",
  severity: "warning",
  help:
    "`for_each` sorts its keys, and OpenTofu applies the instances in parallel. The order on the host therefore does not follow the order in the configuration. " +
    "This check reports a `line`, `block`, `firewall_rule`, `sudoers` or `ssh_config_option` step with `for_each` if two of its instances can apply to the same request with different results. " +
    "It checks `line` and `block` only in files that are known to be order-sensitive, such as `pg_hba.conf` and the files in `/etc/pam.d`. " +
    "Put the whole list in one step, as described in [Keep entries in order](../guides/files.md#keep-entries-in-order).",
  example: {
    wrong: `step "access" {
  for_each = toset(${hbaRules})
  line {
    path = "/etc/postgresql/15/main/pg_hba.conf"
    line = each.key
  }
}
`,
    right: `step "access" {
  block {
    path          = "/etc/postgresql/15/main/pg_hba.conf"
    name          = "access"
    insert_before = "^(local|host)"
    content = join("\\n", ${hbaRules.replaceAll("\n", "\n  ")})
  }
}
`,
  },
  *analyze(snapshot) {
    for (const resources of groupByMachine(snapshot)) {
      const candidates = resources.filter((resource) => checks.has(getKindName(resource)));
      const loops = Map.groupBy(
        candidates,
        ({ address, conn3x }) => `${address.replace(instanceKey, "")} ${conn3x.host}`,
      );
      for (const instances of loops.values()) {
        const { conflict, advice } = checks.get(getKindName(instances[0]!))!;
        const first = instances.find((one, i) =>
          instances.slice(i + 1).some((other) => conflict(one, other)),
        );
        if (first !== undefined)
          yield {
            address: first.address,
            message: `The order of these entries affects the result, but for_each does not keep it. Remove for_each, and ${advice}.`,
          };
      }
    }
  },
};

const instanceKey = /\[(?:\d+|"(?:[^"\\]|\\.)*")\]$/;

/** Checks whether the order of two instances of one step affects the result. */
type ConflictCheck = (a: ResourceChange, b: ResourceChange) => boolean;

const splitLines = (text: string): readonly (readonly string[])[] =>
  text.split("\n").flatMap((line) => (line.trim() === "" ? [] : [line.trim().split(/\s+/)]));

/** Checks whether two records of pg_hba.conf can match the same connection and authenticate it differently. */
function hbaRecordsConflict(a: readonly string[], b: readonly string[]): boolean {
  if ((a[0] === "local") !== (b[0] === "local")) return false;
  const mayMatchBoth = (x = "", y = "") =>
    [x, y].some((field) => /^(all|same\w+)$|[+@/"\u2026]/.test(field)) ||
    x.split(",").some((name) => y.split(",").includes(name));
  const methodIndex = a[0] === "local" ? 3 : 4;
  const networks = [a, b].map((record) =>
    /^[\da-f:.]+\/[1-9]\d*$/.test(record[3] ?? "") ? parseFirewallRule(`all from ${record[3]}`) : undefined,
  );
  // A netmask in its own field shifts the method by one.
  const getMethod = (record: readonly string[]) =>
    record
      .slice(methodIndex)
      .join(" ")
      .replace(/^[\d.]+ /, "");
  return (
    getMethod(a) !== getMethod(b) &&
    mayMatchBoth(a[1], b[1]) &&
    mayMatchBoth(a[2], b[2]) &&
    (networks[0] === undefined || networks[1] === undefined || rulesOverlap(networks[0], networks[1]))
  );
}

type RecordCheck = (a: readonly string[], b: readonly string[]) => boolean;

/** Creates a check for records that conflict if `pattern` finds a different verdict in each. */
const differBy =
  (pattern: RegExp): RecordCheck =>
  (a, b) => {
    const [x, y] = [a, b].map((record) => pattern.exec(record.join(" "))?.[0]);
    return x !== undefined && y !== undefined && x !== y;
  };

/** The files in which the first or the last matching line wins. */
const orderSensitiveFiles: readonly (readonly [path: RegExp, conflict: RecordCheck])[] = [
  [/\/pg_hba\.conf$/, hbaRecordsConflict],
  [
    /^\/etc\/pam\.d\//,
    (a, b) => a[0] === b[0] && [a, b].some(([, control = ""]) => /^(sufficient|requisite|\[)/.test(control)),
  ],
  [/^\/etc\/security\/access\.(conf$|d\/)/, differBy(/^[+-]/)],
  [
    /^\/etc\/(iptables\/|nftables|sysconfig\/ip6?tables|ufw\/(before|after))/,
    differBy(/\b(accept|drop|reject)\b/i),
  ],
  [/^\/etc\/(squid|nginx|haproxy)\//, differBy(/\b(allow|deny)\b/)],
  [
    /^\/etc\/sudoers(\.d\/|$)/,
    (a, b) => listsOverlap([a[0]!], [b[0]!]) && getSudoVerdict(a.join(" ")) !== getSudoVerdict(b.join(" ")),
  ],
  [/^\/etc\/resolv\.conf$/, (a, b) => a[0] === "nameserver" && b[0] === "nameserver"],
];

const editsConflict =
  (setting: string): ConflictCheck =>
  (a, b) => {
    const path = getKnownText(a, "path");
    const conflict = orderSensitiveFiles.find(([pattern]) => pattern.test(path))?.[1];
    if (conflict === undefined || path !== getKnownText(b, "path")) return false;
    const others = splitLines(getUncommentedText(b, setting));
    return splitLines(getUncommentedText(a, setting)).some((one) =>
      others.some((other) => conflict(one, other)),
    );
  };

const firewallRulesConflict: ConflictCheck = (a, b) => {
  const [x, y] = [readFirewallRule(a), readFirewallRule(b)];
  return x !== undefined && y !== undefined && isBlocking(x) !== isBlocking(y) && rulesOverlap(x, y);
};

const listsOverlap = (a: readonly unknown[], b: readonly unknown[]): boolean =>
  a.some((user) => user === "ALL" || b.includes(user) || b.includes("ALL"));

const getSudoVerdict = (rule: string): string => `${rule.includes("NOPASSWD")} ${rule.includes("!")}`;

/** The last matching rule wins, in the order of the file names. Names that start with a number state that order. */
const sudoersConflict: ConflictCheck = (a, b) => {
  const [x, y] = [a, b].map(({ change: { after } }) => ({
    isNumbered: /^\d/.test(String(after?.name)),
    users: Array.isArray(after?.users) ? after.users : [],
    commands: Array.isArray(after?.commands)
      ? after.commands.map((command) => String(command).replace(/^!/, ""))
      : [],
    verdict: getSudoVerdict(`${after?.nopasswd === true ? "NOPASSWD" : ""} ${after?.commands}`),
  }));
  return (
    !(x!.isNumbered && y!.isNumbered) &&
    x!.verdict !== y!.verdict &&
    listsOverlap(x!.users, y!.users) &&
    listsOverlap(x!.commands, y!.commands)
  );
};

/** The kind puts a pattern before those that cover it, so only a partial overlap such as `web*` and `*.prod` matters. */
const sshOptionsConflict: ConflictCheck = (a, b) => {
  const isSame = (name: string) => getStringSetting(a, name) === getStringSetting(b, name);
  const hasPattern = (step: ResourceChange, pattern: RegExp) =>
    getKnownText(step, "host")
      .split(/\s+/)
      .some((host) => pattern.test(host));
  const [prefix, suffix] = [/^[^*!]+\*$/, /^\*[^*]+$/];
  return (
    ["name", "user", "path"].every(isSame) &&
    !isSame("value") &&
    ((hasPattern(a, prefix) && hasPattern(b, suffix)) || (hasPattern(a, suffix) && hasPattern(b, prefix)))
  );
};

const useBlock = 'write all entries in one step: block { content = join("\\n", LIST) }';

const checks: ReadonlyMap<string, { readonly conflict: ConflictCheck; readonly advice: string }> = new Map([
  ["line", { conflict: editsConflict("line"), advice: useBlock }],
  ["block", { conflict: editsConflict("content"), advice: useBlock }],
  ["ssh_config_option", { conflict: sshOptionsConflict, advice: useBlock }],
  [
    "sudoers",
    {
      conflict: sudoersConflict,
      advice: 'write all rules in one step: sudoers { content = join("\\n", LIST) }',
    },
  ],
  [
    "firewall_rule",
    {
      conflict: firewallRulesConflict,
      advice:
        'write the rules in one step: firewall_rules { rules = ["allow 22/tcp", "deny all from 10.0.0.0/8"] }. Keep a default-deny rule in its own firewall_rule step after it',
    },
  ],
]);
