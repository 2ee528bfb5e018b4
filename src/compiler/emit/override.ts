/**
 * @module Decides whether a directory needs the generated override file. OpenTofu and Terraform can locate the Conn3x
 * provider only if `required_providers` lists its source address.
 */
import type { Block } from "../../lang/hcl/tree.ts";
import type { Configuration } from "../model.ts";
import { overrideSources } from "../outputs/header.ts";
import { listCircuitFiles } from "./compiled-blocks.ts";

/** Returns the description of the override file's source for its header, or undefined if no override file is needed. */
export function getOverrideSource(configuration: Configuration): string | undefined {
  if (listCircuitFiles(configuration).length > 0) return overrideSources.circuits;
  const blocks = configuration.sources.flatMap(({ body }) =>
    body.items.filter((item): item is Block => item.kind === "block"),
  );
  return blocks.some(usesConn3xProvider) && !blocks.some(requiresConn3xProvider)
    ? overrideSources.plain
    : undefined;
}

function usesConn3xProvider({ type, labels: [label] }: Block): boolean {
  if (type === "provider") return label?.value === "conn3x";
  return /^(resource|data|ephemeral)$/.test(type) && label?.value.startsWith("conn3x_") === true;
}

/** Checks whether a block has the form `terraform { required_providers { conn3x = … } }`. */
const requiresConn3xProvider = ({ type, body }: Block): boolean =>
  (type === "terraform" || type === "tofu") &&
  body.items.some(
    (item) =>
      item.kind === "block" &&
      item.type === "required_providers" &&
      item.body.items.some((entry) => entry.kind === "attribute" && entry.name === "conn3x"),
  );
