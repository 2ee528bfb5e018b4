/**
 * @module Hosts: how they are listed, and the names by which a step refers to its own.
 */
import { expr } from "./expression.ts";
import type { Facts, Ssh } from "./kinds.generated.ts";

/** An entry of a circuit's `hosts`. */
export interface Host extends Ssh {
  /** Host name or IP address. */
  address: string;
  /** For `host.groups`, `-limit` and a rollout's `first`. */
  groups?: readonly string[];
  /** Any data about the host, for `host.vars`. */
  vars?: unknown;
}

/** The host of each instance of a step or handler. */
export const host = expr<{
  name: string;
  address: string;
  port: number;
  groups: readonly string[];
  vars: unknown;
  facts: Facts;
}>`host`;

/** The key and value of each instance of a step or module with `for_each`. */
export const each = expr<{ key: string; value: unknown }>`each`;
