/** @module Reads one instance of a data source. */

import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { runInventoryCommand } from "../../host/inventory/inventory-command.ts";
import { getSshBlock } from "../../host/login/index.ts";
import { isCheckoutUntrusted } from "../../platform/files/file-access-boundary.ts";
import type { ControllerDataSource, DataSource } from "../../resources/framework/data-source.ts";
import { toReadRequest, withoutUndefined } from "../../resources/framework/hook-requests.ts";
import { factsData } from "../../resources/index.ts";
import { nullValue } from "../../values/value.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";
import { performOperations } from "../operations/perform-operations.ts";
import { assertSafePaths } from "../path-rule/check-paths.ts";
import type { DataSourceReadRequest, DataSourceReadResponse } from "../provider.ts";
import { getSession, InstanceFailure, type ProviderContext, toDiagnostic } from "../provider-context.ts";
import { plainObject, withPlain } from "../terraform-value-conversion.ts";
import { untrustedFailure } from "./untrusted-reads.ts";

/**
 * Reads a data source. An unreachable host is an error, because there is no stored state to fall back on.
 */
export async function readData(
  context: ProviderContext,
  source: DataSource | ControllerDataSource,
  { config, sensitive = false }: DataSourceReadRequest,
): Promise<DataSourceReadResponse> {
  try {
    if (!("query" in source)) {
      const state = await runInventoryCommand(config, context.stopping);
      if ("severity" in state) throw new InstanceFailure(state);
      return { state, diagnostics: [] };
    }
    if (isCheckoutUntrusted() && source.type !== factsData.type)
      throw untrustedFailure(
        `The data source ${source.type} would run a command or read a file specified by the untrusted configuration`,
      );
    const session = getSession(context, getSshBlock(config));
    const settings = plainObject(config);
    // Reads are batched by type name. The prefix keeps a data source separate from the resource type of the same name,
    // which uses a different query.
    const readable = {
      type: `data.${source.type}`,
      settings: source.settings,
      read: { query: source.query },
    };
    const [found] = await Promise.all([
      context.facts.read(session, readable, settings, "refresh"),
      assertSafePaths(context, session, source.schema, settings),
    ]);
    if (found.state !== "present") {
      const why = found.state === "absent" ? "does not exist" : found.why;
      throw new InstanceFailure(
        errorDiagnostic(
          "host-read-failed",
          "Failed to read from the host",
          `The object requested by this data source ${why}.`,
        ),
      );
    }
    const progress = { done: 0, stopping: context.stopping, hidesOutput: sensitive };
    const request = toReadRequest(source, settings, found.facts);
    const responses = await performOperations(
      getHousekeepingWriter(session),
      source.run?.(request) ?? [],
      progress,
    );
    const result = { ...settings, ...withoutUndefined(source.result({ ...request, responses })) };
    // The compiler adds its checks only to its own files, and another engine may use the result in a `.tf` file.
    if (context.engine !== "embedded") assertNotMasked(source, result);
    return { state: withPlain(source.schema, config, result), diagnostics: [] };
  } catch (error) {
    return { state: nullValue(config.type), diagnostics: [toDiagnostic(error)] };
  }
}

/** @throws InstanceFailure if an attribute of the result is incomplete */
function assertNotMasked({ schema }: DataSource, result: Readonly<Record<string, unknown>>): void {
  for (const [name, { incomplete }] of Object.entries(schema.attributes)) {
    if (!incomplete || !RegExp(incomplete.pattern).test(`${result[name]}`)) continue;
    const detail = `The "${name}" of this data source is masked. ${incomplete.advice}`;
    throw new InstanceFailure(errorDiagnostic("host-read-failed", "Failed to read from the host", detail));
  }
}
