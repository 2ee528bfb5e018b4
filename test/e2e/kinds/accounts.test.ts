/**
 * Contract tests for the account and OpenSSH kinds. They change how the host is accessed, so they need a dedicated
 * host.
 */
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { labContractSuite } from "../lab-contract.ts";

describeLab("accounts", () => {
  labContractSuite(labHosts(1), import.meta.filename);
});
