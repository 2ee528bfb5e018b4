/**
 * @module The contract suite on a lab host, with sudo.
 */
import { relative } from "node:path";
import { describe } from "vitest";
import type { ContractHost } from "../../src/sdk/testing/fixture.ts";
import { contracts, labCases, lifecycleCases, ownershipCases } from "../contract/kinds.ts";
import { ownershipSuite } from "../contract/ownership-suite.ts";
import { adoptionSuite } from "../contract/suites/adoption-suite.ts";
import { fullSuite } from "../contract/suites/full-suite.ts";
import { allRepeated, onlyCoreRepeated } from "../contract/suites/repeat-tags.ts";
import type { TestHosts } from "../support/lab/host.ts";

/**
 * Runs the contract cases of the kinds whose `labTest` is the calling file, on the first lab host. A kind without
 * lab-specific cases runs its general cases.
 *
 * @param file the caller's `import.meta.filename`
 * @returns a function that returns the host, for use in further suites
 */
export function labContractSuite(lab: TestHosts, file: string): () => ContractHost {
  let roots = 0;
  const stage = (): ContractHost => {
    const [host] = lab.hosts;
    return {
      ssh: {
        address: host!.address,
        port: host!.port,
        user: "deploy",
        private_key_file: lab.lab.keyFile,
        host_key: host!.hostKey,
        agent: false,
        become: true,
      },
      shell: async (script) => (await host!.exec(script)).status,
      async makeRoot() {
        roots++;
        await host!.must(`mkdir -m 0700 /srv/case${roots}`);
        return `/srv/case${roots}`;
      },
    };
  };
  const belongsHere = ({ type }: { readonly type: string }): boolean =>
    (contracts.get(type)!.labTest ?? "contract.test.ts") === relative(import.meta.dirname, file);
  const lives = [
    ...lifecycleCases.filter(({ type }) => contracts.get(type)!.labLife === undefined),
    ...labCases,
  ];
  describe("contract", () => {
    fullSuite(stage, lives.filter(belongsHere), ["exhaustive"], {
      // The general cases also run on the demo host.
      getTags: (row) => (labCases.includes(row) ? onlyCoreRepeated : allRepeated),
    });
    adoptionSuite(stage, lives.filter(belongsHere), ["exhaustive"]);
    ownershipSuite(
      stage,
      ownershipCases.filter((row) => belongsHere(row) && (row.lab === true || row.needsRoot === true)),
      ["exhaustive"],
    );
  });
  return stage;
}
