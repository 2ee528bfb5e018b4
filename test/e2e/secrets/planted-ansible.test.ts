/** Searches for the secret variables of an Ansible role. */
import { describeLab } from "../../support/lab/for-tests.ts";
import { useAnsible } from "../use-ansible.ts";
import { plantedGroups } from "./planted-cases.ts";
import { definePlantedTests } from "./planted-suite.ts";

describeLab("secrets of Ansible roles", () => {
  useAnsible();
  definePlantedTests([plantedGroups.roles, "embedded"]);
});
