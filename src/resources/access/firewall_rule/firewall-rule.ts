/**
 * @module `conn3x_firewall_rule`: a rule for incoming connections, with nftables, ufw or firewalld.
 *
 * Faults of its peers that it avoids:
 * - "deny the rest" before "allow SSH" locks everybody out (konstruktoid/ansible-role-hardening#991, sovereign/sovereign#303);
 * - a rule that is added later lands behind a broader one and does nothing (weareinteractive/ansible-ufw#23);
 * - a rule is permanent but not running, or running and gone after a reboot;
 * - an edited rule leaves the old port open;
 * - loading the rules flushes those of Docker and fail2ban.
 */

import type { ResourceDiff } from "../../../revision/resource-diff.ts";
import { isPlainObject, type PlainObject } from "../../../values/plain.ts";
import { trialLock } from "../../framework/accounts/connection.ts";
import { asAbsent, wantsAbsent } from "../../framework/accounts/settings.ts";
import type { SideEffects, StepKind } from "../../framework/kind.ts";
import { asRefusal, cannotRead } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import type { Found } from "../../framework/reading.ts";
import { checkRule, checkRulePlan, firewallRuleType, isDecided, noFirewall } from "./check.ts";
import { editFor, isInSync, operationsFor, rulesFor } from "./edit.ts";
import { type FirewallFacts, type FirewallSubject, firewallCloser, firewallFacts } from "./facts.ts";
import { nftablesFiles } from "./nftables.ts";
import { hasRule, matchText, ruleOf, ruleText, settingsOfText } from "./rule.ts";
import { firewallRuleSchema } from "./schema.ts";

const idOf = (object: PlainObject): string =>
  `${matchText(ruleOf(object))}${typeof object.zone === "string" ? ` in ${object.zone}` : ""}`;

export const firewallRuleKind: StepKind<FirewallFacts, FirewallSubject> = {
  role: "step",
  name: "firewall_rule",
  type: firewallRuleType,
  example: `step "open" {
  for_each = toset(["22", "443"])
  firewall_rule {
    port = each.key
  }
}

step "close_the_rest" {
  firewall_rule {
    action = "deny"
  }
}`,
  schema: {
    ...firewallRuleSchema,
    paths: nftablesFiles.map((pattern) => ({ pattern, occupies: () => undefined })),
  },
  id: { from: ["port", "protocol", "source", "zone"], of: idOf },
  title: (object) =>
    isDecided(object) && !wantsAbsent(object) ? `${ruleOf(object).action} ${idOf(object)}` : idOf(object),
  importForm: "PORT/PROTOCOL[ from SOURCE][ in ZONE][ with BACKEND]",
  // As its id: `22/tcp from 10.0.0.0/8 in public`, and ` with firewalld` for a step that sets `backend`.
  imported(identity) {
    const [rule = "", backend] = identity.slice(1).split(" with ");
    const [match = "", zone] = rule.split(" in ");
    return { ...settingsOfText(match), ...(zone && { zone }), ...(backend && { backend }) };
  },
  check: checkRule,
  plan: planInSync,
  facts: firewallFacts,
  closer: firewallCloser,
  isOurs: ({ firewall }, object) => wantsAbsent(object) || rulesFor(firewall, object).length > 0,
  isOnTrial: ({ isOnTrial = false }) => isOnTrial,
  observe: observeRule,
  provides: (object) => (isDecided(object) && !wantsAbsent(object) ? [ruleText(ruleOf(object))] : []),
  takesAway: (object) => (wantsAbsent(object) ? [matchText(ruleOf(object))] : []),
  planCheck: checkRulePlan,
  besides: whatIsOutOfSync,
  gone: asAbsent,
  asFound: ["action", "state"],
  exclusive: trialLock,
  operate: (want, found, prior) => (want.in_sync === false ? [] : operateRule(want, found, prior)),
  remove: (prior, found) =>
    wantsAbsent(prior) || found.state === "absent" ? [] : operateRule(asAbsent(prior), found),
};

/** `in_sync` follows from no setting that has to be set, so the core cannot leave it alone for `mode = "warn"`. */
function planInSync(diff: ResourceDiff): void {
  const drift = diff.config("drift");
  const isEdited = ["port", "protocol", "source", "action", "state"].some((name) => diff.hasChange(name));
  if (diff.prior("in_sync") === false && !isEdited && isPlainObject(drift) && drift.mode === "warn")
    diff.warn(
      "in_sync",
      "setting-changed-on-host",
      "Setting changed on the host",
      'The rule is not both running and stored. It is left so, as drift { mode = "warn" } asks.',
    );
  else diff.setNew("in_sync", true);
}

function observeRule({ firewall }: FirewallFacts, object: PlainObject): PlainObject {
  const found = rulesFor(firewall, object);
  if (wantsAbsent(object)) return found.length === 0 ? object : { ...object, state: "present" };
  const wanted = ruleOf(object);
  const other = found.find(({ action }) => action !== wanted.action);
  return { ...object, ...(other && { action: other.action }), in_sync: isInSync(firewall, other ?? wanted) };
}

function whatIsOutOfSync({ firewall }: FirewallFacts, object: PlainObject): SideEffects | undefined {
  const [isRunning, isStored] = [firewall.running, firewall.stored].map((rules) =>
    hasRule(rules, ruleOf(object)),
  );
  if (!isDecided(object) || wantsAbsent(object) || isRunning === isStored) return undefined;
  return {
    text: [
      isStored
        ? "loads the rule, which does not run as it is stored"
        : "stores the rule, which a reboot would lose",
    ],
    removes: [],
  };
}

function operateRule(
  want: PlainObject,
  found: Found<FirewallFacts>,
  prior?: PlainObject,
): readonly Operation[] {
  if (found.state === "absent") return [asRefusal(noFirewall(want))];
  if (found.state === "unreadable") return [cannotRead("The rule", found)];
  const { firewall } = found.facts;
  return operationsFor(firewall, editFor(firewall, want, prior));
}
