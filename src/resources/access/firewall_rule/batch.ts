/** @module Applies adjacent firewall rules as one change, with one test of a new login. */

import {
  type BatchHooks,
  type FirewallFacts,
  formatMatch,
  getFacts,
  matchFromSettings,
} from "../../framework/index.ts";
import { buildEditOperations, getRuleEdit } from "./edit.ts";
import type { FirewallRuleSettings } from "./schema.ts";

export const ruleBatch: BatchHooks<FirewallRuleSettings, FirewallFacts> = {
  group: () => "firewall rules",
  predict({ step: { desired, found }, earlierOfKind }) {
    const match = formatMatch(matchFromSettings(desired));
    const isSeparate = earlierOfKind.every(
      (other) =>
        getFacts(other.found)?.backend === getFacts(found)?.backend &&
        other.desired.zone === desired.zone &&
        [matchFromSettings(other.desired), ...getRuleEdit(other.operations).remove].every(
          (rule) => formatMatch(rule) !== match,
        ),
    );
    return found.state === "present" && isSeparate ? found : undefined;
  },
  merge({ steps }) {
    const { firewall } = getFacts(steps[0]!.found)!;
    const edits = steps.map(({ operations }) => getRuleEdit(operations));
    return buildEditOperations(firewall, {
      add: edits.flatMap(({ add }) => add),
      remove: edits.flatMap(({ remove }) => remove),
    });
  },
  mergesRemovals: true,
};
