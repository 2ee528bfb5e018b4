/** @module The `firewall-shuts-ssh` rule reports firewall rules that would block SSH access. */

import {
  type FirewallRule,
  findEffectiveRule,
  isBlocking,
  parseFirewallRule,
  withPositions,
} from "../../resources/index.ts";
import { asObject } from "../../values/json/json-tree.ts";
import type { JsonObject, ResourceChange } from "../analyzer.ts";
import { asPlainString } from "../input/redact.ts";
import {
  getHostName,
  getLogin,
  groupByMachine,
  isPresentResource,
  readFirewallRule,
} from "./instance-helpers.ts";
import { type BuiltInRule, exampleStep } from "./rule.ts";

const denyRest = exampleStep("rest", "firewall_rule", { action: '"deny"' });

export const firewallShutsSsh: BuiltInRule = {
  id: "firewall-shuts-ssh",
  description: "Firewall rules would block SSH",
  severity: "error",
  help:
    "This check reports a host whose `firewall_rule` and `firewall_rules` steps would block SSH connections from all source addresses. The port is taken from the host's `sshd` step, or from the login settings if the host has no such step. " +
    "Applying these steps would fail and trigger a rollback. Suppress the finding with `allow_findings` if an unmanaged firewall rule keeps the port open, " +
    "or if the login port is forwarded to a different port.",
  example: {
    wrong: denyRest,
    right: `${exampleStep("ssh", "firewall_rule", { port: '"22"', source: '"10.0.0.0/8"' })}\n${denyRest}`,
  },
  *analyze(snapshot) {
    // A step whose keys are unknown has no host yet, and may allow the port on any of them.
    const hasUnplacedRules = snapshot.resource_changes.some(
      (resource) =>
        isPresentResource(resource, "firewall_rule", "firewall_rules") && getHostName(resource) === undefined,
    );
    if (hasUnplacedRules) return;
    for (const resources of groupByMachine(snapshot)) {
      const steps = resources.filter((resource) => isPresentResource(resource, "firewall_rule"));
      const lists = resources.filter((resource) => isPresentResource(resource, "firewall_rules"));
      if (steps.length + lists.length === 0 || !steps.every(readFirewallRule) || !lists.every(readList))
        continue;
      const owners = new Map([
        ...steps.map((step) => [readFirewallRule(step)!, step] as const),
        ...lists.flatMap((list) => readList(list)!.map((rule) => [rule, list] as const)),
      ]);
      const rules = [...owners.keys()];
      const ports = getSshPorts(resources, snapshot.conn3x.ssh);
      const refusing = ports.map((port) =>
        Number.isInteger(port) ? findBlockingRule(rules, port) : undefined,
      );
      if (refusing.includes(undefined)) continue;
      const message = `This step blocks SSH port ${ports.join(" or ")}, and no other step allows it. Allow the port in an earlier step.`;
      const [rule] = refusing;
      yield {
        address: owners.get(rule!)!.address,
        path: [rule!.position === undefined ? "action" : "rules"],
        message,
      };
    }
  },
};

/** Returns the rules of a `firewall_rules` step, or undefined if one of them is unknown or sensitive. */
function readList({ change }: ResourceChange): readonly FirewallRule[] | undefined {
  const rules = change.after?.rules;
  const texts = Array.isArray(rules) ? rules.map(asPlainString) : [undefined];
  return texts.every((text) => text !== undefined) ? withPositions(texts.map(parseFirewallRule)) : undefined;
}

/**
 * Returns the ports that sshd listens on, falling back to the port in the SSH connection settings. A port that is
 * unknown at plan time is returned as NaN.
 */
function getSshPorts(resources: readonly ResourceChange[], defaults: JsonObject): readonly number[] {
  const configured = resources
    .filter((resource) => isPresentResource(resource, "sshd"))
    .flatMap(({ change }) => Object.entries(asObject(change.after?.settings)))
    .flatMap(([name, value]) => (name.toLowerCase() === "port" ? (String(value).match(/\d+/g) ?? []) : []));
  const { port } = getLogin(resources[0]!);
  return configured.length > 0
    ? configured.map(Number)
    : [Number(port === null ? (defaults.port ?? 22) : port)];
}

/**
 * Returns the firewall rule that blocks a port for all clients, if any. The IP address of the machine that runs Conn3x
 * is unknown, so the port counts as open if any source network is allowed.
 */
function findBlockingRule(rules: readonly FirewallRule[], port: number): FirewallRule | undefined {
  const clients = rules.flatMap((rule) => (isBlocking(rule) ? [] : (rule.source?.split("/")[0] ?? [])));
  const deciding = [arbitraryClientAddress, ...clients].map((client) =>
    findEffectiveRule(rules, port, client),
  );
  return deciding.some((rule) => rule !== undefined && !isBlocking(rule)) ? undefined : deciding[0];
}

/**
 * An IP address that stands for an arbitrary SSH client. It is in a reserved range, so in practice it matches only
 * firewall rules that apply to every source.
 */
const arbitraryClientAddress = "192.88.99.1";
