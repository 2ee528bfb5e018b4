/**
 * @module The contract suite on a lab host, with sudo.
 */
import { join, relative } from "node:path";
import { describe, test } from "vitest";
import type { ContractHost } from "../../src/sdk/testing/fixture.ts";
import type { LifecycleCase } from "../../src/sdk/testing/lifecycle-case.ts";
import { unsupportedKinds } from "../contract/host-matrix.ts";
import { contracts, labCases, lifecycleCases, ownershipCases } from "../contract/kinds.ts";
import { ownershipSuite } from "../contract/ownership-suite.ts";
import { adoptionSuite } from "../contract/suites/adoption-suite.ts";
import { checkImportedSettings } from "../contract/suites/check-import.ts";
import { fullSuite } from "../contract/suites/full-suite.ts";
import { unsupportedSuite } from "../contract/suites/unsupported-suite.ts";
import { findEngines } from "../engines/engine.ts";
import { checkGeneratedConfiguration } from "../engines/generated-configuration.ts";
import type { TestHosts } from "../support/lab/host.ts";
import { defaultProfile, selectedProfile } from "../support/lab/profiles.ts";

const provider = { directory: join(import.meta.dirname, "../../dist/provider") };

/** Engines generate the configuration of all kinds alike, so they run only for one kind and for those with missing settings. */
const isGeneratedByEngine = (type: string): boolean =>
  type === "conn3x_file" || contracts.get(type)!.notGenerated !== undefined;

/** Returns a getter for the first lab host, which may only be called inside tests and hooks. */
export function createLabStage(lab: TestHosts): () => ContractHost {
  let roots = 0;
  return () => {
    const [host] = lab.hosts;
    return {
      ssh: {
        address: host!.address,
        port: host!.port,
        ...(host!.connectTimeout && { connect_timeout: host!.connectTimeout }),
        user: "deploy",
        private_key_file: lab.lab.keyFile,
        host_key: host!.hostKey,
        agent: false,
        become: true,
      },
      shell: async (script) => (await host!.exec(script)).status,
      async makeRoot() {
        roots++;
        await host!.must(`mkdir -m 0710 /srv/case${roots}`);
        return `/srv/case${roots}`;
      },
    };
  };
}

/**
 * Runs the contract cases of the kinds whose `labTest` is the calling file, on the first lab host. A kind without
 * lab-specific cases runs its general cases. `scripts/ci/jobs.mjs` selects these tests by their titles.
 *
 * @param file the caller's `import.meta.filename`
 * @returns a function that returns the host, for use in further suites
 */
export function labContractSuite(lab: TestHosts, file: string): () => ContractHost {
  const stage = createLabStage(lab);
  const belongsHere = ({ type }: { readonly type: string }): boolean =>
    (contracts.get(type)!.labTest ?? "contract.test.ts") === relative(import.meta.dirname, file);
  const unsupported = unsupportedKinds.filter((row) => row.profile === selectedProfile() && belongsHere(row));
  const runsHere = (row: { readonly type: string }): boolean =>
    belongsHere(row) && !unsupported.some(({ type }) => type === row.type);
  const lives = [
    ...lifecycleCases.filter(({ type }) => contracts.get(type)!.labLife === undefined),
    ...labCases,
  ];
  // The general cases run in full on the demo host, and the lab's own cases on the default profile.
  const isRepeated = (row: LifecycleCase) => selectedProfile() !== defaultProfile || !labCases.includes(row);
  describe("contract", () => {
    fullSuite(stage, lives.filter(runsHere), {
      isRepeated,
      checksCore: false,
      defineImportTests(subject, type) {
        if (selectedProfile() !== defaultProfile) return;
        if (!isGeneratedByEngine(type)) {
          test("plans no changes with its imported settings", () => checkImportedSettings(subject()));
          return;
        }
        for (const engine of findEngines())
          test(`${engine.name} generates its configuration`, () =>
            checkGeneratedConfiguration(subject(), engine, provider));
      },
    });
    adoptionSuite(
      stage,
      lives.filter((row) => runsHere(row) && !isRepeated(row)),
    );
    ownershipSuite(
      stage,
      ownershipCases.filter((row) => runsHere(row) && (row.lab === true || row.needsRoot === true)),
    );
    unsupportedSuite(stage, unsupported, lives);
  });
  return stage;
}
