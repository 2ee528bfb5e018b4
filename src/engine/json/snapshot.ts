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
    /** The planning mode. In `lint` mode, neither hosts nor the state are read, and every instance is a `create`. */
    readonly mode: "normal" | "destroy" | "refresh-only" | "lint";
    /** The total number of hosts, including those that are not selected. */
    readonly hosts: number;
    /** The circuits that are applied in several batches, with the hosts in each batch. */
    readonly rollouts: readonly {
      readonly circuit: string;
      readonly batches: readonly (readonly string[])[];
    }[];
    /** The instances in the state that options such as `-limit` and `-step` exclude from the run. */
    readonly left_out: readonly ResourceChange[];
    /** The login defaults from the provider's `ssh` block. Secrets, lists and maps are omitted. */
    readonly ssh: JsonObject;
  };
  /** The remaining plan fields, such as `prior_state`, `planned_values`, `variables` and `configuration`. */
  readonly [member: string]: unknown;
}

export interface ResourceChange {
  /** The instance address, such as `conn3x_file.web__config["web1"]`. */
  readonly address: string;
  /** The resource type, such as `conn3x_file`. */
  readonly type: string;
  readonly change: {
    /** The planned actions: `no-op`, `create`, `update`, `delete` or `forget`. A replacement has two actions. */
    readonly actions: readonly string[];
    /** The object before the change, or null for a create. */
    readonly before: JsonObject | null;
    /** The object after the change, or null for a delete. Unknown values are omitted. */
    readonly after: JsonObject | null;
    /** A mask with the structure of `after` that is true for each value that is not known yet. */
    readonly after_unknown: Json;
    /** A mask with the structure of `after` that is true for each sensitive value. */
    readonly after_sensitive: Json;
  };
  readonly conn3x: {
    /** The name of the host. `host`, `circuit` and `step` are null for resources outside circuits. */
    readonly host: string | null;
    readonly circuit: string | null;
    readonly step: string | null;
    /**
     * The effect of the change. The values `new`, `taken_over`, `updated`, `replaced`, `removed` and `runs` modify the
     * host. The values `adopted`, `kept`, `forgotten`, `recorded`, `left_out` and `none` do not.
     */
    readonly effect: string;
    /**
     * Whether the instance is in effect after the apply, meaning that it is not removed and its `when` is not false.
     */
    readonly active: boolean;
    /**
     * The settings that appear in the configuration, or null if the source is unavailable. Other values in `after` come
     * from the host.
     */
    readonly written: Readonly<Record<string, WrittenSetting>> | null;
    /** The names of the handlers and steps that a change to this instance triggers. */
    readonly notifies: readonly string[];
    /**
     * The rules that `allow_findings` lists for this instance. Only rules that count instances need to check this
     * field.
     */
    readonly allowed: readonly string[];
    /** The existing object on the host that a create adopts, if any. */
    readonly existing: JsonObject | null;
  };
}

export interface WrittenSetting {
  /** Whether the setting is a non-empty string literal. */
  readonly literal: boolean;
  /**
   * The string template, with `…` in place of each interpolation. It is available even if the value is unknown or
   * sensitive.
   */
  readonly template?: string;
}
