/** Runs the contract tests of the file kinds on a host that uses BusyBox for its shell and tools. */
import { beforeAll, describe, expect } from "vitest";
import { defineContractTests } from "../../../src/sdk/testing/lifecycle.ts";
import { lifecycleCases } from "../../contract/kinds.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { defaultProfile, selectedProfile } from "../../support/lab/profiles.ts";
import { labContractSuite } from "../lab-contract.ts";

describeLab("files with busybox", () => {
  const lab = labHosts(1);
  beforeAll(async () => {
    // The host matrix must test these kinds with each profile's own utilities.
    if (selectedProfile() !== defaultProfile) return;
    const [host] = lab.hosts;
    await host.must('busybox --install -s /usr/local/bin && ln -sf "$(command -v busybox)" /bin/sh');
    expect(await host.must("sudo /bin/sh -c 'stat --help 2>&1; readlink /proc/$$/exe; :'")).toMatch(
      /^BusyBox.*busybox\n$/s,
    );
  });
  const stage = labContractSuite(lab, import.meta.filename);
  describe("kinds that other suites test with dash", () =>
    defineContractTests(
      stage,
      lifecycleCases.filter(({ type }) => /^conn3x_(file|directory|link|line)$/.test(type)),
      { isRepeated: () => true },
    ));
});
