/** @module Warns about the parts of a configuration that OpenTofu and Terraform reject or do not run. */

import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { findUnmarkedDecryptionCalls } from "../emit/decryption-calls.ts";
import type { AnalyzerBlock, Circuit, Configuration, RemovedBlock } from "../model.ts";
import { collectConfigurations } from "./collect-configurations.ts";

/**
 * Returns warnings for the settings and blocks that do not work when plain OpenTofu or Terraform runs the compiled
 * files.
 */
export const findEmbeddedOnlyFeatures = ({
  circuits,
  removed,
  analyzers,
  sources,
  original,
}: Configuration): readonly Diagnostic[] => [
  ...circuits.filter(({ hidesHostsFromProvider }) => hidesHostsFromProvider).map(hiddenHostsWarning),
  ...removed.flatMap(checkRemoved),
  ...analyzers.map(analyzerWarning),
  ...findUnmarkedDecryptionCalls({ sources, original }),
];

/**
 * Returns an error for each circuit that an external engine would apply in another order than it declares. It also checks
 * the circuits of child modules.
 */
export const findRetiringCircuits = (root: Configuration): readonly Diagnostic[] =>
  collectConfigurations(root)
    .flatMap(({ circuits }) => circuits)
    .filter(({ retiresRemovedHosts }) => retiresRemovedHosts)
    .map(({ name, range }) =>
      errorDiagnostic(
        "setting-requires-embedded-engine",
        'on_host_removed = "retire" requires the embedded engine',
        `OpenTofu and Terraform would delete the objects of a host that leaves circuit "${name}" before they build its successor. Remove the setting, and move a service in two applies: add the new host, and then remove the old one.`,
        { range },
      ),
    );

function checkRemoved({ from: { modules, resource }, range }: RemovedBlock): readonly Diagnostic[] {
  if (resource?.key === undefined && modules.every(({ key }) => key === undefined)) return [];
  const detail =
    "Plain OpenTofu and Terraform accept only whole resources and modules in a removed block, and will reject this one. To remove a single instance, delete its key from for_each or reduce count.";
  return [
    warningDiagnostic(
      "instance-removal-requires-embedded-engine",
      "OpenTofu does not support instance keys in removed blocks",
      detail,
      { range },
    ),
  ];
}

const hiddenHostsWarning = ({ name, range }: Circuit): Diagnostic =>
  warningDiagnostic(
    "setting-requires-embedded-engine",
    "Plain OpenTofu cannot forget the hosts of this circuit",
    `Under plain OpenTofu and Terraform, on_host_removed works only in the root module, and only if the host names do not come from resource attributes, module outputs or conn3x_inventory. Remove hosts and steps from circuit "${name}" with "conn3x apply -engine=tofu".`,
    { range },
  );

const analyzerWarning = ({ name, range }: AnalyzerBlock): Diagnostic =>
  warningDiagnostic(
    "analyzers-require-embedded-engine",
    "OpenTofu does not run analyzers",
    `Plain OpenTofu and Terraform create plans without running analyzer "${name}". To run it, use "conn3x plan -engine=tofu", or check a saved plan with "conn3x lint -plan=FILE".`,
    { range },
  );
