/**
 * The contract suite on a real host, with sudo; through the wire what needs such a host.
 */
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
  // What the wire adds is the same for every kind: these lose their connection, take long, and leave processes running.
  const overWire = labCases.filter(({ type }) => /^conn3x_(reboot|package|service)$/.test(type));
  describe("through the wire", () => defineContractTests(stage, overWire, () => openWireProvider(program)));
});
