/** Triggers the diagnostic codes of the `ansible` kind, with tasks that need no Python on the host. */

import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { useAnsible } from "../use-ansible.ts";
import { defineDiagnosticCases } from "./diagnostic-cases.ts";

const withTask = (task: string) => ({ "roles/a/tasks/main.yml": `- { name: task, ${task} }\n` });

describeLab("diagnostic codes of Ansible roles", () => {
  const triggers = defineDiagnosticCases(labHosts(1));

  useAnsible();

  triggers("ansible", "ansible-load-failed", { settings: 'role = "./none"', detail: "does not exist" });
  triggers("ansible", "missing-setting", { settings: "check = true", detail: "playbook" });
  triggers("ansible", "conflicting-settings", {
    settings: 'playbook = "site.yml"; host_vars = {}',
    detail: "Remove host_vars",
  });
  triggers("ansible", "ansible-check-failed", {
    files: withTask("fail: { msg: refused }, when: ansible_check_mode"),
    earlier: 'role = "a"; check = true',
    settings: 'role = "a"; check = true',
    detail: "To see its message",
  });
  triggers("ansible", "ansible-login-unsupported", {
    files: withTask("debug: {}"),
    settings: 'role = "a"; }; ssh {; become = false; exec_command = ["env"]',
    detail: "cannot use exec_command",
  });
});
