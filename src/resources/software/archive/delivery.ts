/** @module Lets later steps override the content and the permissions of the extracted files of an archive. */
import { computeSha256, type DeliveryHooks, isDeliveredMode } from "../../framework/index.ts";
import { unchangedHash } from "../shared/edited-files.ts";
import type { ArchiveFacts } from "./manifest.ts";

/** Parses the output of stat. The size and the modification time stand for the content. */
function parseStatus(status = "") {
  const [mode, owner, group, ...content] = status.split(":");
  return { mode: Number.parseInt(mode || "0", 16), owner, group, content: content.join(":") };
}

function parseChange(change = "") {
  const [actual, extracted] = change.split("/");
  return [parseStatus(actual), parseStatus(extracted)] as const;
}

export const archiveDelivery: DeliveryHooks<unknown, ArchiveFacts> = {
  getHashes({ facts: { editable }, name }) {
    if (!editable?.names.has(name)) return {};
    const [{ content }, extracted] = parseChange(editable.changes.get(name));
    const actual = content === extracted.content ? unchangedHash : computeSha256(Buffer.from(content));
    return { delivered: unchangedHash, actual };
  },
  conceal({ facts, files, isOverridden }) {
    if (facts.editable === undefined) return facts;
    const { root, changes } = facts.editable;
    const isExplained = (name: string) => {
      const [actual, extracted] = parseChange(changes.get(name));
      return (
        (actual.content === extracted.content || files.get(name)?.status === "current") &&
        isDeliveredMode(actual.mode, extracted.mode, name, isOverridden) &&
        (["owner", "group"] as const).every(
          (one) => actual[one] === extracted[one] || isOverridden(name, one),
        )
      );
    };
    const explained = new Set([...changes.keys()].filter(isExplained).map((name) => `${root}/${name}`));
    return {
      ...facts,
      edited: [...files].flatMap(([name, { status }]) => (status ? `${root}/${name}` : [])),
      differing: facts.differing.filter((path) => !explained.has(path)),
    };
  },
};
