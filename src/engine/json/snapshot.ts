/**
 * @module Types for the JSON plan format. They cover Conn3x's additions and the fields that analyzers commonly read.
 * Source: https://opentofu.org/docs/internals/json-format/#plan-representation
 */

import type * as tree from "../../values/json/json-tree.ts";

/** Analyzers receive a snapshot as `JSON.parse` returns it, so its numbers are doubles. */
export type Json = tree.Json<number>;
export type JsonObject = tree.JsonObject<number>;

/**
 * A plan as `conn3x show -json` prints it. Analyzers receive the string `"(sensitive value)"` in place of each
 * sensitive value.
 */
export interface Snapshot {
  readonly resource_changes: readonly ResourceChange[];
  readonly conn3x: {
    /** In `lint` no host or state was read, and every instance is a `create`. */
    readonly mode: "normal" | "destroy" | "refresh-only" | "lint";
    /** Number of all hosts, also of those that the run is not about. */
    readonly hosts: number;
    /** The circuits that change in several batches, with the hosts of each. */
    readonly rollouts: readonly {
      readonly circuit: string;
      readonly batches: readonly (readonly string[])[];
    }[];
    /** Stored instances that `-limit`, `-step` and the like leave as they are. */
    readonly left_out: readonly ResourceChange[];
    /** The provider's `ssh` block: defaults for every login. Without secrets, lists and maps. */
    readonly ssh: JsonObject;
  };
  /** `prior_state`, `planned_values`, `variables`, `configuration` and the other members of a plan. */
  readonly [member: string]: unknown;
}

export interface ResourceChange {
  /** `conn3x_file.web__config["web1"]` */
  readonly address: string;
  /** `conn3x_file` */
  readonly type: string;
  readonly change: {
    /** `no-op`, `create`, `update`, `delete` or `forget`; two for a replacement. */
    readonly actions: readonly string[];
    /** Null for a create. */
    readonly before: JsonObject | null;
    /** Null for a delete. What is not known yet is missing. */
    readonly after: JsonObject | null;
    /** In the shape of `after`: true where a value is not known yet. */
    readonly after_unknown: Json;
    /** Likewise: true where a value is sensitive. */
    readonly after_sensitive: Json;
  };
  readonly conn3x: {
    /** These three are null outside of circuits. */
    readonly host: string | null;
    readonly circuit: string | null;
    readonly step: string | null;
    /**
     * The effect of the change. The values `new`, `taken_over`, `updated`, `replaced`, `removed` and `runs` modify the
     * host. The values `adopted`, `kept`, `forgotten`, `recorded`, `left_out` and `none` do not.
     */
    readonly effect: string;
    /** Whether it applies after this plan: it is not removed, and its `when` is not false. */
    readonly active: boolean;
    /** The settings that the configuration sets: the others in `after` come from the host. Null: the text is not at hand. */
    readonly written: Readonly<Record<string, WrittenSetting>> | null;
    /** Names of the handlers and steps that its changes trigger. */
    readonly notifies: readonly string[];
    /** The rules that `allow_findings` names for it. Only a rule that counts instances has to look at this. */
    readonly allowed: readonly string[];
    /** The object on the host that a create takes over. */
    readonly existing: JsonObject | null;
  };
}

export interface WrittenSetting {
  /** Whether it is a text that is written out and not empty. */
  readonly literal: boolean;
  /** Of a text with interpolations, with `…` for each: there even when the value is unknown or sensitive. */
  readonly template?: string;
}
