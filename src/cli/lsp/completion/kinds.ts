/** @module Describes the built-in kinds of steps and handlers. */
import type { Block } from "../../../lang/hcl/syntax-tree.ts";
import type { KindReference } from "../../../resources/framework/kind.ts";
import { documentedKinds, factsKind, templateStep } from "../../../resources/index.ts";
import { once } from "../../../values/memoize.ts";
import { isFacts, isMaintenanceRecord, splitSettings } from "../../reference/resource-type-page.ts";
import { listBlocks } from "../navigation/declarations.ts";
import { describeAttribute, type Entry, listSettings } from "./entry.ts";

export type KindRole = KindReference["role"];

const listWritableKinds = once(() =>
  documentedKinds().filter((kind) => !isFacts(kind) && !isMaintenanceRecord(kind)),
);

/** Returns the kind that a step or handler selects. */
export function findKind(role: KindRole, member: Block | undefined): KindReference | undefined {
  const types = (member ? listBlocks(member.body) : []).map(({ type }) => type);
  return listWritableKinds().find((kind) => kind.role === role && types.includes(kind.name));
}

export const listKinds = (role: KindRole): readonly Entry[] =>
  listWritableKinds()
    .filter((kind) => kind.role === role)
    .map((kind) => ({
      name: kind.name,
      role: "kind",
      description: kind.schema.description,
      example: kind.example,
      oneOf: "kind",
      // Nested blocks such as `ssh` are written in the step, not in the block of its kind.
      listMembers: () =>
        listSettings({ ...splitSettings(kind).block, blocks: {} }).map((setting) =>
          kind === templateStep && setting.name === "source" ? { ...setting, refersTo: "file" } : setting,
        ),
    }));

/** Describes the facts, without the attributes that every resource has. */
export const listFacts = (role: Entry["role"]): readonly Entry[] =>
  Object.entries(factsKind.schema.attributes)
    .filter(([, { computed, observed }]) => computed && observed)
    .map(([name, schema]) => describeAttribute(name, schema, role));
