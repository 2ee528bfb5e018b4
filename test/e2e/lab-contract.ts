/**
 * @module The contract suite on a lab host, with sudo.
 */
import { relative } from "node:path";
import { describe } from "vitest";
import type { ContractHost } from "../../src/sdk/testing/fixture.ts";
import { contracts, labCases, lifeCases, ownedCases } from "../contract/kinds.ts";
import { ownershipSuite } from "../contract/ownership-suite.ts";
import { adoptionSuite } from "../contract/suites/adoption-suite.ts";
import { fullSuite } from "../contract/suites/full-suite.ts";
import type { labHosts } from "../support/lab/for-tests.ts";

/**
 * Runs the rows of the kinds whose contracts name the calling file as their `labTest`, on the first of its hosts. A kind with
 * rows for the lab runs those; another kind, those that it runs everywhere.
 *
 * @param file the caller's `import.meta.filename`
 * @returns the host, for further suites
 */
export function labContractSuite(lab: ReturnType<typeof labHosts>, file: string): () => ContractHost {
  let roots = 0;
  const stage = (): ContractHost => {
    const [host] = lab.hosts;
    return {
      ssh: {
        address: host!.address,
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
  const runsHere = ({ type }: { readonly type: string }): boolean =>
    (contracts.get(type)!.labTest ?? "contract.test.ts") === relative(import.meta.dirname, file);
  const lives = [...lifeCases.filter(({ type }) => contracts.get(type)!.labLife === undefined), ...labCases];
  describe("contract", () => {
    fullSuite(stage, lives.filter(runsHere), ["exhaustive"]);
    adoptionSuite(stage, lives.filter(runsHere), ["exhaustive"]);
    ownershipSuite(
      stage,
      ownedCases.filter((row) => runsHere(row) && (row.lab === true || row.needsRoot === true)),
    );
  });
  return stage;
}
