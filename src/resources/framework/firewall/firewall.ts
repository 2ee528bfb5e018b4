/** @module Defines the interface that the nftables, ufw and firewalld backends implement. */

import type { Script } from "../../../host/shell/script.ts";
import type { Operation } from "../operation.ts";
import type { Sections } from "../query-output-sections.ts";
import type { FirewallRule } from "./rule.ts";

export interface FirewallBackend {
  readonly name: "firewalld" | "ufw" | "nftables";
  /**
   * Returns the part of the query script that prints this firewall's rules. For speed, the script avoids running
   * commands if the firewall is not in use. An empty zone name selects the default zone.
   */
  buildQuery(zones: readonly string[], isApplying: boolean): Script;
  /**
   * Parses the firewall's rules from the output of the query.
   *
   * @returns the parsed firewall, undefined if the host does not have this firewall, or an error message if it is
   *   unusable. The caller prefixes the message with "The rule".
   */
  parse(sections: Sections, zone: string): FirewallSnapshot | string | undefined;
}

/** A snapshot of one host's firewall. */
export interface FirewallSnapshot {
  /** Whether the firewall is currently filtering traffic. */
  readonly isActive: boolean;
  /** The firewalld zones that hold all interfaces, if the rules are those of a default zone that has none. */
  readonly zonesInUse?: readonly string[];
  /** The saved rules, which are loaded again after a reboot. */
  readonly stored: readonly FirewallRule[];
  readonly running: readonly FirewallRule[];
  /**
   * The differences between the active and the saved nftables table. Other backends do not set this field. If the
   * tables differ, `running` is empty so that every rule is reported as drifted.
   */
  readonly table?: {
    readonly live: readonly FirewallRule[];
    /** The statements that are in the active nftables table but not in the saved file, as printed by `nft list`. */
    readonly extra: readonly string[];
    /** Whether the saved file has statements that are missing from the active nftables table. */
    readonly isIncomplete: boolean;
    readonly isDisabledAtBoot: boolean;
    /** Whether nothing loads the table again after nftables.service has flushed it. */
    readonly lacksDropIn: boolean;
  };
  /**
   * The rules that are implied by other firewall configuration, such as services, application profiles or a zone's
   * target, and the rules of the ordered list.
   */
  readonly implied: readonly FirewallRule[];
  /** A warning, in complete sentences, that explains why rules in this firewall may have no effect. */
  readonly caveat?: string | undefined;
  edit(edit: FirewallRuleEdit): FirewallChange;
  readonly list: OrderedRuleList;
}

/** The rules that `firewall_rules` manages, which the firewall evaluates in order before all other rules. */
export interface OrderedRuleList {
  /** The saved rules. With ufw, the rules that apply only to IPv6 are last. */
  readonly stored: readonly FirewallRule[];
  /** Checks whether the saved list has exactly these rules in this order. */
  isSaved(rules: readonly FirewallRule[]): boolean;
  /** Checks whether the live list has exactly these rules in this order. */
  isLive(rules: readonly FirewallRule[]): boolean;
  replace(rules: readonly FirewallRule[]): FirewallChange;
}

export interface FirewallRuleEdit {
  /** The firewall rules to activate and save. Each may already be active or saved, but not both. */
  readonly add: readonly FirewallRule[];
  /** The firewall rules to remove from the active and saved rulesets. */
  readonly remove: readonly FirewallRule[];
}

export interface FirewallChange {
  /**
   * The script that backs up the firewall configuration so that {@link undo} can restore it. It only runs for changes
   * that use automatic rollback.
   */
  readonly save?: Script;
  /** The script that changes the live rules. It runs under `set -e`. An image has none, because it only stores rules. */
  readonly apply: Script | undefined;
  readonly undo: Script;
  /**
   * The operations that save the new firewall rules for the next boot. They run only after SSH access has been
   * verified, so that a reboot reverts a change that caused a lockout.
   */
  readonly store: readonly Operation[];
}
