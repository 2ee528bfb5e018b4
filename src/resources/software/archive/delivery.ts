/** @module Lets later steps edit the extracted files of an archive. */
import { computeSha256, type DeliveryHooks } from "../../framework/index.ts";
import { getEditStatus, isAtOrBelow, unchangedHash } from "../shared/edited-files.ts";
import type { ArchiveFacts, EditableFiles } from "./manifest.ts";

const listChanges = ({ changes }: EditableFiles, name: string) =>
  [...changes].filter(([file]) => isAtOrBelow(name, file));

export const archiveDelivery: DeliveryHooks<unknown, ArchiveFacts> = {
  getDesiredHash: ({ facts: { editable }, name }) => (editable?.names.has(name) ? unchangedHash : undefined),
  getHash({ facts: { editable }, name }) {
    if (!editable?.names.has(name)) return undefined;
    const changes = listChanges(editable, name).map(([file, status]) => `${status} ${file}`);
    return changes.length === 0 ? unchangedHash : computeSha256(Buffer.from(changes.sort().join("\n")));
  },
  withHash({ facts, name, status }) {
    if (status === undefined) return facts;
    const { root, changes, statuses: known = [] } = facts.editable!;
    const statuses = new Map(known).set(name, status);
    const select = (isSelected: (file: string) => boolean) =>
      [...changes.keys()].filter(isSelected).map((file) => `${root}/${file}`);
    const extracted = new Set(select(() => true));
    return {
      ...facts,
      editable: { ...facts.editable!, statuses },
      edited: select((file) => getEditStatus(statuses, file) !== undefined),
      differing: [
        ...facts.differing.filter((path) => !extracted.has(path)),
        ...select((file) => getEditStatus(statuses, file) !== "current"),
      ],
    };
  },
};
