/** @module Defines the interface that the nftables, ufw and firewalld backends implement. */

import type { Operation, Script, Sections } from "../../framework/index.ts";
import type { FirewallRule } from "./rule.ts";

export interface FirewallBackend {
  readonly name: "firewalld" | "ufw" | "nftables";
  /**
   * Returns a fragment for `buildSectionsScript` that reads the firewall's rules. The fragment avoids starting
   * processes if the firewall is not in use. An empty zone name selects the default zone.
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
  /** The saved rules, which are loaded again after a reboot. */
  readonly stored: readonly FirewallRule[];
  readonly running: readonly FirewallRule[];
  /**
   * The differences between the live and the saved table. Only nftables sets this, and it leaves `running` empty while
   * the tables differ.
   */
  readonly table?: {
    readonly live: readonly FirewallRule[];
    /** The live statements that are not saved, as the host prints them. */
    readonly extra: readonly string[];
    /** Whether saved statements are missing from the live table. */
    readonly isIncomplete: boolean;
    readonly isDisabledAtBoot: boolean;
  };
  /**
   * The rules that are implied by other firewall configuration, such as services, application profiles or a zone's
   * target.
   */
  readonly implied: readonly FirewallRule[];
  /** A warning, in complete sentences, that explains why rules in this firewall may have no effect. */
  readonly caveat?: string | undefined;
  edit(edit: RuleEdit): FirewallChange;
}

export interface RuleEdit {
  /** The rule to add to both the saved and the live ruleset. One of the two may already contain it. */
  readonly add: FirewallRule | undefined;
  /** The rules to remove. Each of them is currently saved or live. */
  readonly remove: readonly FirewallRule[];
}

export interface FirewallChange {
  /**
   * The script that backs up the configuration for {@link undo}. It runs before {@link apply} if the change can be
   * rolled back.
   */
  readonly save?: Script;
  /** The script that changes the live rules. It runs under `set -e`. */
  readonly apply: Script;
  readonly undo: Script;
  /**
   * The operations that save the new rules. They run after the change is confirmed, so that a reboot also undoes an
   * unconfirmed change.
   */
  readonly store: readonly Operation[];
}
