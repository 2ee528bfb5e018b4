/** @module Applies adjacent firewall rules as one change, with one test of a new login. */

import {
  type BatchHooks,
  type FirewallFacts,
  formatMatch,
  getFacts,
  matchFromSettings,
} from "../../framework/index.ts";
import { buildEditOperations, planRuleEdit } from "./edit.ts";
import type { FirewallRuleSettings } from "./schema.ts";

export const ruleBatch: BatchHooks<FirewallRuleSettings, FirewallFacts> = {
  group: () => "firewall rules",
  predict({ step: { desired, found }, earlierOfKind }) {
    const isSeparate = earlierOfKind.every(
      (other) =>
        getFacts(other.found)?.backend === getFacts(found)?.backend &&
        other.desired.zone === desired.zone &&
        formatMatch(matchFromSettings(other.desired)) !== formatMatch(matchFromSettings(desired)),
    );
    return found.state === "present" && isSeparate ? found : undefined;
  },
  merge({ steps }) {
    const { firewall } = getFacts(steps[0]!.found)!;
    const edits = steps.map(({ desired }) => planRuleEdit(firewall, desired));
    return buildEditOperations(firewall, {
      add: edits.flatMap(({ add }) => add),
      remove: edits.flatMap(({ remove }) => remove),
    });
  },
};
