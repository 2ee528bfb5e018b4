/**
 * @module Defines the statuses that plans and reports show for a resource, such as "created" or "failed", with a
 * symbol, label and colour for each.
 */
import type { ChangeApplyStatus, ChangeEffect } from "../../../engine/json/index.ts";

/** The status shown for a resource instance in a plan, an apply result or a drift report. */
export type InstanceDisplayStatus =
  ChangeEffect | Exclude<ChangeApplyStatus, "done"> | "drifted" | "pending" | "gone" | "unread";

export interface StatusAppearance {
  readonly mark: string;
  readonly label: string;
  readonly color: "green" | "yellow" | "red" | "magenta" | "cyan" | "plain";
  /** Whether this status counts towards the host total in summaries such as `3 of 12 hosts will change`. */
  readonly counts: boolean;
}

/** The symbol, label and colour of each display state, in the order in which a legend lists them. */
export const stateAppearances: Readonly<Record<InstanceDisplayStatus, StatusAppearance>> = {
  failed: { mark: "×", label: "failed", color: "red", counts: false },
  ignored: { mark: "i", label: "failure ignored", color: "yellow", counts: false },
  restored: { mark: "<", label: "restored after a failure", color: "yellow", counts: false },
  not_done: { mark: "…", label: "not applied", color: "magenta", counts: false },
  unread: { mark: "?", label: "not read", color: "magenta", counts: false },
  new: { mark: "+", label: "created", color: "green", counts: true },
  taken_over: { mark: "*", label: "adopted and updated", color: "yellow", counts: true },
  adopted: { mark: "*", label: "adopted", color: "plain", counts: false },
  updated: { mark: "~", label: "updated", color: "yellow", counts: true },
  drifted: { mark: "~", label: "changed outside Conn3x", color: "yellow", counts: true },
  replaced: { mark: "±", label: "replaced", color: "magenta", counts: true },
  removed: { mark: "-", label: "removed", color: "red", counts: true },
  gone: { mark: "-", label: "deleted outside Conn3x", color: "red", counts: true },
  runs: { mark: "!", label: "ran", color: "cyan", counts: true },
  pending: { mark: "!", label: "pending", color: "cyan", counts: true },
  checked: { mark: " ", label: "checked", color: "plain", counts: false },
  kept: { mark: " ", label: "left on the host", color: "plain", counts: false },
  forgotten: { mark: " ", label: "forgotten", color: "plain", counts: false },
  recorded: { mark: " ", label: "updated in the state only", color: "plain", counts: false },
  unneeded: { mark: " ", label: "not needed", color: "plain", counts: false },
  left_out: { mark: " ", label: "skipped", color: "plain", counts: false },
  none: { mark: " ", label: "unchanged", color: "plain", counts: false },
};

const plannedLabels: Readonly<Partial<Record<InstanceDisplayStatus, string>>> = {
  new: "to create",
  taken_over: "to adopt and update",
  adopted: "to adopt",
  updated: "to update",
  replaced: "to replace",
  removed: "to remove",
  runs: "to run",
  checked: "to check",
  kept: "to leave on the host",
  forgotten: "to forget",
  recorded: "to update in the state only",
};

/** Returns the label that a plan uses for a status, such as `to create` instead of `created`. */
export const plannedLabel = (state: InstanceDisplayStatus): string =>
  plannedLabels[state] ?? stateAppearances[state].label;
