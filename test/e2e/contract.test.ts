/** Runs the contract suite on a real host with sudo, and runs some of its cases over the plugin protocol. */
import { join } from "node:path";
import { describe } from "vitest";
import { defineContractTests } from "../../src/sdk/testing/lifecycle.ts";
import { labCases } from "../contract/kinds.ts";
import { openWireProvider } from "../contract/wire-provider.ts";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { labContractSuite } from "./lab-contract.ts";

const program = join(import.meta.dirname, "../../dist/provider/terraform-provider-conn3x");

describeLab("kinds", () => {
  const lab = labHosts(1);
  const stage = labContractSuite(lab, import.meta.filename);
  // The protocol is the same for all kinds. These three cover lost connections, slow operations and background
  // processes.
  const overWire = ["reboot", "package", "service"].map(
    (kind) => labCases.find(({ type }) => type === `conn3x_${kind}`)!,
  );
  describe("over the plugin protocol", () =>
    defineContractTests(stage, overWire, {
      open: () => openWireProvider(program),
      isRepeated: () => true,
    }));
});
