/** The contract of the kinds about accounts and OpenSSH. They change how the host is logged in to, so it is one of their own. */
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { labContractSuite } from "../lab-contract.ts";

describeLab("accounts", () => {
  labContractSuite(labHosts(1), import.meta.filename);
});
