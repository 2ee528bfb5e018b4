/** @module The data of a recorded run. A record contains names, paths and results, but no other settings and no output. */
import * as v from "valibot";
import type { Reason } from "../../revision/plan-decision.ts";
import { count, type Infer, listOf, mapOf, openEnum, timestamp } from "../../values/json/json-schemas.ts";
import type { HostInMaintenance } from "../apply-outcome.ts";

/** The outcome of a run. A run is `incomplete` until it finishes, so a killed run keeps that status. */
export type RunStatus = "succeeded" | "failed" | "interrupted" | "incomplete";

/**
 * How a run was approved. `none` is for commands that need no approval, such as `state rm`. `signature` is for a
 * run that only a worker has recorded.
 */
export type RunApproval = "prompt" | "auto-approve" | "saved-plan" | "api" | "signature" | "none";

/**
 * The result of one change.
 *
 * - `unchanged`: the change turned out to be unnecessary.
 * - `ignored`: the change failed, but its step sets `ignore_errors`.
 * - `restored`: the change was made, but its handler has restored the old files after a failure.
 * - `skipped`: the change was not started, because of an earlier failure or an interrupt.
 * - `unknown`: the change had not finished when the record was last saved.
 * - `drifted`, `pending` and `unreachable`: the findings of a drift check, which changes nothing.
 */
export type ChangeResult =
  | "succeeded"
  | "unchanged"
  | "failed"
  | "ignored"
  | "restored"
  | "skipped"
  | "unknown"
  | "drifted"
  | "pending"
  | "unreachable";

const strings = listOf(v.string());

/** The Git tree of a directory. `since` is the time of the last commit that changed it, in seconds since the epoch. */
export type RecordedTree = Infer<typeof treeSchema>;
const treeSchema = v.object({ path: v.string(), id: v.string(), since: count });

/** A commit's author date and email address, and the time at which it was committed, in seconds since the epoch. */
export type Authorship = Infer<typeof authorshipSchema>;
const authorshipSchema = v.object({ author: v.string(), committed: count });

/** The part of a record that a list of runs shows. Its size does not depend on the number of hosts. */
export type RunSummary = Infer<typeof summarySchema>;
const summarySchema = v.object({
  /** The run ID, which consists of 12 hexadecimal characters. */
  id: v.string(),
  /** The type of run, such as `apply`, `destroy` or `state rm`. */
  operation: v.string(),
  status: openEnum<RunStatus>(),
  /** The start and end times, in RFC 3339 format. */
  started: timestamp,
  finished: v.exactOptional(timestamp),
  user: v.string(),
  /** The host name of the machine on which Conn3x ran. */
  machine: v.string(),
  /** The arguments after the program name, with secrets removed. It is empty for a run that a program started. */
  command: strings,
  engine: v.string(),
  workspace: v.string(),
  /** The version of Conn3x. */
  version: v.string(),
  /** The value of `-reason`, with secrets masked. */
  reason: v.optional(v.string()),
  /** The checked-out commit. `dirty` and `subject` are absent if they could not be determined. */
  git: v.exactOptional(
    v.object({ commit: v.string(), dirty: v.exactOptional(v.boolean()), subject: v.optional(v.string()) }),
  ),
  /** The Git trees of the configuration and its local modules. Only a run from a clean working tree has them. */
  trees: v.exactOptional(listOf(treeSchema)),
  /** Identifies the commit after a rebase. It is recorded only if the working tree was clean. */
  authorship: v.exactOptional(authorshipSchema),
  approval: openEnum<RunApproval>(),
  approver: v.exactOptional(v.string()),
  /** The number of hosts that have at least one change that was not skipped. */
  hosts: count,
  /** The number of changes with each result. */
  results: mapOf(v.string(), count) as v.GenericSchema<Readonly<Partial<Record<ChangeResult, number>>>>,
  /** The titles of the first errors of the run. */
  errors: strings,
});

/** Checks whether later plans compare their checkout with a run. Only such a run has `trees` and `authorship`. */
export const isComparedWithCheckout = ({ operation }: Pick<RunSummary, "operation">): boolean =>
  operation === "apply" || operation === "destroy";

/** A reason of the plan, with the names of settings instead of paths, and step paths instead of addresses. */
export type RecordedReason = Omit<Reason, "paths"> & { readonly settings?: readonly string[] };
const reasonSchema: v.GenericSchema<RecordedReason> = v.object({
  kind: openEnum<Reason["kind"]>(),
  aspect: v.exactOptional(v.string()),
  settings: v.exactOptional(strings),
  dependencies: v.exactOptional(strings),
});

/** Changes that differ only in their host. */
export type ChangeGroup = Infer<typeof changeGroupSchema>;
const changeGroupSchema = v.object({
  /** The path of the step, such as `web/config`, or the address of a resource that is not a step. */
  step: v.string(),
  /** The list is empty for a resource that is not a step. */
  hosts: strings,
  /** The resource type, such as `conn3x_file`. */
  type: v.optional(v.string()),
  /** The paths that the step manages. One that ends in a slash includes its contents. Older records have no list. */
  paths: v.optional(strings),
  /** The lines that the step's kind adds, such as `upgrade curl 7.88.1-10 -> 7.88.1-11`. */
  details: v.optional(strings),
  /** The copies that the hosts have kept. They differ between hosts, but do not split a group. */
  copies: v.optional(
    listOf(
      v.object({ host: v.optional(v.string()), id: v.string(), path: v.string(), directory: v.string() }),
    ),
  ),
  /**
   * The milliseconds that the change took on each of `hosts`, null or missing where it has not ended. A group without
   * hosts has one entry. They do not split a group. Older records, and changes that take no time on a host, have no list.
   */
  durations: v.optional(listOf(v.nullable(count))),
  /** A verb, such as `create`, `update`, `delete` or `run`. */
  action: v.string(),
  reasons: v.optional(listOf(reasonSchema)),
  result: openEnum<ChangeResult>(),
  /** A one-line description of the failure. */
  error: v.optional(v.string()),
  /** The time at which the finding of a check ends by itself. */
  until: v.optional(v.string()),
  /** The freeze that `conn3x freeze` has left on the hosts. */
  freeze: v.optional(
    v.object({ by: v.optional(v.string()), until: v.optional(v.string()), reason: v.string() }),
  ),
  /** The other end of a move in the state. */
  movedFrom: v.optional(v.string()),
});

/** The change of one step on one host. */
export type RecordedChange = Omit<ChangeGroup, "hosts" | "durations"> & {
  readonly host?: string | undefined;
  readonly duration?: number | undefined;
};

/** The hosts of a drift check, including those without findings. */
export type CheckCoverage = Infer<typeof coverageSchema>;
const coverageSchema = v.object({
  hosts: strings,
  /** Identifies the options that have selected the steps. It is empty if all steps were checked. */
  scope: v.string(),
  /** Whether the hosts were also surveyed for unmanaged objects. The default is false. */
  isSurvey: v.exactOptional(v.boolean()),
  /** The hosts with a step that was not inspected. */
  uninspected: v.exactOptional(strings),
});

/** The distinct hosts and steps of the changes that were not skipped, which filters read instead of the changes. */
export type RunIndex = Infer<typeof indexSchema>;
const indexSchema = v.object({ hosts: strings, steps: strings, coverage: v.optional(coverageSchema) });

const maintenanceSchema: v.GenericSchema<HostInMaintenance> = v.object({
  circuit: v.string(),
  block: v.string(),
  host: v.string(),
});

/** The content of each part of a record. */
export type RecordContent = {
  readonly [Part in keyof typeof partSchemas]: Infer<(typeof partSchemas)[Part]>;
};
export const partSchemas = {
  summary: summarySchema,
  index: indexSchema,
  changes: listOf(changeGroupSchema),
  maintenance: listOf(maintenanceSchema),
};
