/**
 * @module What nftables, ufw and firewalld have in common.
 */

import type { Operation, Script, Sections } from "../../framework/index.ts";
import type { Rule } from "./rule.ts";

export interface Backend {
  readonly name: "firewalld" | "ufw" | "nftables";
  /** A part of `buildSectionsScript`; it starts no process where the firewall is not in use. An empty zone is the default one. */
  ask(zones: readonly string[], acts: boolean): Script;
  /** @returns undefined where the host does not have it; a text where it cannot be used, as the rest of a sentence */
  parse(sections: Sections, zone: string): Firewall | string | undefined;
}

/** The firewall of one host, as it was read. */
export interface Firewall {
  /** Whether it filters now. */
  readonly isActive: boolean;
  /** The rules that a reboot brings back. */
  readonly stored: readonly Rule[];
  readonly running: readonly Rule[];
  /** How the live table differs from the saved one, for a backend that has no `running` rules while there is any difference. */
  readonly table?: {
    readonly live: readonly Rule[];
    /** The live statements that are not saved, as the host prints them. */
    readonly extra: readonly string[];
    /** Whether saved statements are missing from the live table. */
    readonly isIncomplete: boolean;
    readonly isDisabledAtBoot: boolean;
  };
  /** What else decides about connections, as far as it can be put as rules: services, profiles, a zone's target. */
  readonly implied: readonly Rule[];
  /** Whole sentences on why a rule in it may not do what it says. */
  readonly caveat?: string | undefined;
  edit(edit: Edit): Change;
}

export interface Edit {
  /** To be both stored and running afterwards; it may be either already. */
  readonly add: Rule | undefined;
  /** Each is stored or running. */
  readonly remove: readonly Rule[];
}

export interface Change {
  /** Runs before {@link apply} in a trial, for {@link undo}. */
  readonly save?: Script;
  /** Runs under `set -e`. */
  readonly apply: Script;
  readonly undo: Script;
  /** Stores what was applied. It comes after a trial, so that a reboot is one more way back. */
  readonly store: readonly Operation[];
}
