/** @module Reads the `fleet` block. */

import { type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import type { Attribute, Block } from "../../lang/hcl/syntax-tree.ts";
import type { FleetBlock } from "../fleet-model.ts";
import { literalString } from "../hosts/literal-expressions.ts";
import type { BackendBlock } from "../model.ts";
import { readBody, readSingleBlock } from "./body-reader.ts";
import { readLiteralString } from "./literal-arguments.ts";

export const fleetRules = { where: "a fleet block", attributes: ["shard_size"], blocks: ["temporal"] };
export const temporalRules = { where: "a temporal block", attributes: ["address", "namespace"], blocks: [] };

const defaultShardSize = 250;

/** Matches a host name, an IPv4 address or a bracketed IPv6 address, followed by a port. */
const addressPattern = /^(?:[A-Za-z0-9._-]+|\[[0-9A-Fa-f:.]+\]):(?<port>\d{1,5})$/;

/**
 * Reads the `fleet` block of a directory. An invalid argument is reported and replaced by its default.
 *
 * @param blocks all `fleet` blocks of the directory
 * @returns undefined if there is no block, or if the directory is a child module
 */
export function declareFleet(
  blocks: readonly Block[],
  { backend, isModule }: { readonly backend: BackendBlock | undefined; readonly isModule: boolean },
  report: DiagnosticCallback,
): FleetBlock | undefined {
  const block = readSingleBlock(blocks, "a configuration", report);
  if (block === undefined) return undefined;
  const range = block.header;
  if (isModule) {
    const detail = "The state of all modules is sharded together. Move this block to the root module.";
    report(errorDiagnostic("fleet-in-module", "Unsupported fleet block in a module", detail, { range }));
    return undefined;
  }
  if (backend?.type !== "pg" && backend?.type !== "s3") {
    const actual =
      backend === undefined ? "has no backend block" : `uses the ${quoted(backend.type)} backend`;
    const detail = `Shards can be stored only in the "pg" and "s3" backends, but this configuration ${actual}. Configure one of them and run "conn3x init -migrate-state" before you add the fleet block.`;
    report(
      errorDiagnostic("fleet-backend-unsupported", "Unsupported backend for a fleet", detail, { range }),
    );
  }
  const content = readBody(block.body, fleetRules, report);
  const temporal = readSingleBlock(content.blocks, "a fleet block", report);
  return {
    range,
    shardSize: readShardSize(content.attributes.get("shard_size"), report),
    ...(temporal && { temporal: readTemporal(temporal, report) }),
  };
}

function readShardSize(attribute: Attribute | undefined, report: DiagnosticCallback): number {
  if (attribute === undefined) return defaultShardSize;
  const { expression } = attribute;
  const size = Number(expression.kind === "number" ? expression.text : literalString(expression));
  if (Number.isSafeInteger(size) && size >= 1) return size;
  reportInvalidValue(attribute, "a literal whole number of at least 1", report);
  return defaultShardSize;
}

function readTemporal(block: Block, report: DiagnosticCallback): NonNullable<FleetBlock["temporal"]> {
  const { attributes } = readBody(block.body, temporalRules, report);
  const read = (name: string, isValid: (text: string) => boolean, expected: string): string => {
    const attribute = attributes.get(name);
    const text = attribute && literalString(attribute.expression);
    if (attribute && text !== undefined && !isValid(text)) reportInvalidValue(attribute, expected, report);
    return readLiteralString(attribute, report);
  };
  if (!attributes.has("address") && block.body.gaps === undefined) {
    const detail =
      'A temporal block needs the address of the service, such as address = "temporal.example.org:7233".';
    report(
      errorDiagnostic("missing-argument", 'Missing argument "address"', detail, { range: block.header }),
    );
  }
  return {
    address: read("address", isAddress, 'a host and a port, such as "temporal.example.org:7233"'),
    namespace:
      read("namespace", (text) => text.trim() !== "", "the name of a Temporal namespace") || "default",
  };
}

function isAddress(text: string): boolean {
  const port = Number(addressPattern.exec(text)?.groups?.port);
  return port >= 1 && port <= 65535;
}

const reportInvalidValue = ({ name, expression }: Attribute, expected: string, report: DiagnosticCallback) =>
  report(
    errorDiagnostic("invalid-value", "Invalid value", `${name} must be ${expected}.`, { range: expression }),
  );
